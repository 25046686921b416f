package io.byssus.tables;

import io.byssus.keys.TableName;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names of a change source's topics: {@code CLUSTER.changes.SOURCE.GENERATION.DATABASE.TABLE}.
 *
 * <p>In a database's or table's name, each character that Kafka does not take there, and a dot, is
 * written as {@code _} and four hex digits ({@code _002e}); so is an underscore that such digits
 * follow. So a name can be read back from its topic.
 *
 * @param prefix what all topics of the generation begin with, its last dot included
 */
public record ChangeTopics(String prefix) {
  /** The kind of the definitions that captured changes come from. */
  public static final String SOURCE_KIND = "ChangeSource";

  private static final int MOST_LETTERS = 249;
  private static final int PREFIX_PARTS = 4;
  private static final Pattern ESCAPED = Pattern.compile("_([0-9a-f]{4})");

  /** The topics of a generation of a change source. */
  public static ChangeTopics of(String cluster, String source, int generation) {
    return new ChangeTopics(cluster + ".changes." + source + "." + generation + ".");
  }

  /** The topics among which that of a table is. */
  public static ChangeTopics ofTable(String topic) {
    int end = -1;
    for (int part = 0; part < PREFIX_PARTS; part++) {
      end = topic.indexOf('.', end + 1);
    }
    return new ChangeTopics(topic.substring(0, end + 1));
  }

  /**
   * The topic of a table.
   *
   * @throws IllegalArgumentException if it would be longer than Kafka allows
   */
  public String topic(TableName table) {
    String topic = prefix + escaped(table.database()) + "." + escaped(table.table());
    if (topic.length() > MOST_LETTERS) {
      throw new IllegalArgumentException(
          "the topic name of table "
              + table
              + " would have "
              + topic.length()
              + " characters, but Kafka allows "
              + MOST_LETTERS
              + "; give the table or the change source a shorter name");
    }
    return topic;
  }

  /** The name of the cluster. */
  public String cluster() {
    return prefix.substring(0, prefix.indexOf('.'));
  }

  /** The name of the change source. */
  public String source() {
    return prefix.split("[.]", -1)[2];
  }

  /** The number of the generation. */
  public int generation() {
    return Integer.parseInt(prefix.split("[.]", -1)[3]);
  }

  /** The topic from which the next generation reads the history of hidden columns. */
  public String columns() {
    return prefix + "columns";
  }

  /** The topic of {@link SnapshotRequest}s: one partition, in which each is handled in its turn. */
  public String requests() {
    return prefix + "requests";
  }

  /** The topic whose records say only how far the database's log was read. */
  public String positions() {
    return prefix + "positions";
  }

  /** The topic of dispatchers' probes. Capture responds to them in {@link #positions}. */
  public String probes() {
    return prefix + "probes";
  }

  /** The topic of {@link Cut}s, which exists once they have been requested. */
  public String cuts() {
    return prefix + "cuts";
  }

  /** The topic of the inputs that a derived table's generation could not process. */
  public String deadLetters() {
    return prefix + "dead-letters";
  }

  /** The topic in which Debezium keeps the history of the tables' definitions. */
  public String schemaHistory() {
    return prefix + "schema-history";
  }

  /** The table of a topic; empty where the topic is none of this generation's tables. */
  public Optional<TableName> table(String topic) {
    if (!topic.startsWith(prefix)) {
      return Optional.empty();
    }
    String[] parts = topic.substring(prefix.length()).split("\\.", -1);
    return parts.length == 2
        ? Optional.of(new TableName(unescaped(parts[0]), unescaped(parts[1])))
        : Optional.empty();
  }

  private static String escaped(String name) {
    var text = new StringBuilder();
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      boolean plain =
          c == '_'
              ? !ESCAPED.matcher(name).region(i, name.length()).lookingAt()
              : c == '-' || (c < 128 && Character.isLetterOrDigit(c));
      text.append(plain ? String.valueOf(c) : String.format("_%04x", (int) c));
    }
    return text.toString();
  }

  private static String unescaped(String name) {
    return ESCAPED
        .matcher(name)
        .replaceAll(
            m -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(m.group(1), 16))));
  }
}
