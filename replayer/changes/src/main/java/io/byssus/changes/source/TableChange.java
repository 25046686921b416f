package io.byssus.changes.source;

import io.byssus.tables.TableName;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.connect.data.Struct;

/** Reads what Debezium says of a statement that changed tables. */
final class TableChange {
  private static final Pattern RENAME =
      Pattern.compile("\\bRENAME\\b(?!\\s+(COLUMN|INDEX|KEY)\\b)", Pattern.CASE_INSENSITIVE);

  private static final Pattern ID =
      Pattern.compile("\"((?:[^\"]|\"\")*)\"\\.\"((?:[^\"]|\"\")*)\"");

  private TableChange() {}

  /** Whether a statement may have given a table another name. */
  static boolean isRename(String statement) {
    return RENAME.matcher(statement).find();
  }

  /** The table of one of its changes. */
  static TableName table(Struct change) {
    String id = change.getString("id");
    Matcher names = ID.matcher(id);
    if (!names.matches()) {
      throw new IllegalArgumentException("Debezium calls a table " + id);
    }
    return new TableName(
        names.group(1).replace("\"\"", "\""), names.group(2).replace("\"\"", "\""));
  }
}
