package io.byssus.cli.imports;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One file of a Parquet input.
 *
 * @param name identifies the file in messages; empty if the file is the whole input
 * @param partition the columns that its {@code column=value} directories define; values may be null
 */
record ParquetPart(Path file, String name, Map<String, String> partition) {
  private static final String HIVE_NULL = "__HIVE_DEFAULT_PARTITION__";

  /** The metadata of table formats, whose directories also hold deleted and replaced rows. */
  private static final Map<String, String> TABLE_FORMATS =
      Map.of("_delta_log", "a Delta Lake", ".hoodie", "a Hudi", "metadata", "an Iceberg");

  /**
   * Returns the file itself, or the data files below a directory in name order.
   *
   * @throws ByssusException if the directory's files are not a complete table
   */
  static List<ParquetPart> list(Path input) throws IOException {
    if (!Files.isDirectory(input)) {
      return List.of(new ParquetPart(input, "", Map.of()));
    }
    List<ParquetPart> parts = new ArrayList<>();
    collect(input, Map.of(), parts);
    if (parts.isEmpty()) {
      throw invalid("the directory " + input + " contains no Parquet files");
    }
    return parts;
  }

  private static void collect(
      Path directory, Map<String, String> partition, List<ParquetPart> parts) throws IOException {
    check(directory);
    List<Path> entries;
    try (Stream<Path> listed = Files.list(directory)) {
      entries = listed.sorted().toList();
    }
    for (Path entry : entries) {
      String name = entry.getFileName().toString();
      boolean nested = Files.isDirectory(entry);
      int equals = nested ? name.indexOf('=') : -1;
      if (name.startsWith(".")
          || (name.startsWith("_") && equals < 0)
          || name.endsWith("_$folder$")) {
        continue;
      }
      if (!nested) {
        parts.add(new ParquetPart(entry, entry.toString(), partition));
        continue;
      }
      Map<String, String> inner = new LinkedHashMap<>(partition);
      if (equals > 0) {
        String value = name.substring(equals + 1);
        inner.put(
            unescape(name.substring(0, equals)), value.equals(HIVE_NULL) ? null : unescape(value));
      }
      collect(entry, inner, parts);
    }
  }

  private static void check(Path directory) {
    TABLE_FORMATS.forEach(
        (marker, format) -> {
          if (Files.isDirectory(directory.resolve(marker))) {
            throw invalid(
                directory
                    + " has a directory "
                    + marker
                    + ", so it appears to be "
                    + format
                    + " table, whose files can contain deleted rows. Export the table to plain"
                    + " Parquet files, or load it with Spark");
          }
        });
    if (Files.isDirectory(directory.resolve("_temporary"))
        && !Files.exists(directory.resolve("_SUCCESS"))) {
      throw invalid(
          directory
              + " has a directory _temporary and no file _SUCCESS, so the job that writes it is"
              + " running or has failed. Wait for the job, or remove _temporary to import the"
              + " files that exist");
    }
  }

  /** Decodes %XX. Unlike in a URL, a plus sign or any other percent sign is literal. */
  private static String unescape(String text) {
    return URLDecoder.decode(
        text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  private static ByssusException invalid(String message) {
    return new ByssusException(ErrorCode.INVALID_REQUEST, message);
  }
}
