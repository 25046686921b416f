package io.byssus.files;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A file with rows.
 *
 * @param folder the folder that was specified, with which the file's address begins
 */
public record DataFile(FileStore.Entry entry, String folder) {
  private static final String HIVE_NULL = "__HIVE_DEFAULT_PARTITION__";

  /** A file that was specified itself. */
  public static DataFile of(FileStore.Entry entry) {
    return new DataFile(entry, entry.address());
  }

  /** Its path or URL. */
  public String address() {
    return entry.address();
  }

  /** The columns that its {@code column=value} folders define; values may be null. */
  public Map<String, String> partition() {
    List<String> names = List.of(address().substring(folder.length()).split("/", -1));
    Map<String, String> columns = new LinkedHashMap<>();
    for (String name : names.subList(0, names.size() - 1)) {
      int equals = name.indexOf('=');
      if (equals > 0) {
        String value = name.substring(equals + 1);
        columns.put(
            unescape(name.substring(0, equals)), value.equals(HIVE_NULL) ? null : unescape(value));
      }
    }
    return columns;
  }

  /** Decodes %XX. Unlike in a URL, a plus sign or any other percent sign is literal. */
  private static String unescape(String text) {
    return URLDecoder.decode(
        text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), StandardCharsets.UTF_8);
  }
}
