package io.byssus.dispatcher.writes;

import io.byssus.dispatcher.calls.DispatcherMetrics;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.model.Position;
import io.byssus.model.StampTimes;
import io.byssus.model.WriteBlocks;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.Tick;
import io.byssus.proto.log.v1.Write;
import io.byssus.proto.log.v1.WriterStamp;
import io.byssus.wal.LogClock;
import io.byssus.wal.LogHost;
import io.byssus.wal.Wal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes log records of writes and hands them to the log. Every check that leaves a write certainly
 * not written precedes {@link OpenWrite#handOver}, and fails that write alone.
 */
final class LogAppender {
  private static final Logger log = LoggerFactory.getLogger(LogAppender.class);

  private final LogHost logHost;
  private final RulesAnnouncer announcer;
  private final DispatcherMetrics metrics;
  private final AtomicBoolean asking = new AtomicBoolean();

  LogAppender(LogHost logHost, RulesAnnouncer announcer, DispatcherMetrics metrics) {
    this.logHost = logHost;
    this.announcer = announcer;
    this.metrics = metrics;
  }

  /**
   * A write that is ready for the log.
   *
   * @param given whether the stamp is the caller's
   */
  record Ready(OpenWrite owner, WriteLane lane, Write write, WriterStamp stamp, boolean given) {}

  /**
   * Hands the writes of one shard over in order, in as few records as possible. Each record may
   * block for about a second.
   */
  void append(List<Ready> writes) {
    NextRecord record = null;
    for (Ready ready : writes) {
      if (record != null && !record.reserve(ready)) {
        record.append();
        record = null;
      }
      try {
        if (record == null) {
          record = new NextRecord(logHost.wal(), ready);
        }
        record.add(ready);
      } catch (RuntimeException e) {
        ready.owner().fail(e);
      }
    }
    if (record != null) {
      record.append();
    }
  }

  /**
   * Whether this dispatcher may stamp a write of its own: the accept-until of its writer never
   * falls again, so that a stamp of a wrong time would stay.
   */
  boolean knowsTime() {
    LogClock clock = logHost.wal().clock();
    return clock.settled() || !clock.needsAnswer();
  }

  /** Why a write has to wait for the log's time, and asks for it. May block for about a second. */
  ByssusException waitsForTime(int shard) {
    return unsettled(logHost.wal(), shard);
  }

  /** Why a write has to wait, or, where the log cannot be asked for its time, why it cannot. */
  private ByssusException unsettled(Wal wal, int shard) {
    if (!wal.clock().needsAnswer()) {
      return new ByssusException(
          ErrorCode.LOG_UNAVAILABLE,
          "this dispatcher has just started, or the cluster's clocks were set forward;"
              + " retry in 2 s, when it will accept writes that depend on the time");
    }
    Throwable refusal = askForTime(shard).handle((offset, failure) -> failure).getNow(null);
    if (refusal != null && WriteAnswers.error(refusal).code() != ErrorCode.INDETERMINATE) {
      return withPlace(WriteAnswers.error(refusal), wal);
    }
    return withPlace(
        new ByssusException(
            ErrorCode.LOG_UNAVAILABLE,
            "this dispatcher has not yet read the current time from Kafka, because it has just"
                + " started or its clock was changed"),
        wal);
  }

  /**
   * Has the log say its time, where it is needed: by a record that moves no shard clock. One at a
   * time. May block for about a second.
   */
  CompletableFuture<Long> askForTime(int shard) {
    Wal wal = logHost.wal();
    if (!wal.clock().needsAnswer() || !asking.compareAndSet(false, true)) {
      return CompletableFuture.completedFuture(null);
    }
    LogRecord question =
        LogRecord.newBuilder()
            .setFormatVersion(Formats.FIRST)
            .setTick(Tick.getDefaultInstance())
            .build();
    return append(wal, shard, question).whenComplete((offset, failure) -> asking.set(false));
  }

  private static CompletableFuture<Long> append(Wal wal, int shard, LogRecord record) {
    try {
      return wal.append(shard, record);
    } catch (RuntimeException e) {
      log.error("Unexpected log failure: shard={}", shard, e);
      return CompletableFuture.failedFuture(
          new ByssusException(ErrorCode.INDETERMINATE, "appending to the log failed: " + e, e));
    }
  }

  /** Who reads it need not know that the log is in Kafka, and must find out which. */
  private static ByssusException withPlace(ByssusException error, Wal wal) {
    return new ByssusException(
        error.code(),
        error.getMessage() + " (" + wal.place() + ")",
        error.problems(),
        error.metadata(),
        error);
  }

  /** A log record that is being filled. Its writes are checked against one reading of the clock. */
  private final class NextRecord {
    private final Wal wal;
    private final WriteLane lane;
    private final boolean settled;
    private final long now;
    private final long stampMillis;
    private final long shardsMillis;
    private final WriteBlocks.Builder writes = new WriteBlocks.Builder();
    private final List<OpenWrite> owners = new ArrayList<>();

    /** Starts a record that has room for a write. */
    NextRecord(Wal wal, Ready first) {
      LogClock clock = wal.clock();
      this.wal = wal;
      this.lane = first.lane();
      this.settled = clock.settled();
      this.now = clock.millis();
      this.stampMillis = clock.stampMillis();
      this.shardsMillis = clock.shardsMillis();
      writes.reserve(first.write(), first.stamp());
    }

    boolean reserve(Ready next) {
      return !owners.isEmpty()
          && lane.equals(next.lane())
          && writes.reserve(next.write(), next.stamp());
    }

    /**
     * Adds a write, unless it has ended.
     *
     * @throws ByssusException WRITE_EXPIRED, LOG_UNAVAILABLE
     */
    void add(Ready ready) {
      Write write = ready.write();
      if (!settled && (wal.clock().needsAnswer() || Lifetimes.any(write, lane.rules()))) {
        throw unsettled(wal, lane.shard());
      }
      checkAcceptUntil(ready);
      if (stampMillis - now > StampTimes.TOLERATED_MILLIS) {
        write = Lifetimes.fromNow(write, now);
      }
      if (!ready.owner().handOver()) {
        return;
      }
      owners.add(ready.owner());
      writes.add(write, ready.stamp());
    }

    private void checkAcceptUntil(Ready ready) {
      long aheadOfShards = ready.stamp().getAcceptUntilMs() - shardsMillis;
      long aheadOfStamps = ready.stamp().getAcceptUntilMs() - stampMillis;
      boolean late = aheadOfShards < StampTimes.LEAST_AHEAD_MILLIS;
      if (late || aheadOfStamps > StampTimes.MOST_AHEAD_MILLIS) {
        throw new ByssusException(
            ready.given() ? ErrorCode.WRITE_EXPIRED : ErrorCode.LOG_UNAVAILABLE,
            "the write's expiry time (accept_until_ms) is "
                + (late ? aheadOfShards : aheadOfStamps)
                + " ms ahead of the log's clock; it must be "
                + StampTimes.LEAST_AHEAD_MILLIS
                + " to "
                + StampTimes.MOST_AHEAD_MILLIS
                + " ms ahead");
      }
    }

    void append() {
      if (owners.isEmpty()) {
        return;
      }
      LogRecord.Builder record =
          LogRecord.newBuilder()
              .setFormatVersion(Formats.OLDEST_RUNNING)
              .setNamespaceId(lane.rules().getNamespaceId())
              .setRulesVersion(lane.rules().getVersion())
              .setWriterTimeMs(now);
      if (lane.announcing()) {
        record
            .setNamespaceRules(lane.rules())
            .setFormatVersion(Math.max(Formats.OLDEST_RUNNING, Formats.neededBy(lane.rules())));
        metrics.rulesAnnounced();
      }
      handOver(wal, lane, writes.setBody(record).build(), owners);
    }
  }

  /** The callback retains no keys or values: the log has its own copy of them. */
  private void handOver(Wal wal, WriteLane lane, LogRecord record, List<OpenWrite> owners) {
    lane.meters().handedOver(owners.size());
    append(wal, lane.shard(), record)
        .whenComplete(
            (offset, failure) -> {
              lane.meters().answered(owners.size());
              if (failure != null) {
                ByssusException error = withPlace(WriteAnswers.error(failure), wal);
                owners.forEach(owner -> owner.notLogged(error));
                return;
              }
              if (lane.announcing()) {
                announcer.acknowledged(lane.shard(), lane.incarnation(), lane.rules());
              }
              long position = Position.pack(lane.incarnation(), offset);
              owners.forEach(owner -> owner.logged(position));
            });
  }

  /** Where the log is, for messages. */
  String place() {
    return logHost.wal().place();
  }
}
