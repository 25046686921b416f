package io.byssus.simulation.graph;

/**
 * A topic, a captured table or a definition, as its readers see it. Each row has a user, a time, a
 * join key {@code item} and a number {@code n}.
 *
 * <p>The flags name the results that depend on history, according to the manual's signals.md.
 * {@link RandomGraph} excludes only those.
 *
 * @param settles whether each row is final {@link Sources#MAX_LATE_HOURS} after its time. A
 *     correction that is later than {@code keepFor} "can be lost or inexact"
 * @param timed false for {@code while} over results. Its memberships start at the Kafka timestamps
 *     of these results, so only the set of members is determined
 * @param exactAfterExpiry false if it has state and {@code keepFor}, and an input does not settle.
 *     Its expired results can lack corrections, but would still count as events
 * @param compositeKey whether its rows have a sort key
 */
record Input(
    Kind kind,
    String name,
    boolean settles,
    boolean timed,
    boolean exactAfterExpiry,
    boolean compositeKey) {
  enum Kind {
    TOPIC("topic"),
    TABLE("table"),
    SIGNAL("Signal"),
    SEGMENT("Segment"),
    SESSION("Session"),
    VIEW("View");

    final String text;

    Kind(String text) {
      this.text = text;
    }
  }

  boolean isDerived() {
    return kind != Kind.TOPIC && kind != Kind.TABLE;
  }

  /** Whether the oracle can compute the events that its rows give. */
  boolean givesEvents() {
    return timed && exactAfterExpiry;
  }

  /** The name in a definition. */
  String reference() {
    return isDerived() ? kind.text + "/" + name : name;
  }

  /** The settings that select it. */
  String from() {
    return switch (kind) {
      case TOPIC -> "topic: " + name;
      case TABLE -> "from: shop, table: " + name;
      default -> "from: " + reference();
    };
  }

  /** The primary key's first column. */
  String keyColumn() {
    return isDerived() ? "_partition_key" : "id";
  }

  /** The user of a row, in CEL. */
  String user(String row) {
    return row + (isDerived() ? "._partition_key" : kind == Kind.TOPIC ? ".user" : ".guest");
  }

  /** The join key of a row, in CEL. */
  String item(String row) {
    return kind == Kind.SEGMENT ? "int(" + row + "._partition_key)" : row + ".item";
  }

  /** The number of a row, in CEL. That of a member is computed from the membership's end. */
  String number(String row) {
    if (kind != Kind.SEGMENT) {
      return row + ".n";
    }
    return timed ? "(int(" + row + ".until.substring(11, 13)) % 6)" : item(row);
  }

  /** The time of a table's row as text, in CEL. */
  String time(String row) {
    return switch (kind) {
      case SIGNAL, SESSION -> row + "._sort_key.substring(0, 24)";
      case SEGMENT -> row + ".since";
      default -> row + ".created";
    };
  }

  /** The oracle's query for the rows that exist now. */
  String currentRows() {
    return isDerived()
        ? "SELECT * FROM <%s> WHERE expires IS NULL OR expires > $NOW".formatted(name)
        : "SELECT id::VARCHAR AS pk, '' AS sk, guest::VARCHAR AS usr, t, item, n FROM rows"
            + " WHERE source = '%s'".formatted(name);
  }
}
