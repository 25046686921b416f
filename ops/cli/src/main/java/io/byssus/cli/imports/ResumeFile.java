package io.byssus.cli.imports;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.byssus.clustermap.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Keeps in a file how far an import has come. */
public final class ResumeFile {
  private static final JsonMapper JSON = new JsonMapper();

  private final Path file;

  /**
   * @param file need not be there
   */
  public ResumeFile(Path file) {
    this.file = file;
  }

  /**
   * What the file holds.
   *
   * @param cluster the id of the cluster that has the namespace
   * @param namespace the id of the namespace
   * @param replaces whether that is a staging namespace; omitted if false, as by earlier releases
   * @param files whether it is loaded from files, so that the point does not advance
   */
  public record Content(
      String cluster,
      int namespace,
      ImportPoint point,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean replaces,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean files) {}

  /** Where the import of this file stopped; empty where there is no file. */
  public Optional<Content> load() throws IOException {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(JSON.readValue(file.toFile(), Content.class));
    } catch (JsonProcessingException e) {
      throw new IOException(file + " is not an import progress file; specify another file", e);
    }
  }

  /** Replaces the content, whole or not at all. */
  public void save(Content content) throws IOException {
    AtomicFile.write(file, JSON.writeValueAsBytes(content));
  }

  /** The import is complete. */
  public void delete() throws IOException {
    Files.deleteIfExists(file);
  }
}
