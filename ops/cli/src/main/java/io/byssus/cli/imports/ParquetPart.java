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

  /** The metadata directories of formats that keep deleted or uncommitted rows in data files. */
  private static final Map<String, String> TABLE_FORMATS =
      Map.of(
          "_delta_log", "a Delta Lake table",
          ".hoodie", "a Hudi table",
          "_spark_metadata", "the output of a Spark stream");

  /**
   * Returns the file itself, or the data files below a directory in name order.
   *
   * @throws ByssusException if the directory's files are not a complete table
   */
  static List<ParquetPart> list(Path input) throws IOException {
    if (!Files.isDirectory(input)) {
      return List.of(new ParquetPart(input, "", Map.of()));
    }
    for (Path above = input.toRealPath().getParent(); above != null; above = above.getParent()) {
      checkNotTable(above);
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
    checkNotTable(directory);
    List<Path> entries;
    try (Stream<Path> listed = Files.list(directory)) {
      entries = listed.sorted().toList();
    }
    DatabricksCommits commits = new DatabricksCommits(entries);
    for (Path entry : entries) {
      String name = entry.getFileName().toString();
      checkFinished(entry, name);
      boolean nested = Files.isDirectory(entry);
      int equals = nested ? name.indexOf('=') : -1;
      if (name.startsWith(".")
          || (name.startsWith("_") && equals < 0)
          || name.endsWith("_$folder$")
          || commits.excludes(name)) {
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

  private static void checkNotTable(Path directory) throws IOException {
    String format = isIceberg(directory.resolve("metadata")) ? "an Iceberg table" : null;
    for (Map.Entry<String, String> marker : TABLE_FORMATS.entrySet()) {
      format = Files.isDirectory(directory.resolve(marker.getKey())) ? marker.getValue() : format;
    }
    if (format != null) {
      throw invalid(
          directory
              + " is "
              + format
              + ", whose files can contain deleted or uncommitted rows. Export it to plain Parquet"
              + " files, or load it with Spark");
    }
  }

  private static boolean isIceberg(Path metadata) throws IOException {
    if (!Files.isDirectory(metadata) || !Files.isReadable(metadata)) {
      return false;
    }
    try (Stream<Path> files = Files.list(metadata)) {
      return files.anyMatch(file -> file.getFileName().toString().contains(".metadata.json"));
    }
  }

  /** Hadoop's committers remove _temporary, and Databricks adds _committed_N to _started_N. */
  private static void checkFinished(Path entry, String name) {
    if (name.equals("_temporary")
        || (name.startsWith("_started_")
            && !Files.exists(entry.resolveSibling(name.replace("_started_", "_committed_"))))) {
      throw invalid(
          entry
              + " belongs to a job that is running or has failed. Wait for the job, or remove "
              + name
              + " to import the files that exist");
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
