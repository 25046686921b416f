package io.byssus.client;

import java.util.List;
import java.util.Optional;

/**
 * A page of the documents that an index selects.
 *
 * @param documents in the order of the index. A page that is not the last can also be short or
 *     empty
 * @param nextPage the token that requests the next page; empty if this is the last
 * @param scanLimitReached whether the page is short because it has used up its scan budget
 */
public record IndexPage(
    List<Document> documents, Optional<String> nextPage, boolean scanLimitReached) {

  /** Copies the list. */
  public IndexPage {
    documents = List.copyOf(documents);
  }

  /**
   * A document.
   *
   * @param key its key in the view's namespace
   * @param json a JSON object
   */
  public record Document(Key key, String json) {}
}
