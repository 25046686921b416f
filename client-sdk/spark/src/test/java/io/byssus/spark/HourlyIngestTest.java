package io.byssus.spark;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.Background;
import java.io.FileNotFoundException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.analysis.NoSuchTableException;
import org.apache.spark.sql.streaming.StreamingQueryException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Events of a day long ago, and what becomes of copies, late ones, and runs that die. */
@Tag("slow")
class HourlyIngestTest {
  private static final int EVENTS = 900;

  /**
   * Those after which a run finds something half done; all of them are killed by the long tests.
   */
  private static final List<Step> STEPS =
      List.of(Step.READ, Step.COMMIT, Step.REWRITE, Step.PUBLISH);

  static final Instant NOON = Instant.parse("1995-08-01T12:00:00Z");

  static Map<String, String> options(String name) {
    Map<String, String> options = new HashMap<>();
    options.put("kafka.bootstrap.servers", Stage.kafkaAddress());
    options.put("topics", name + "\\.(.+)");
    options.put("table", "lake." + name + ".$1");
    options.put("checkpoint", Stage.folder(name + "-ingest"));
    return options;
  }

  static void run(Map<String, String> options, Instant now) throws Exception {
    new HourlyIngest(Stage.session(), IngestConfig.of(options), Clock.fixed(now, ZoneOffset.UTC))
        .run();
  }

  /** One event every four seconds from noon on, so 900 an hour. */
  static String event(int number) {
    return "{\"id\":\"e%d\",\"time\":\"%s\"}".formatted(number, NOON.plusSeconds(4L * number));
  }

  static void send(String topic, int from, int until, IntFunction<String> event) {
    Stage.produce(
        Map.of(),
        producer -> {
          for (int i = from; i < until; i++) {
            byte[] value = event.apply(i).getBytes(StandardCharsets.UTF_8);
            producer.send(new ProducerRecord<>(topic, value));
          }
        });
  }

  /** The job has not created a table yet, or has just expired the snapshot that was being read. */
  private static boolean isAbsent(Throwable failure) {
    return failure instanceof NoSuchTableException
        || failure instanceof NotFoundException
        || failure instanceof FileNotFoundException
        || (failure.getCause() != null && isAbsent(failure.getCause()));
  }

  static String hours(String table) {
    StringBuilder hours = new StringBuilder();
    for (Row row :
        Stage.session()
            .sql(
                "select hour(event_time), count(*), count(distinct event_id) from "
                    + table
                    + " group by 1 order by 1")
            .collectAsList()) {
      assertEquals(row.getLong(1), row.getLong(2), "a copy in " + table);
      hours.append(row.getInt(0)).append('=').append(row.getLong(1)).append(' ');
    }
    return hours.toString().strip();
  }

  @Test
  void eachEventIsInItsHourOnceHoweverLateAndHoweverOftenItComes() throws Exception {
    Stage.topic("web.clicks", 2, Map.of());
    Stage.topic("web.page-views", 1, Map.of());
    Map<String, String> options = options("web");
    send("web.clicks", 0, EVENTS + 100, HourlyIngestTest::event);
    send("web.clicks", 0, 50, HourlyIngestTest::event);
    send("web.page-views", 0, 10, HourlyIngestTest::event);
    send("web.page-views", 0, 3, number -> "no JSON, so no id and no time");
    run(options, NOON.plusSeconds(3_600 + 1_800));
    assertEquals("12=900", hours("lake.web.clicks"));
    assertEquals("12=10", hours("lake.web.page_views"));
    assertEquals(EVENTS + 150, Stage.session().table("lake.web.clicks_raw").count());

    // A late one, a copy of an early one, and the hour that was open before has ended.
    send("web.clicks", 5_000, 5_001, number -> "{\"id\":\"late\",\"time\":\"" + NOON + "\"}");
    send("web.clicks", 7, 8, HourlyIngestTest::event);
    run(options, NOON.plusSeconds(2 * 3_600 + 1_800));
    assertEquals("12=901 13=100", hours("lake.web.clicks"));

    // Everything comes again, and nothing changes.
    options.put("checkpoint", Stage.folder("web-again"));
    run(options, Instant.now().plusSeconds(2 * 3_600));
    assertEquals("12=901 13=100", hours("lake.web.clicks"));
    assertEquals(13, Stage.session().table("lake.web.page_views").count());
  }

  @Test
  void aRunThatDiesAtAnyStepIsMadeGoodByTheNext() throws Exception {
    Stage.topic("app.starts", 1, Map.of());
    Map<String, String> options = options("app");
    send("app.starts", 0, EVENTS + 100, HourlyIngestTest::event);
    send("app.starts", 0, 50, HourlyIngestTest::event);
    for (Step step : STEPS) {
      try (Trap trap = Trap.set(step, () -> new IllegalStateException("dies at " + step))) {
        assertThrows(Exception.class, () -> run(options, Instant.now()), step::name);
        assertTrue(trap.wasSprung(), step::name);
      }
      // Copies and late events meet the next step, too.
      send("app.starts", 0, 10, HourlyIngestTest::event);
    }
    run(options, Instant.now());
    assertEquals("12=900 13=100", hours("lake.app.starts"));
    assertEquals(
        EVENTS + 150 + 10 * STEPS.size(), Stage.session().table("lake.app.starts_raw").count());
  }

  /** India's hours begin half an hour after those of UTC, by which the tables are kept. */
  @Test
  void hoursAreTheSameInEveryTimeZone() throws Exception {
    Stage.topic("india.clicks", 1, Map.of());
    Map<String, String> options = options("india");
    send("india.clicks", 0, 2 * EVENTS, HourlyIngestTest::event);
    Stage.session().conf().set("spark.sql.session.timeZone", "Asia/Kolkata");
    try {
      run(options, Instant.now());
      send("india.clicks", 0, 1, number -> "{\"id\":\"late\",\"time\":\"" + NOON + "\"}");
      run(options, Instant.now());
    } finally {
      Stage.session().conf().set("spark.sql.session.timeZone", "UTC");
    }
    assertEquals("12=901 13=900", hours("lake.india.clicks"));
  }

  @Test
  void anEventWithoutAnIdIsLikeNoOtherAndTimesMayBeNumbers() throws Exception {
    Stage.topic("odd.2026", 1, Map.of());
    Map<String, String> options = options("odd");
    String event = "{\"id\":\"\",\"time\":" + NOON.toEpochMilli() + "}";
    send("odd.2026", 0, 7, number -> event);
    run(options, Instant.now());
    assertEquals("12=7", hours("lake.odd.`2026`"));
    // The same offsets, of other events.
    recreate("odd.2026");
    send("odd.2026", 0, 9, number -> event);
    assertThrows(StreamingQueryException.class, () -> run(options, Instant.now()));
    options.put("failOnDataLoss", "false");
    run(options, Instant.now());
    assertEquals("12=16", hours("lake.odd.`2026`"));
  }

  @Test
  void theLastHourOfATopicThatWasDeletedIsClosed() throws Exception {
    Stage.topic("brief.news", 1, Map.of());
    Stage.topic("brief.rest", 1, Map.of());
    Map<String, String> options = options("brief");
    send("brief.news", 0, 10, HourlyIngestTest::event);
    run(options, NOON);
    assertEquals("", hours("lake.brief.news"));
    Stage.delete("brief.news");
    options.put("failOnDataLoss", "false");
    run(options, Instant.now());
    assertEquals("12=10", hours("lake.brief.news"));
  }

  @Test
  void aTableThatWasRolledBackIsMadeWholeAgain() throws Exception {
    Stage.topic("back.clicks", 1, Map.of());
    Map<String, String> options = options("back");
    send("back.clicks", 0, 10, HourlyIngestTest::event);
    run(options, Instant.now());
    Row first = Stage.session().sql("select snapshot_id from lake.back.clicks.snapshots").first();
    send("back.clicks", 10, 30, HourlyIngestTest::event);
    run(options, Instant.now());
    Stage.session()
        .sql(
            "call lake.system.rollback_to_snapshot('back.clicks', %d)".formatted(first.getLong(0)));
    assertEquals("12=10", hours("lake.back.clicks"));
    send("back.clicks", 30, 31, HourlyIngestTest::event);
    run(options, Instant.now());
    assertEquals("12=31", hours("lake.back.clicks"));
  }

  @Test
  void aTopicWhoseTableWouldBeAnothersRawTableIsNamed() throws Exception {
    Stage.topic("mixed.clicks", 1, Map.of());
    Stage.topic("mixed.clicks_raw", 1, Map.of());
    Exception refused =
        assertThrows(IllegalArgumentException.class, () -> run(options("mixed"), Instant.now()));
    assertTrue(refused.getMessage().contains("lake.mixed.clicks_raw"), refused::getMessage);
  }

  @Test
  void twoRunsAtATimeLoseAndDoubleNothing() throws Exception {
    Stage.topic("twice.clicks", 2, Map.of());
    Map<String, String> options = options("twice");
    Map<String, String> other = options("twice");
    other.put("checkpoint", Stage.folder("twice-other"));
    for (int round = 0; round < 3; round++) {
      int from = round * EVENTS / 2;
      send("twice.clicks", from, from + EVENTS, HourlyIngestTest::event);
      CompletableFuture<Void> beside =
          Background.run(() -> assertDoesNotThrow(() -> run(other, Instant.now())));
      // One of the two may be refused, as the other was faster; never both.
      boolean done = succeeds(() -> run(options, Instant.now()));
      assertTrue(succeeds(beside::join) || done);
    }
    run(options, Instant.now());
    assertEquals("12=900 13=900", hours("lake.twice.clicks"));
  }

  private static boolean succeeds(Executable run) {
    try {
      run.execute();
      return true;
    } catch (Throwable refused) {
      return false;
    }
  }

  private static void recreate(String topic) throws Exception {
    Stage.delete(topic);
    Stage.topic(topic, 1, Map.of());
  }

  @Test
  void wrongOptionsAreNamed() {
    Map<String, String> options = options("wrong");
    options.put("tabel", "x");
    assertTrue(refused(options).contains("tabel"));
    options.remove("tabel");
    options.remove("checkpoint");
    assertTrue(refused(options).contains("checkpoint"));
    assertThrows(IllegalArgumentException.class, () -> IngestConfig.parse("topics"));
  }

  private static String refused(Map<String, String> options) {
    return assertThrows(IllegalArgumentException.class, () -> IngestConfig.of(options))
        .getMessage();
  }

  @Test
  void aContinuousJobClosesHoursFindsTopicsAndExpiresItsSnapshots() throws Exception {
    Stage.topic("live.a", 1, Map.of());
    Map<String, String> options = options("live");
    options.putAll(Map.of("everySeconds", "1", "keepSnapshotsMinutes", "0"));
    var now = new AtomicReference<>(NOON);
    InstantSource time = now::get;
    var job =
        new FutureTask<>(
            () -> {
              new HourlyIngest(
                      Stage.session().newSession(),
                      IngestConfig.of(options),
                      time.withZone(ZoneOffset.UTC))
                  .run();
              return true;
            });
    var thread = new Thread(job);
    var await =
        Awaitility.await()
            .atMost(Duration.ofMinutes(3))
            .pollInterval(Duration.ofSeconds(1))
            .failFast(() -> job.isDone() && job.get())
            .ignoreExceptionsMatching(HourlyIngestTest::isAbsent);
    send("live.a", 0, 10, HourlyIngestTest::event);
    thread.start();
    try {
      await.until(() -> snapshots("lake.live.a") == 1);
      assertEquals("", hours("lake.live.a"));
      send("live.a", 5, 20, HourlyIngestTest::event);
      Stage.topic("live.b", 1, Map.of());
      send("live.b", 0, 3, HourlyIngestTest::event);
      now.set(NOON.plusSeconds(2 * 3_600));

      await.until(() -> snapshots("lake.live.b") == 1 && hours("lake.live.b").equals("12=3"));
      await.until(() -> snapshots("lake.live.a") == 1 && hours("lake.live.a").equals("12=20"));
      await.until(
          () -> snapshots("lake.live.a_raw") == 1 && snapshots("lake.live.a_published_ids") == 1);
      assertEquals(25, Stage.session().table("lake.live.a_raw").count());
    } finally {
      thread.interrupt();
      thread.join(60_000);
    }
    assertFalse(thread.isAlive());
  }

  private static int snapshots(String table) {
    return new IcebergTable(Stage.session(), table).history().snapshots().size();
  }
}
