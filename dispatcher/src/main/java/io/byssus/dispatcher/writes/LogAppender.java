package io.byssus.dispatcher.writes;

import io.byssus.dispatcher.calls.DispatcherMetrics;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.model.Position;
import io.byssus.model.StampTimes;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.Tick;
import io.byssus.proto.log.v1.Write;
import io.byssus.proto.log.v1.WriterStamp;
import io.byssus.wal.LogClock;
import io.byssus.wal.LogHost;
import io.byssus.wal.Wal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes log records of writes and hands them to the log, in two steps: what can fail with the write
 * certainly not written fails in {@link #prepare}, and only {@link HandOver#append} cannot be taken
 * back.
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

  /** Is told what the log did with a record. */
  @FunctionalInterface
  interface Logged {
    /**
     * Called once, on the log's thread or within the hand-over; must not block.
     *
     * @param position where the record stands; 0 where the log failed
     * @param failure why it failed; null where it did not
     */
    void logged(long position, Throwable failure);
  }

  /**
   * Makes a write ready.
   *
   * @param given whether the stamp is the caller's
   * @throws ByssusException WRITE_EXPIRED, LOG_UNAVAILABLE, CLUSTER_NOT_READY
   */
  HandOver prepare(WriteLane lane, Write write, WriterStamp stamp, boolean given) {
    Wal wal = logHost.wal();
    LogClock clock = wal.clock();
    if (!clock.settled() && (clock.needsAnswer() || Lifetimes.any(write, lane.rules()))) {
      throw unsettled(wal, lane.shard());
    }
    long now = clock.millis();
    long stampMillis = clock.stampMillis();
    long aheadOfShards = stamp.getAcceptUntilMs() - clock.shardsMillis();
    long aheadOfStamps = stamp.getAcceptUntilMs() - stampMillis;
    boolean late = aheadOfShards < StampTimes.LEAST_AHEAD_MILLIS;
    if (late || aheadOfStamps > StampTimes.MOST_AHEAD_MILLIS) {
      throw new ByssusException(
          given ? ErrorCode.WRITE_EXPIRED : ErrorCode.LOG_UNAVAILABLE,
          "the write's expiry time (accept_until_ms) is "
              + (late ? aheadOfShards : aheadOfStamps)
              + " ms ahead of the log's clock; it must be "
              + StampTimes.LEAST_AHEAD_MILLIS
              + " to "
              + StampTimes.MOST_AHEAD_MILLIS
              + " ms ahead");
    }
    LogRecord.Builder record =
        LogRecord.newBuilder()
            .setFormatVersion(Formats.FIRST)
            .setNamespaceId(lane.rules().getNamespaceId())
            .setRulesVersion(lane.rules().getVersion())
            .setStamp(stamp)
            .setWriterTimeMs(now)
            .setWrite(
                stampMillis - now > StampTimes.TOLERATED_MILLIS
                    ? Lifetimes.fromNow(write, now)
                    : write);
    if (lane.announcing()) {
      record.setNamespaceRules(lane.rules()).setFormatVersion(Formats.neededBy(lane.rules()));
    }
    if (stamp.getWriteHash() != 0) {
      record.setFormatVersion(Math.max(record.getFormatVersion(), Formats.CLIENT_HEADERS));
    }
    if (TagConditions.any(write)) {
      record.setFormatVersion(Math.max(record.getFormatVersion(), Formats.TAG_CONDITIONS));
    }
    return new HandOver(wal, lane, record.build());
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
              + " retry in 2 s, when it will accept records with a TTL");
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

  /** A record that is ready to be handed over, once. */
  final class HandOver {
    private final Wal wal;
    private final WriteLane lane;
    private LogRecord record;

    private HandOver(Wal wal, WriteLane lane, LogRecord record) {
      this.wal = wal;
      this.lane = lane;
      this.record = record;
    }

    /** Hands it over. May block for about a second. */
    void append(Logged then) {
      lane.meters().handedOver();
      boolean announced = record.hasNamespaceRules();
      if (announced) {
        metrics.rulesAnnounced();
      }
      LogRecord handedOver = record;
      // Thousands are under way at once, and the log has its bytes.
      record = null;
      LogAppender.append(wal, lane.shard(), handedOver)
          .whenComplete(
              (offset, failure) -> {
                lane.meters().answered();
                if (failure != null) {
                  then.logged(Position.NONE, withPlace(WriteAnswers.error(failure), wal));
                  return;
                }
                if (announced) {
                  announcer.acknowledged(lane.shard(), lane.incarnation(), lane.rules());
                }
                then.logged(Position.pack(lane.incarnation(), offset), null);
              });
    }
  }

  /** Where the log is, for messages. */
  String place() {
    return logHost.wal().place();
  }
}
