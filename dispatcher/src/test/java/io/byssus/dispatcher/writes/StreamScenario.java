package io.byssus.dispatcher.writes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.replicas.ReplicaBoard;
import io.byssus.clustermap.writes.ShardWriter;
import io.byssus.clustermap.writes.Stamp;
import io.byssus.dispatcher.TestCluster;
import io.byssus.dispatcher.calls.DispatcherMetrics;
import io.byssus.dispatcher.calls.NamespaceResolver;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.Quota;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.kv.v1.StreamedWrite;
import io.byssus.proto.kv.v1.WriteResult;
import io.byssus.proto.kv.v1.WriteStreamOpen;
import io.byssus.proto.kv.v1.WriteStreamRequest;
import io.byssus.proto.log.v1.ConflictRule;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.runtime.quotas.QuotaGate;
import io.byssus.wal.LogClock;
import io.byssus.wal.LogHost;
import io.byssus.wal.Wal;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;

/** A stream of writes without a network, with a manual clock and a log that answers on demand. */
abstract class StreamScenario {
  static final int SHARDS = 2;

  final AtomicLong nanos = new AtomicLong();
  final SlowLog log = new SlowLog();
  final StreamCaller caller = new StreamCaller();

  final List<Timed> timers = new ArrayList<>();
  ClusterImage image = image(Quota.getDefaultInstance());
  QuotaGate quotas;
  WriteParts parts;
  boolean rejecting;
  NamespaceWriteStream stream;

  /** The hand-over tasks that wait; null if they run at once. */
  List<Runnable> deferred;

  @BeforeEach
  void open() {
    DispatcherMetrics metrics = new DispatcherMetrics(new SimpleMeterRegistry());
    LogHost logHost = new LogHost(cluster -> log);
    logHost.follow(TestCluster.cluster());
    quotas =
        new QuotaGate(() -> image, NodeRole.DISPATCHER, timer(), nanos::get, new Random(1), 10_000);
    parts =
        new WriteParts(
            new NamespaceResolver(
                () -> image,
                (test, limit) -> Optional.empty(),
                (name, limit) -> false,
                Runnable::run),
            () -> image,
            quotas,
            new FullNamespaces(
                () -> image,
                id -> Optional.empty(),
                new FullDisks(() -> image, new ReplicaBoard(() -> 0), () -> 0)),
            new ReplacedTables(() -> image),
            shard -> false,
            () -> 0,
            logHost,
            (shard, position, stamps, deadline) -> new CompletableFuture<>(),
            new Random(1),
            Clock.systemUTC(),
            nanos::get,
            timer(),
            this::handOver,
            this::timer,
            metrics,
            1 << 30);
    stream = new NamespaceWriteStream(parts, caller, gone -> {});
    stream.onNext(
        WriteStreamRequest.newBuilder()
            .setOpen(WriteStreamOpen.newBuilder().setNamespace("n"))
            .build());
    caller.messages.clear();
  }

  void assertNothingIsOpen() {
    for (int i = 0; i < log.records.size(); i++) {
      log.answer(i);
    }
    for (int shard = 0; shard < SHARDS; shard++) {
      ShardWriter window = parts.writer.shard(shard);
      List<Stamp> next = new ArrayList<>();
      window.open(next::add);
      assertEquals(next.get(0).sequence(), next.get(0).lowestOpen(), "nothing below is open");
      window.close(next.get(0).sequence());
    }
  }

  /** Advances the clock, and runs the timer's tasks that are due. */
  void advanceTo(long time) {
    nanos.set(time);
    for (Timed timed : List.copyOf(timers)) {
      if (timed.at <= time && timers.remove(timed) && !timed.future.isCancelled()) {
        timed.task.run();
      }
    }
  }

  record Timed(long at, Runnable task, Future<?> future) {}

  ScheduledThreadPoolExecutor timer() {
    return new ScheduledThreadPoolExecutor(1, task -> null) {
      @Override
      public void execute(Runnable task) {
        task.run();
      }

      @Override
      public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        ScheduledFuture<?> future = super.schedule(task, delay, unit);
        timers.add(new Timed(nanos.get() + unit.toNanos(delay), task, future));
        return future;
      }
    };
  }

  void handOver(Runnable round) {
    if (rejecting) {
      throw new RejectedExecutionException("as the test wants it");
    }
    if (deferred == null) {
      round.run();
    } else {
      deferred.add(round);
    }
  }

  void take(StreamedWrite.Builder... message) {
    WriteStreamRequest.Builder request = WriteStreamRequest.newBuilder();
    Arrays.stream(message).forEach(request::addWrites);
    stream.onNext(request.build());
  }

  WriteResult result(long number) {
    return caller.results().stream()
        .filter(result -> result.getNumber() == number)
        .findFirst()
        .orElseThrow();
  }

  static ClusterImage image(Quota quota) {
    ClusterMap.Builder map =
        ClusterMap.newBuilder()
            .setRevision(1)
            .setCluster(TestCluster.cluster().toBuilder().setShardCount(SHARDS))
            .addNamespaces(
                NamespaceEntry.newBuilder()
                    .setQuota(quota)
                    .setRules(
                        NamespaceRules.newBuilder()
                            .setNamespaceId(1)
                            .setVersion(1)
                            .setName("n")
                            .setConflictRule(ConflictRule.LOG_ORDER)));
    for (int shard = 0; shard < SHARDS; shard++) {
      map.addShards(ShardAssignment.newBuilder().setShard(shard).setIncarnation(1));
    }
    return ClusterImage.of(map.build());
  }

  /** A log that completes an append only when the test requests it. */
  static final class SlowLog implements Wal {
    final List<LogRecord> records = new ArrayList<>();
    final List<CompletableFuture<Long>> answers = new ArrayList<>();
    final LogClock clock = new LogClock(System::currentTimeMillis, System::nanoTime);
    final Map<Integer, ErrorCode> failures = new HashMap<>();

    /** The number of records that the log had when it answered for each. */
    final Map<Integer, Integer> answeredAt = new HashMap<>();

    Runnable onAppend = () -> {};

    SlowLog() {
      clock.answered(System.currentTimeMillis());
      clock.knewAllShards(0);
    }

    @Override
    public CompletableFuture<Long> append(int shard, LogRecord record) {
      CompletableFuture<Long> answer = new CompletableFuture<>();
      records.add(record);
      answers.add(answer);
      onAppend.run();
      return answer;
    }

    void answer(int index) {
      answeredAt.putIfAbsent(index, records.size());
      answers.get(index).complete((long) index);
    }

    void fail(int index, ErrorCode code) {
      if (answeredAt.putIfAbsent(index, records.size()) == null) {
        failures.put(index, code);
      }
      answers.get(index).completeExceptionally(new ByssusException(code, "as the test wants it"));
    }

    @Override
    public LogClock clock() {
      return clock;
    }

    @Override
    public void readTimes() {
      clock.knewAllShards(0);
    }

    @Override
    public CompletableFuture<Void> firstLook() {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void close() {}
  }
}
