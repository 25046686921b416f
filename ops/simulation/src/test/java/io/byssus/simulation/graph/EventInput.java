package io.byssus.simulation.graph;

import io.byssus.simulation.graph.Input.Kind;
import java.util.Random;

/**
 * One way to read an input as events.
 *
 * @param byItem whether the join key is the user, so that events move between users
 */
record EventInput(Input input, Mode mode, boolean byItem) {
  enum Mode {
    ROWS,
    /** The setting {@code signal}. */
    SIGNAL,
    /** Only for captured tables: the changes of results depend on the order of arrival. */
    CHANGES
  }

  /** The id of a change contains an offset, so a reader with {@code showsIds} reads no changes. */
  static EventInput random(Input input, boolean showsIds, Random random) {
    Mode mode = Mode.ROWS;
    if (input.kind() == Kind.SIGNAL && random.nextBoolean()) {
      mode = Mode.SIGNAL;
    } else if (input.kind() == Kind.TABLE && !showsIds && random.nextBoolean()) {
      mode = Mode.CHANGES;
    }
    return new EventInput(input, mode, random.nextInt(3) == 0);
  }

  boolean settles() {
    return input.settles() || mode == Mode.CHANGES;
  }

  /** The value of the variable {@code source}. */
  String name() {
    return mode == Mode.SIGNAL ? input.name() : input.reference();
  }

  String edge() {
    return input.kind().text + (mode == Mode.ROWS ? "" : " (" + mode + ")");
  }

  /** Its settings, without the user. */
  String source() {
    if (mode == Mode.SIGNAL) {
      return "signal: " + input.name();
    } else if (mode == Mode.CHANGES) {
      return input.from() + ", changes: [insert, update, delete], partial: true";
    }
    return input.from()
        + switch (input.kind()) {
          case TOPIC -> ", id: event.id";
          case TABLE, VIEW -> ", time: event.created";
          default -> "";
        };
  }

  /** Its settings, with the user and a filter. */
  String settings() {
    String own = mode == Mode.SIGNAL ? "event.user" : input.user("event");
    return "%s, user: '%s', where: '%s >= $MIN'"
        .formatted(source(), byItem ? input.item("event") : own, input.number("event"));
  }

  /** The query for all copies of its events; of an event's copies, the greatest seq counts. */
  String copies() {
    String name = input.name();
    if (input.kind() == Kind.TOPIC) {
      return "SELECT guest::VARCHAR AS usr, t, id::VARCHAR AS id, item, n, 0 AS seq FROM events"
          + " WHERE source = '%s'".formatted(name);
    } else if (mode == Mode.CHANGES) {
      return """
      SELECT shown.guest::VARCHAR AS usr, committed AS t, id || '/' || pos AS id,
        shown.item AS item, shown.n AS n, 0 AS seq
      FROM changes(%s, $COMPACTIONS) WHERE op <> 'r'
      """
          .formatted("'" + name + "'");
    } else if (input.kind() == Kind.TABLE) {
      return """
      SELECT guest::VARCHAR AS usr, t, id::VARCHAR AS id, item, n, pos AS seq FROM log
      WHERE source = '%s' AND removed_by > $COMPACTIONS AND op IN ('c', 'u', 'r')
      """
          .formatted(name);
    }
    // Expiry retracts nothing.
    return "SELECT usr, t, %s AS id, item, n, pk::BIGINT AS seq FROM <%s>"
        .formatted(
            mode == Mode.SIGNAL ? "sk[26:]" : "pk || if(sk = '', '', '/' || sk)", input.name());
  }

  /** As {@link #copies}, for {@link #settings}. */
  String filtered() {
    return "SELECT * FROM (SELECT * REPLACE (%s AS usr) FROM (%s)) WHERE usr IS NOT NULL AND n >= $MIN"
        .formatted(byItem ? "item::VARCHAR" : "usr", copies());
  }

  /** The query for its events, each once. */
  String events() {
    return filtered()
        + " QUALIFY row_number() OVER (PARTITION BY usr, t, id ORDER BY seq DESC) = 1";
  }
}
