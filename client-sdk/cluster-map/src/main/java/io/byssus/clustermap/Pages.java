package io.byssus.clustermap;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Reads listings whose RPC has the string fields page_token and next_page_token. */
public final class Pages {
  private Pages() {}

  /** Repeats a request with each next page token, and returns all responses in order. */
  @SuppressWarnings("unchecked") // A message's builder builds the same type.
  public static <Q extends Message, R extends Message> List<R> all(Q first, Function<Q, R> call) {
    FieldDescriptor pageToken = first.getDescriptorForType().findFieldByName("page_token");
    List<R> pages = new ArrayList<>();
    String token = "";
    do {
      R page = call.apply((Q) first.toBuilder().setField(pageToken, token).build());
      pages.add(page);
      token =
          (String) page.getField(page.getDescriptorForType().findFieldByName("next_page_token"));
    } while (!token.isEmpty());
    return pages;
  }

  /** Returns the items of all pages as an unmodifiable list. */
  public static <Q extends Message, R extends Message, T> List<T> items(
      Q first, Function<Q, R> call, Function<R, List<T>> items) {
    return all(first, call).stream().flatMap(page -> items.apply(page).stream()).toList();
  }
}
