package io.byssus.files;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The {@code _committed_N} files of one directory. Databricks leaves the files of overwritten data
 * and of failed task attempts in place until a vacuum, and only these lists identify them.
 */
final class DatabricksCommits {
  static final String PREFIX = "_committed_";
  private static final Pattern TRANSACTION = Pattern.compile("-tid-(\\d+)");
  private static final JsonMapper JSON = new JsonMapper();

  private final Map<String, Set<String>> addedByTransaction = new HashMap<>();
  private final Set<String> removed = new HashSet<>();

  /** Reads the lists. */
  DatabricksCommits(FileStore store, List<FileStore.Entry> lists) throws IOException {
    for (FileStore.Entry list : lists) {
      String name = list.address().substring(list.address().lastIndexOf('/') + 1);
      JsonNode commit = read(store, list);
      addedByTransaction.put(name.substring(PREFIX.length()), names(commit.path("added")));
      removed.addAll(names(commit.path("removed")));
    }
  }

  /** Whether a data file was removed, or its transaction was committed without it. */
  boolean excludes(String file) {
    Matcher transaction = TRANSACTION.matcher(file);
    Set<String> added = transaction.find() ? addedByTransaction.get(transaction.group(1)) : null;
    return removed.contains(file) || (added != null && !added.contains(file));
  }

  private static JsonNode read(FileStore store, FileStore.Entry file) throws IOException {
    try (InputStream in = store.open(file)) {
      JsonNode commit = JSON.readTree(in);
      if (commit.path("added").isArray()) {
        return commit;
      }
      throw unreadable(file, null);
    } catch (JsonProcessingException e) {
      throw unreadable(file, e);
    }
  }

  private static ByssusException unreadable(FileStore.Entry file, Throwable cause) {
    return new ByssusException(
        ErrorCode.INVALID_REQUEST,
        file.address()
            + " does not list the committed files, so the directory can contain outdated rows. Run"
            + " VACUUM on it in Databricks, and import a copy of its data files",
        cause);
  }

  private static Set<String> names(JsonNode list) {
    Set<String> names = new HashSet<>();
    list.forEach(name -> names.add(name.asText()));
    return names;
  }
}
