package io.byssus.signals.topology;

import io.byssus.signals.topology.Scenario.Arrival;
import io.byssus.signals.topology.Scenario.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Collectors;

/**
 * A random chain of two or three definitions, and random events in the order of their arrival.
 *
 * <p>Events and signals have the same fields, so that each definition can read any source. A reader
 * may take its user, time and id from {@code owner}, {@code at} and {@code ref}, which corrections
 * change and which different results can share.
 */
final class ChainScenario {
  /** Only in this topic do the copies of an event differ. */
  static final String EDITS = "edits";

  static final List<String> TOPICS = List.of(EDITS, "carts", "payments");

  private static final long SECOND = 1_000;

  /** How far {@code at} can be after the time of the event in the topic. */
  private static final long MAX_SHIFT_MS = 8 * SECOND;

  private static final String COPY =
      """
      value: >
        {'item': event.item, 'n': event.n + 1, 'owner': event.owner, 'at': event.at,
         'ref': event.ref, 'page': event.page}
      """;

  private static final String COMBINATION =
      """
      value: >
        {'item': (event.item + size(joined)) % 3,
         'n': (event.n + sum(joined.map(j, j.n))) % 50,
         'owner': size(joined) > 0 ? joined[size(joined) - 1].owner : event.owner,
         'at': event.at + size(joined) % 3 * 1000, 'ref': event.ref,
         'page': size(joined) > 0 ? joined[0].page : event.page}
      """;

  private static final String VALUES =
      """
      values:
        - {name: items, compute: distinct, of: event.item}
        - {name: serials, compute: distinct, of: event.ref}
        - {name: total, compute: sum, of: event.n}
        - {name: top, compute: top, of: event.page, most: %1$d}
        - {name: last, compute: last, of: event.page, most: %1$d}
      """;

  /** A topic or signal, and the fields that hold the user, time and id of its events. */
  record Source(String name, String user, String time, String id, boolean filters) {
    boolean isTopic() {
      return TOPICS.contains(name);
    }

    private String yaml(String userSetting) {
      return "%s: %s, %s: event.%s, time: event.%s, id: event.%s, where: '%s'"
          .formatted(
              isTopic() ? "topic" : "signal",
              name,
              userSetting,
              user,
              time,
              id,
              filters ? "event.n % 3 != 0" : "true");
    }
  }

  /**
   * A definition.
   *
   * @param joined null unless it is a join; its user is the join key
   * @param to the field of its own events that holds the join key
   * @param keepMs 0 if results are kept forever
   */
  record Link(
      String name,
      Kind kind,
      List<Source> sources,
      Source joined,
      String to,
      boolean unmatched,
      long keepMs) {}

  /** The gap, window size, {@code lasts} or {@code within}. */
  final long spanMs;

  final long stepMs;
  final int most;
  final long lengthMs;
  final boolean limitsLatest;
  final List<Link> links = new ArrayList<>();
  final List<Arrival> arrivals = new ArrayList<>();

  /** The user who is forgotten at some point; empty if there is none. */
  final String forgotten;

  private final Random random;
  private final int users;
  private final boolean expires;

  ChainScenario(Random random) {
    this.random = random;
    spanMs = (1 + random.nextInt(6)) * SECOND;
    stepMs = Math.max(SECOND, spanMs / (1 + random.nextInt(3)) / SECOND * SECOND);
    most = 1 + random.nextInt(3);
    limitsLatest = random.nextBoolean();
    users = 1 + random.nextInt(3);
    int count = 5 + random.nextInt(40);
    lengthMs = Math.max(1, count * spanMs / oneOf(1, 3, 6, 20) / SECOND) * SECOND;
    expires = random.nextInt(4) == 0;
    forgotten = !expires && random.nextInt(4) == 0 ? "u0" : "";
    int depth = 2 + random.nextInt(2);
    links.add(first());
    while (links.size() < depth) {
      links.add(next(links.size() == depth - 1));
    }
    for (int number = 0; number < count; number++) {
      addEvent(number);
    }
    Collections.shuffle(arrivals, random);
    if (expires || random.nextInt(4) == 0) {
      arrivals.sort(Comparator.comparingLong(event -> event.timeMs() / (3 * spanMs)));
    }
  }

  private Link first() {
    return random.nextBoolean()
        ? link(
            oneOf(Kind.PLAIN, Kind.NEWEST),
            List.of(new Source(EDITS, "user", "time", "id", false)),
            null)
        : link(oneOf(Kind.JOIN, Kind.LATEST), List.of(source("carts")), "payments");
  }

  private Link next(boolean last) {
    Kind kind =
        last
            ? oneOf(Kind.SESSION, oneOf(Kind.values()), oneOf(Kind.values()))
            : oneOf(Kind.PLAIN, Kind.NEWEST, Kind.JOIN, Kind.LATEST);
    String previous = links.get(links.size() - 1).name();
    String other = oneOf("payments", links.size() > 1 ? "d0" : "payments");
    boolean joins = kind == Kind.JOIN || kind == Kind.LATEST;
    if (joins && random.nextInt(3) == 0) {
      return link(kind, List.of(source(other)), previous);
    }
    List<Source> sources =
        random.nextInt(4) == 0
            ? List.of(source(previous), source(other))
            : List.of(source(previous));
    return link(kind, sources, joins ? oneOf("payments", previous, "d0") : null);
  }

  private Link link(Kind kind, List<Source> sources, String joined) {
    String to = oneOf("item", "item", "user", "owner");
    Source by = joined == null ? null : source(joined);
    return new Link(
        "d" + links.size(),
        kind,
        sources,
        by == null ? null : new Source(joined, to, by.time(), by.id(), by.filters()),
        to,
        random.nextInt(3) > 0,
        expires && random.nextInt(3) > 0 ? reachMs() + random.nextLong(lengthMs) : 0);
  }

  private Source source(String name) {
    return TOPICS.contains(name)
        ? new Source(name, "user", "time", "id", false)
        : new Source(
            name,
            oneOf("user", "owner"),
            oneOf("time", "at"),
            oneOf("id", "id", "ref"),
            random.nextBoolean());
  }

  /** How long before its own time an event can change the events of a later definition. */
  long reachMs() {
    return 3 * (spanMs + MAX_SHIFT_MS);
  }

  private void addEvent(int number) {
    boolean edits = links.get(0).kind() == Kind.PLAIN;
    String topic = random.nextInt(3) == 0 ? "payments" : edits ? EDITS : "carts";
    long timeMs = Scenario.BEGIN_MS + random.nextLong(lengthMs / SECOND) * SECOND;
    // Ids have one length, so that their order is that of text.
    String key =
        String.format(
            Locale.ROOT,
            "{\"user\":\"u%d\",\"time\":%d,\"id\":\"e%03d\",",
            random.nextInt(users),
            timeMs,
            number);
    Arrival event = new Arrival(topic, timeMs, key + fields(timeMs));
    arrivals.add(event);
    for (int copies = random.nextInt(topic.equals(EDITS) ? 4 : 2); copies > 0; copies--) {
      arrivals.add(topic.equals(EDITS) ? new Arrival(topic, timeMs, key + fields(timeMs)) : event);
    }
  }

  private String fields(long timeMs) {
    return "\"item\":%d,\"n\":%d,\"owner\":\"u%d\",\"at\":%d,\"ref\":\"r%d\",\"page\":%s}"
        .formatted(
            random.nextInt(3),
            random.nextInt(50),
            random.nextInt(users),
            timeMs + random.nextInt(3) * SECOND,
            random.nextInt(2),
            random.nextInt(3) == 0 ? "null" : "\"p" + random.nextInt(4) + "\"");
  }

  String yaml() {
    return links.stream().map(this::yaml).collect(Collectors.joining("---\n"));
  }

  private String yaml(Link link) {
    String spec =
        link.sources().stream()
                .map(source -> "{" + source.yaml("user") + "}")
                .collect(Collectors.joining(", ", "sources: [", "]\n"))
            + (link.keepMs() > 0 ? "keepFor: " + link.keepMs() + "ms\n" : "")
            + switch (link.kind()) {
              case PLAIN -> COPY;
              case NEWEST -> COPY + "keepLast: " + most;
              case SESSION -> "gap: " + spanMs + "ms\n" + VALUES.formatted(most);
              case WINDOWS ->
                  "windows: {size: %dms, step: %dms}\n".formatted(spanMs, stepMs)
                      + VALUES.formatted(most);
              case SEGMENT ->
                  "enter: event.n % 5 > 1\nexit: event.n % 5 == 0\nlasts: " + spanMs + "ms";
              case JOIN, LATEST -> join(link) + COMBINATION;
            };
    String kind =
        switch (link.kind()) {
          case SESSION, WINDOWS -> "Session";
          case SEGMENT -> "Segment";
          default -> "Signal";
        };
    return "apiVersion: byssus/v1\nkind: %s\nmetadata: {name: %s}\nspec:\n%s"
        .formatted(kind, link.name(), spec.indent(2));
  }

  private String join(Link link) {
    boolean latest = link.kind() == Kind.LATEST;
    return "join: {%s, to: event.%s, unmatched: %s, latest: %s%s}\n"
        .formatted(
            link.joined().yaml("by"),
            link.to(),
            link.unmatched(),
            latest,
            !latest || limitsLatest ? ", within: " + spanMs + "ms" : "");
  }

  @SafeVarargs
  private <T> T oneOf(T... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
