package io.byssus.demo;

import io.byssus.cluster.ExitCleanUp;
import io.byssus.cluster.ThrowAwayFolder;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Replication;
import io.byssus.runtime.kafka.Topics;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntPredicate;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * The demo of event ingestion: a topic with most of its bytes in one partition is read by Spark's
 * own source and by ours, its events are brought into tables of their hours, and every hour is
 * compared with a plain count. It either runs to its end or throws what was not so.
 */
public final class IngestionDemo {
  /** How many steps it has. */
  public static final int STEPS = 4;

  private static final String TOPIC = "web.requests";
  private static final int PARTITIONS = 4;
  private static final int BATCHES = 3;

  /** One of so many events comes late, and one of so many twice. */
  private static final int LATE = 49;

  private static final int COPIED = 10;

  private final DemoScreen screen;
  private final Path temporary;

  /**
   * A demo.
   *
   * @param temporary where temporary files go
   */
  public IngestionDemo(DemoScreen screen, Path temporary) {
    this.screen = screen;
    this.temporary = temporary;
  }

  /**
   * Runs it. All processes have ended and all files are removed when this returns, and also when
   * the JVM is asked to end before.
   *
   * @throws CheckFailed where something that the demo shows is not so
   */
  public void run() throws IOException, InterruptedException {
    try (ThrowAwayFolder folder = ThrowAwayFolder.create(temporary, "byssus-demo-");
        EmbeddedKafka kafka = EmbeddedKafka.start(folder.path().resolve("kafka"));
        SparkProcess spark = SparkProcess.start(kafka.bootstrapServers(), folder.path());
        ExitCleanUp untilDone = new ExitCleanUp(spark, folder)) {
      run(kafka.bootstrapServers(), spark);
    }
  }

  private void run(String kafka, SparkProcess spark) throws IOException, InterruptedException {
    long begin = System.nanoTime();
    WebEvents events =
        new WebEvents(Clock.systemUTC().instant().minus(Duration.ofHours(2)).toEpochMilli());

    screen.step(
        "Fill a topic with a day of web events; 1 of its 4 partitions gets most of the data");
    createTopic(kafka);
    send(kafka, events, number -> number % LATE != 0);

    screen.step("Read the topic with Spark's Kafka source, then with Byssus's (8 tasks each)");
    for (String line : spark.ask("compare " + TOPIC + " " + (events.count() / BATCHES + 1))) {
      screen.line(line.replaceFirst("\t", ": "));
    }

    screen.step(
        "Write the events to tables partitioned by hour; then add late events and duplicates");
    ingest(spark);
    send(kafka, events, number -> number % LATE == 0 || number % COPIED == 1);
    ingest(spark);

    screen.step("Count each hour's events in the Parquet files, and compare with the input");
    compare(events.hours(), spark.ask("hours lake." + TOPIC));
    screen.print("");
    screen.print("All checks passed in " + DemoScreen.seconds(System.nanoTime() - begin) + ".");
  }

  private void ingest(SparkProcess spark) throws IOException {
    long begin = System.nanoTime();
    spark.ask("ingest");
    screen.line("ingested in " + DemoScreen.seconds(System.nanoTime() - begin));
  }

  private void compare(Map<String, Long> expected, List<String> found) {
    Differences differences = new Differences();
    Map<String, Long> missing = new HashMap<>(expected);
    for (String line : found) {
      String[] hour = line.split("\t", -1);
      long events = Long.parseLong(hour[1]);
      Long wanted = missing.remove(hour[0]);
      if (wanted == null || events != wanted || Long.parseLong(hour[2]) != events) {
        differences.add(
            "hour %s has %s events, %s of them distinct, but should have %s"
                .formatted(hour[0], hour[1], hour[2], wanted));
      }
    }
    missing.forEach((hour, count) -> differences.add("the table has no events for hour " + hour));
    differences.mustBeNone("each event is stored exactly once, in the correct hour");
    long all = expected.values().stream().mapToLong(count -> count).sum();
    screen.line(
        String.format(
            "found %,d events in %d hourly partitions, none missing or duplicated",
            all, expected.size()));
  }

  private static void createTopic(String kafka) {
    try (Topics topics = new KafkaClients(kafka).topics("demo")) {
      topics.create(TOPIC, PARTITIONS, Map.of(), Replication.BROKER_DEFAULT);
    }
  }

  /** Large events go to partition 0, as if their key were one customer's. */
  private void send(String kafka, WebEvents events, IntPredicate which) {
    AtomicReference<Exception> failure = new AtomicReference<>();
    long[] sent = new long[PARTITIONS];
    int count = 0;
    Map<String, Object> settings = Map.of("batch.size", 512 << 10, "linger.ms", 20);
    try (var producer = new KafkaClients(kafka).producer("demo-events", settings)) {
      for (int number = 0; number < events.count(); number++) {
        if (which.test(number)) {
          WebEvents.Event event = events.event(number);
          int partition = event.large() ? 0 : 1 + number % (PARTITIONS - 1);
          sent[partition] += event.json().length;
          count++;
          var _ =
              producer.send(
                  new ProducerRecord<>(TOPIC, partition, null, event.json()),
                  (written, failed) -> failure.compareAndSet(null, failed));
        }
      }
    }
    if (failure.get() != null) {
      throw new CheckFailed("an event was not written: " + failure.get(), failure.get());
    }
    long all = LongStream.of(sent).sum();
    screen.line(
        String.format(
            "wrote %,d events (%,d MB in total); partition 0 holds %d %% of the bytes",
            count, all / 1_000_000, sent[0] * 100 / all));
  }
}
