package io.byssus.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A streamed writer that accepts writes faster than the cluster does. */
@Timeout(30)
@Tag("slow")
final class WriterBacklogTest extends WriteScenario {
  private static final Duration DEADLINE = Duration.ofMillis(2_500);

  /** With this time for each write, {@link #WRITES} writes take longer than the deadline. */
  private static final long WRITE_NANOS = Duration.ofMillis(20).toNanos();

  private static final int WRITES = 150;

  @Test
  void writesOfAPopularRecordOutlastTheDefaultDeadlineButNotAFixedOne() {
    connect();
    cluster.faults =
        arrival -> {
          LockSupport.parkNanos(WRITE_NANOS);
          return Fault.NONE;
        };
    write(WriterOptions.defaults(), i -> AMSTERDAM).forEach(CompletableFuture::join);
    assertEquals("" + (WRITES - 1), cluster.text(AMSTERDAM));

    var fixed =
        write(WriterOptions.defaults().withDeadline(Duration.ofMillis(200)), i -> AMSTERDAM);
    assertTrue(fixed.get(WRITES - 1).isCompletedExceptionally());
  }

  @Test
  void throttledWritesOutlastTheDefaultDeadline() {
    connect();
    AtomicLong admittedAt = new AtomicLong(System.nanoTime());
    cluster.faults =
        arrival -> {
          if (System.nanoTime() - admittedAt.get() < WRITE_NANOS) {
            return new Fault.Refuse(ErrorCode.OVERLOADED);
          }
          admittedAt.addAndGet(WRITE_NANOS);
          return Fault.NONE;
        };
    write(WriterOptions.defaults(), i -> Key.of("k" + i)).forEach(CompletableFuture::join);
  }

  @Test
  void onlyAWriterThatWaitsForDiskSpaceOutlastsItsDeadlineWhileDisksAreFull() {
    connect();
    cluster.diskFull = true;
    long freedAt = System.nanoTime() + DEADLINE.plusMillis(500).toNanos();
    cluster.faults =
        arrival ->
            System.nanoTime() - freedAt < 0 ? new Fault.Refuse(ErrorCode.OVERLOADED) : Fault.NONE;
    WriterOptions options =
        WriterOptions.defaults().withDeadline(DEADLINE).withMaxOpen(10, 1 << 20);
    List<String> notices = new CopyOnWriteArrayList<>();
    try (StreamedWriter impatient = places.writer(options)) {
      CompletableFuture<WriteResult> refused = impatient.put(Key.of("BE"), "refused");
      write(options.withWaitForDiskSpace(notices::add), i -> AMSTERDAM)
          .forEach(CompletableFuture::join);
      failure(NotWrittenException.class, refused);
    }
    assertEquals("" + (WRITES - 1), cluster.text(AMSTERDAM));
    assertEquals(List.of("as the test asked"), notices);
  }

  @Test
  void writesThatFailEndTogetherWhileOthersSucceed() {
    connect();
    cluster.faults =
        arrival ->
            arrival.text().equals("fails")
                ? new Fault.Refuse(ErrorCode.LOG_UNAVAILABLE)
                : Fault.NONE;
    try (StreamedWriter writer = places.writer()) {
      IntStream.range(0, WRITES).forEach(i -> writer.put(AMSTERDAM, "fails"));
      CompletableFuture<WriteResult> failing = writer.put(AMSTERDAM, "fails");
      await()
          .atMost(Duration.ofSeconds(25))
          .until(() -> writer.put(Key.of("BE"), "ok").join().tookEffect() && failing.isDone());
      failure(NotWrittenException.class, failing);
    }
  }

  @Test
  void aPutPassesABacklogThatFillsTheWindowOfItsShard() {
    cluster.dispatchers.get(1).close();
    cluster.windowWrites = 4_096;
    use(cluster.client().retryPolicy(PATIENT));
    cluster.faults = arrival -> arrival.text().equals("waits") ? new Fault.Delay() : Fault.NONE;
    StreamedWriter writer = places.writer();
    IntStream.range(0, 4_000).forEach(i -> writer.put(Key.of("k" + i), "opens the window"));
    writer.flush();
    IntStream.range(0, 2_000).forEach(i -> writer.put(Key.of("NL", "" + i), "waits"));
    await().until(() -> cluster.stuck.size() >= 900);
    assertTrue(places.put(AMSTERDAM, "passes".getBytes(), within(3_000)).tookEffect());
  }

  @Test
  void aWriteThatALateLogRefusesOutlastsTheDeadlineWhileOthersSucceed() {
    connect();
    long acceptedAt = System.nanoTime() + DEADLINE.plusMillis(500).toNanos();
    cluster.faults =
        arrival ->
            arrival.text().equals("late") && System.nanoTime() - acceptedAt < 0
                ? new Fault.Refuse(ErrorCode.LOG_UNAVAILABLE)
                : Fault.NONE;
    try (StreamedWriter writer = places.writer()) {
      CompletableFuture<WriteResult> late = writer.put(AMSTERDAM, "late");
      await().until(() -> writer.put(Key.of("BE"), "ok").join().tookEffect() && late.isDone());
      assertTrue(late.join().tookEffect());
    }
  }

  @Test
  void aWriterWhoseSuccessesWereSlowOutlastsASilenceBeyondTheDeadline() {
    connect();
    try (StreamedWriter writer = places.writer()) {
      for (Duration silence : List.of(DEADLINE.dividedBy(3), DEADLINE.plusMillis(200))) {
        long acceptedAt = System.nanoTime() + silence.toNanos();
        cluster.faults =
            arrival ->
                System.nanoTime() - acceptedAt < 0
                    ? new Fault.Refuse(ErrorCode.LOG_UNAVAILABLE)
                    : Fault.NONE;
        assertTrue(writer.put(AMSTERDAM, "late").join().tookEffect());
      }
    }
  }

  @Test
  void callbacksOnASingleThreadMayWriteToAFullWriter() {
    ExecutorService callbacks = Executors.newSingleThreadExecutor();
    try {
      use(cluster.client().retryPolicy(PATIENT).callbackExecutor(callbacks));
      try (StreamedWriter writer = places.writer(WriterOptions.defaults().withMaxOpen(4, 1_000))) {
        for (int i = 0; i < 20; i++) {
          String name = "k" + i;
          writer.put(
              Key.of(name),
              new byte[1],
              OperationOptions.defaults(),
              (result, failure) ->
                  IntStream.range(0, 10).forEach(n -> writer.put(Key.of(name, "" + n), "index")));
        }
      }
      assertEquals(220, cluster.shards.stream().mapToInt(s -> s.records().size()).sum());
    } finally {
      callbacks.shutdown();
    }
  }

  private void connect() {
    RetryPolicy retries = PATIENT.withMaxBackoff(Duration.ofMillis(100));
    use(cluster.client().retryPolicy(retries).writeDeadline(DEADLINE));
    places.put(AMSTERDAM, "connected".getBytes(), within(20_000));
  }

  private List<CompletableFuture<WriteResult>> write(WriterOptions options, IntFunction<Key> key) {
    try (StreamedWriter writer = places.writer(options)) {
      return IntStream.range(0, WRITES).mapToObj(i -> writer.put(key.apply(i), "" + i)).toList();
    }
  }
}
