package io.byssus.server;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Position;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.storage.Shard;
import io.byssus.wal.HaltReason;
import io.byssus.wal.LogEntry;
import io.byssus.wal.ReplayTarget;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One shard's copy on this server: follows its log and lets readers in.
 *
 * <p>A halted replica returns records only if the read allows it: its data may be arbitrarily old.
 * A replica that is being built returns none before it has reached the end of the log, because it
 * would report the remaining records as absent. A reopened replica has lost its unflushed writes,
 * so until it has caught up once it returns records only to explicit EVENTUAL reads.
 */
final class Replica implements ReplayTarget {
  private static final Logger log = LoggerFactory.getLogger(Replica.class);

  /** A replica this near the log's end counts as caught up. */
  static final long CAUGHT_UP_MILLIS = 1_000;

  private final int number;
  private final LongSupplier nanoTime;
  private final Clock clock;
  private final Runnable changed;
  private final PositionWaiters waiters = new PositionWaiters(this::awaited);
  private final PositionWaiters offsetWaiters = new PositionWaiters(this::awaited);
  private final ShardReaders readers = new ShardReaders();
  private final DigestPoints digests = new DigestPoints();
  final AppliedLoads loads = new AppliedLoads(this::shardIfOpen);
  final ReplicaHalt halt = new ReplicaHalt();
  private volatile Shard shard;
  private volatile LogEndTracker logEnd;
  private volatile long epoch;
  private volatile long logTimeMillis;
  private final LongAdder answers = new LongAdder();
  private volatile Runnable onAwaited = () -> {};

  /**
   * A replica that is not open yet.
   *
   * @param nanoTime the clock that ages are measured by
   * @param clock this machine's clock, by which an age outlasts the process
   * @param changed is called after the replica has applied records or halted
   */
  Replica(int number, long epoch, LongSupplier nanoTime, Clock clock, Runnable changed) {
    this.changed = changed;
    this.number = number;
    this.nanoTime = nanoTime;
    this.clock = clock;
    this.epoch = epoch;
  }

  /** The shard is open; from here on the replica answers. */
  void opened(Shard opened) {
    long lastAtEnd = opened.lastAtEndMillis();
    long now = clock.millis();
    // If the clock was set back, the moment counts as the earliest possible one.
    long ageMillis = now >= lastAtEnd ? now - lastAtEnd : now;
    logEnd =
        new LogEndTracker(
            opened.nextOffset(),
            nanoTime.getAsLong(),
            lastAtEnd != 0,
            lastAtEnd == 0 ? 0 : TimeUnit.MILLISECONDS.toNanos(ageMillis));
    shard = opened;
    tellProgress(opened);
    opened.integrity().onDamage(cause -> halted(HaltReason.FILE_DAMAGED, cause));
  }

  /** The clock that the replica's ages are measured by. */
  LongSupplier nanoTime() {
    return nanoTime;
  }

  void epoch(long assigned) {
    epoch = assigned;
  }

  @Override
  public int shard() {
    return number;
  }

  @Override
  public long nextOffset() {
    return shard.nextOffset();
  }

  @Override
  public int lastLeaderEpoch() {
    return shard.leaderEpoch();
  }

  @Override
  public void apply(List<LogEntry> entries) {
    long newest = entries.stream().mapToLong(LogEntry::appendTimeMillis).max().orElse(0);
    logTimeMillis = Math.max(logTimeMillis, newest);
    try {
      digests.apply(shard, entries);
    } finally {
      logEnd.applied(shard.nextOffset());
      noteAtEnd();
      tellProgress(shard);
      changed.run();
    }
  }

  @Override
  public boolean isAwaited() {
    return waiters.any() || offsetWaiters.any();
  }

  @Override
  public void onAwaited(Runnable action) {
    onAwaited = action;
  }

  private void awaited() {
    onAwaited.run();
  }

  private void tellProgress(Shard now) {
    waiters.reached(now.appliedPosition());
    offsetWaiters.reached(now.nextOffset());
  }

  @Override
  public void logEnd(long endOffset, long askedNanos) {
    logEnd.logEnd(endOffset, askedNanos);
    noteAtEnd();
  }

  private void noteAtEnd() {
    if (logEnd.seenAtEnd()) {
      shard.atEnd(clock.millis() - logEnd.ageMillis(nanoTime.getAsLong()));
    }
  }

  @Override
  public void logRefused(String why) {
    halt.logRefused(why);
    changed.run();
  }

  @Override
  public void logAccepted() {
    halt.logAccepted();
  }

  @Override
  public void halted(HaltReason reason, String message) {
    if (reason == HaltReason.LOAD_NOT_BUILT) {
      log.info("A replica waits at the end of a load: shard={} reason=\"{}\"", number, message);
    } else if (halt.set(reason, message)) {
      changed.run();
      log.error("replica halted: shard={} reason={} message=\"{}\"", number, reason, message);
      endWaiting(halt.error(number));
    }
  }

  private void endWaiting(ByssusException why) {
    waiters.end(why);
    offsetWaiters.end(why);
  }

  /** Why the replica stands still, where it does. */
  Optional<String> haltReason() {
    return halt.reason();
  }

  /** The shard, to read from. Throws a {@link ByssusException} if it is not open. */
  Shard open() {
    Shard open = shard;
    if (open == null) {
      throw halt.isFinal()
          ? halt.error(number)
          : new ByssusException(
              ErrorCode.SHARD_NOT_HERE, "the replica of shard " + number + " is being opened");
    }
    return open;
  }

  /** Whether the replica is open, undamaged and was at the log's end; else it answers no reads. */
  boolean isWhole() {
    return shard != null && logEnd.isWhole() && !halt.isDamage();
  }

  /** Whether the replica has been at the log's end since it was opened. */
  boolean hasCaughtUp() {
    return isWhole() && logEnd.seenAtEnd();
  }

  /** Whether the open replica has reached the log's end, even if it was damaged afterwards. */
  boolean seenAtEnd() {
    return logEnd.seenAtEnd();
  }

  /** The shard, where it is open. */
  Optional<Shard> shardIfOpen() {
    return Optional.ofNullable(shard);
  }

  /**
   * Completes when the record at an offset of the log that the replica follows is applied, on the
   * applying thread.
   *
   * <p>A position would not do: a record's incarnation is not known before it is applied.
   */
  CompletableFuture<Void> awaitOffset(long offset) {
    return offsetWaiters.await(offset + 1);
  }

  /**
   * That the log is still in the incarnation of a position.
   *
   * @throws ByssusException SESSION_LOST where the position is of an older incarnation
   */
  void checkIncarnation(long position) {
    int now = open().incarnation();
    int wanted = Position.incarnation(position);
    if (position != Position.NONE && wanted < now) {
      throw new ByssusException(
          ErrorCode.SESSION_LOST,
          "a position in incarnation "
              + wanted
              + " of shard "
              + number
              + " is no longer valid: the log was replaced by incarnation "
              + now);
    }
  }

  /**
   * Waits until a position is applied, or one of a newer incarnation: see {@link
   * #checkIncarnation}.
   *
   * @throws ByssusException SESSION_LOST where the position is of an older incarnation; OVERLOADED
   */
  Waiting<Void> await(long position) {
    checkIncarnation(position);
    CompletableFuture<Void> applied = waiters.await(position);
    return new Waiting<>(
        applied,
        () -> waiters.forget(position, applied),
        () ->
            new ByssusException(
                ErrorCode.REPLICA_BEHIND,
                "the replica of shard "
                    + number
                    + " has not reached position "
                    + Position.of(position)));
  }

  /** Whether a position is applied, so that {@link #await} would not wait. */
  boolean hasApplied(long position) {
    return waiters.hasReached(position);
  }

  /**
   * The moment, of the replica's clock, up to which it is known to hold everything that was
   * acknowledged.
   */
  long atEndNanos() {
    return logEnd.atEndNanos();
  }

  /**
   * What an answer is worth that was read just before.
   *
   * @param seenPosition what was applied before it was read
   * @param freshNanos up to when, by the replica's clock, it lacked no write as the reading began
   */
  ReadContext.Builder context(long seenPosition, long freshNanos) {
    answers.increment();
    return ReadContext.newBuilder()
        .setShard(number)
        .setPosition(open().ceilingPosition())
        .setSeenPosition(seenPosition)
        .setAgeMs(Math.max(0, nanoTime.getAsLong() - freshNanos) / 1_000_000);
  }

  ReplicaState state() {
    if (haltReason().isPresent()) {
      return ReplicaState.HALTED;
    }
    if (shard == null) {
      return ReplicaState.OPENING;
    }
    return logEnd.seenAtEnd() && logEnd.ageMillis(nanoTime.getAsLong()) <= CAUGHT_UP_MILLIS
        ? ReplicaState.CAUGHT_UP
        : ReplicaState.CATCHING_UP;
  }

  /** What others are told of the replica. */
  ReplicaReport report() {
    shardIfOpen().ifPresent(open -> open.integrity().checkBackgroundWork());
    ReplicaReport.Builder report =
        ReplicaReport.newBuilder()
            .setShard(number)
            .setEpoch(epoch)
            .setState(state())
            .setHaltReason(haltReason().orElse(""));
    Shard open = shard;
    if (open != null) {
      report
          .setAppliedPosition(open.appliedPosition())
          .setLeaderEpoch(open.leaderEpoch())
          .setClockMs(open.clockMillis())
          .setLagRecords(logEnd.lagRecords())
          .setAgeMs(logEnd.ageMillis(nanoTime.getAsLong()))
          .setBehindMs(logEnd.behindMillis(nanoTime.getAsLong()))
          .setAnswers(answers.sum())
          .setExtraWrites(open.counts().extraWrites())
          .setRecordsEstimate(open.space().recordsEstimate())
          .setUnflushedBytes(open.space().unflushedBytes())
          .setDiskBytes(open.space().diskBytes());
    }
    // Readers use a halted replica as a last resort, unless it is being built.
    return report.setBuilding((open != null || halt.isFinal()) && !isWhole()).build();
  }

  /** The highest append time of the records applied since the replica was opened; 0: none. */
  long logTimeMillis() {
    return logTimeMillis;
  }

  /** The log's end as far as the replica knows; 0 while it is being opened. */
  long endOffset() {
    LogEndTracker tracker = logEnd;
    return tracker == null ? 0 : tracker.endOffset();
  }

  /** For how long the replica has not known itself at the log's end; 0 while it is being opened. */
  long ageMillis() {
    LogEndTracker tracker = logEnd;
    return tracker == null ? 0 : tracker.ageMillis(nanoTime.getAsLong());
  }

  /** How many records the replica lacks, as far as it knows; 0 while it is being opened. */
  long lagRecords() {
    LogEndTracker tracker = logEnd;
    return tracker == null ? 0 : tracker.lagRecords();
  }

  DigestPoints digests() {
    return digests;
  }

  /** Who holds on to the shard. */
  ShardReaders readers() {
    return readers;
  }

  /** Ends the replica: nothing is applied any more. Its data stays. */
  void close() {
    readers.endAll();
    endWaiting(
        new ByssusException(
            ErrorCode.SHARD_NOT_HERE, "this server no longer holds shard " + number));
    Shard open = shard;
    if (open != null) {
      open.close();
    }
  }
}
