package io.byssus.demo;

import io.byssus.client.ByssusClient;
import io.byssus.client.Namespace;
import io.byssus.client.StreamedWriter;
import io.byssus.client.operations.OperationDescription;
import io.byssus.runtime.Await;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Damages a namespace as a faulty script would, and restores its earlier state. */
final class MistakeStep {
  private static final String DELETED_COUNTRY = "NL";
  private static final String OVERWRITTEN_COUNTRY = "CH";
  private static final int IN_FLIGHT = 1_024;

  private final DemoScreen screen;
  private final ByssusClient client;

  MistakeStep(DemoScreen screen, ByssusClient client) {
    this.screen = screen;
    this.client = client;
  }

  /**
   * Makes the mistake, and restores the earlier records into a new namespace.
   *
   * @return the rows of the damaged namespace
   */
  List<Row> run(List<Row> rows, Namespace namespace, String into) throws InterruptedException {
    // Kafka uses the same clock, so every write of the mistake has a later timestamp.
    Instant before = Instant.ofEpochMilli(Clock.systemUTC().millis());
    Await.pause(Duration.ofMillis(2));
    List<Row> damaged = damage(rows, namespace);

    screen.line(
        "byssus backup restore-namespace %s --at %s --into %s"
            .formatted(namespace.name(), before, into));
    long begin = System.nanoTime();
    OperationDescription restore =
        Patience.awaitSuccess(
            client, client.backups().restoreNamespace(namespace.name(), before, into));
    screen.measured("restoring the namespace", System.nanoTime() - begin);
    restore.result().lines().forEach(screen::line);
    return damaged;
  }

  private List<Row> damage(List<Row> rows, Namespace namespace) throws InterruptedException {
    List<Row> damaged = new ArrayList<>();
    int overwritten = 0;
    Flight flight = new Flight(IN_FLIGHT, new Latencies());
    try (StreamedWriter writer = namespace.writer()) {
      for (Row row : rows) {
        switch (row.key().partitionKeyUtf8()) {
          case DELETED_COUNTRY -> flight.launch(() -> writer.delete(row.key()), result -> {});
          case OVERWRITTEN_COUNTRY -> {
            Row empty = new Row(row.key(), "{}".getBytes(StandardCharsets.UTF_8));
            flight.launch(() -> writer.put(empty.key(), empty.value()), result -> {});
            damaged.add(empty);
            overwritten++;
          }
          default -> damaged.add(row);
        }
      }
      flight.land();
    }
    screen.line(
        "deleted the %,d places of %s, and overwrote the %,d places of %s with {}"
            .formatted(
                rows.size() - damaged.size(), DELETED_COUNTRY, overwritten, OVERWRITTEN_COUNTRY));
    return damaged;
  }
}
