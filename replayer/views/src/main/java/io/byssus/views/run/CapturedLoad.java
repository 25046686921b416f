package io.byssus.views.run;

import io.byssus.engine.feed.SinkFeed;
import io.byssus.keys.TableName;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.Probe;
import io.byssus.views.spec.ViewSource;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.clients.producer.Producer;

/** The first load of the tables that a view reads from one change source. */
final class CapturedLoad {
  private static final long REQUEST_NANOS = Duration.ofSeconds(1).toNanos();

  private final ViewSource source;
  private final SinkFeed feed;
  private final String probeId = UUID.randomUUID().toString();
  private long requestAt = System.nanoTime();

  CapturedLoad(ViewSource source, SinkFeed feed) {
    this.source = source;
    this.feed = feed;
  }

  /** The generation of the source. */
  int generation() {
    return source.generation();
  }

  /** The tables whose first snapshot the view has not mirrored yet. Thread-safe. */
  List<TableName> missing() {
    return source.tables().stream()
        .filter(table -> !feed.complete().contains(table))
        .sorted(Comparator.comparing(TableName::toString))
        .toList();
  }

  /**
   * Has capture copy the missing tables first, by a probe whose response is not needed. Call it
   * repeatedly from one thread, because a new capture task reads only later probes.
   */
  void request(Topics topics, Producer<byte[], byte[]> producer) {
    if (System.nanoTime() - requestAt < 0) {
      return;
    }
    requestAt = System.nanoTime() + REQUEST_NANOS;
    List<Probe.Table> tables =
        missing().stream().map(table -> new Probe.Table(table, ColumnUse.WHOLE_ROWS)).toList();
    // A producer would let the broker create the topic, with the broker's settings.
    if (!tables.isEmpty() && topics.describe(source.topics().probes()).isPresent()) {
      var _ = producer.send(new Probe(probeId, tables, true).record(source.topics()));
    }
  }
}
