package io.byssus.cli.imports;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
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
  private static final String PREFIX = "_committed_";
  private static final Pattern TRANSACTION = Pattern.compile("-tid-(\\d+)");
  private static final JsonMapper JSON = new JsonMapper();

  private final Map<String, Set<String>> addedByTransaction = new HashMap<>();
  private final Set<String> removed = new HashSet<>();

  /** Reads the lists among a directory's entries. */
  DatabricksCommits(List<Path> entries) throws IOException {
    for (Path entry : entries) {
      String name = entry.getFileName().toString();
      if (name.startsWith(PREFIX)) {
        JsonNode commit = read(entry);
        addedByTransaction.put(name.substring(PREFIX.length()), names(commit.path("added")));
        removed.addAll(names(commit.path("removed")));
      }
    }
  }

  /** Whether a data file was removed, or its transaction was committed without it. */
  boolean excludes(String file) {
    Matcher transaction = TRANSACTION.matcher(file);
    Set<String> added = transaction.find() ? addedByTransaction.get(transaction.group(1)) : null;
    return removed.contains(file) || (added != null && !added.contains(file));
  }

  private static JsonNode read(Path file) throws IOException {
    try {
      JsonNode commit = JSON.readTree(file.toFile());
      if (commit.path("added").isArray()) {
        return commit;
      }
      throw unreadable(file, null);
    } catch (JsonProcessingException e) {
      throw unreadable(file, e);
    }
  }

  private static ByssusException unreadable(Path file, Throwable cause) {
    return new ByssusException(
        ErrorCode.INVALID_REQUEST,
        file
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
