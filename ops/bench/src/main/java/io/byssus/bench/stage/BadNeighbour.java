package io.byssus.bench.stage;

import io.byssus.client.definitions.PartDescription;
import java.time.Clock;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** A definition that takes as much of its replayer as it can, for as long as it has a backlog. */
public enum BadNeighbour {
  /** A session in which all events have the same user. */
  HOT_KEY(
      "Session",
      "gap: 30m, values: [{name: ids, compute: distinct, of: event.id},"
          + " {name: recent, compute: last, of: event.id, most: 3}]"),
  /** A signal whose condition iterates 64,000 times for each event. */
  EXPRESSION(
      "Signal",
      "where: '%1$s.all(a, %1$s.all(b, %1$s.all(c, a + b + c + event.id >= 0)))'"
          .formatted(IntStream.range(0, 40).boxed().toList())),
  /** A signal whose next generation reads the backlog. */
  REBUILD("Signal", "value: event"),
  /** A signal whose class never returns. */
  PLUGIN("Signal", "class: " + BlockingFunction.class.getName());

  private static final int EVENTS_PER_MILLI = 50;

  private final String kind;
  private final String spec;

  BadNeighbour(String kind, String spec) {
    this.kind = kind;
    this.spec = spec;
  }

  /** The name of the definition, of its topic and of its case. */
  public String label() {
    return "neighbour-" + name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Applies the definition, and returns when it works on a backlog of events. */
  public void start(DefinitionFleet fleet, int backlog) throws Exception {
    ReplayerCluster cluster = fleet.cluster();
    if (this == PLUGIN) {
      cluster.plugin(BlockingFunction.class);
    }
    long beginMs = Clock.systemUTC().millis();
    try (var events = new EventTopic(cluster.kafka(), label(), number -> event(number, beginMs))) {
      String first = this == REBUILD ? label() + "-empty" : label();
      EventTopic.create(cluster.kafka(), first);
      cluster.serve(kind, label(), 1, definition(first));
      events.write(backlog);
    }
    // Starts the rebuild, and leaves the other neighbours unchanged.
    cluster.client().definitions().apply(definition(label()));
    ReplayerCluster.await(() -> isBusy(fleet), label() + " to report its backlog");
  }

  private String definition(String topic) {
    return DefinitionFleet.definition(
        kind,
        label(),
        "partitions: %s, topic: %s, id: event.id, %s"
            .formatted(EventTopic.PARTITIONS, topic, spec));
  }

  private String event(long number, long beginMs) {
    return "{\"user\":\""
        + EventTopic.user(this == HOT_KEY ? 0 : number)
        + "\",\"time\":"
        + (beginMs + number / EVENTS_PER_MILLI)
        + ",\"id\":"
        + number
        + "}";
  }

  /** Whether the definition still reports a backlog. */
  public boolean isBusy(DefinitionFleet fleet) {
    return parts(fleet).stream().anyMatch(part -> part.lagRecords() > 0);
  }

  /** The status of the definition's newest generation. */
  public List<PartDescription> parts(DefinitionFleet fleet) {
    return fleet.cluster().client().definitions().get(kind, label()).current().stream()
        .flatMap(generation -> generation.parts().stream())
        .toList();
  }
}
