package io.byssus.wal;

import io.byssus.model.StampTimes;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * What a process that appends to the log knows of time. No clock is trusted alone: not the
 * machine's, and not a broker's.
 *
 * <p><b>The time of records</b> ({@link #millis}) is the middle of three clocks: the machine's, the
 * log's as its last answer showed it, and the time that held so far, carried on by the monotonic
 * clock. It moves the shard clocks, which never go back, so a step forward is taken only once the
 * log has shown it for two seconds, and the first answer of the log is a step. By then everybody
 * who acknowledges writes knows of it: see {@link #knowsAllShards}.
 *
 * <p><b>The time of stamps</b> ({@link #stampMillis}) is never behind a shard clock, wherever those
 * came from: a shard drops a write whose accept-until its clock has passed.
 *
 * <p>Thread-safe. Times are kept as their distance from the monotonic clock.
 */
public final class LogClock {
  /** A difference that is corrected without a pause; a shard takes a minute for none. */
  private static final long KEPT_MILLIS = TimeUnit.SECONDS.toMillis(10);

  /** Longer than it takes until dispatchers have heard from replicas what the log holds. */
  public static final long SETTLING_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** After so long without it a step that was seen is a new one. */
  private static final long STEP_FORGOTTEN_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final LongSupplier machineMillis;
  private final LongSupplier nanoTime;
  private final AtomicLong highestMillis = new AtomicLong();
  private final AtomicLong shardMillis = new AtomicLong();
  // Written in this order by the log's thread, and read in the other: never newer than it says.
  private volatile long answer;
  private volatile long answeredNanos;
  private volatile boolean answered;
  private volatile Agreement agreement;
  // Written in this order.
  private volatile long knownNanos;
  private volatile boolean known;

  /**
   * The time that holds.
   *
   * @param time the time of records
   * @param machine the machine's clock, as it was when it was last seen to be set
   * @param machineSetNanos when that was; an older answer of the log is no evidence any more, as
   *     the machine may have slept
   * @param step the last that was seen and not taken
   * @param taken whether it may be given to records yet; not before the first step is
   */
  private record Agreement(
      long time, long machine, long machineSetNanos, Optional<Step> step, boolean taken) {}

  /** Two of the clocks are ahead together, by no more than to a time, since a moment. */
  private record Step(long time, long sinceNanos) {}

  /**
   * A clock that knows nothing of the log yet.
   *
   * @param machineMillis the machine's clock, milliseconds since 1970 UTC
   * @param nanoTime the monotonic clock
   */
  public LogClock(LongSupplier machineMillis, LongSupplier nanoTime) {
    this.machineMillis = machineMillis;
    this.nanoTime = nanoTime;
  }

  /** The log has just taken a record, and gave it this time. */
  public void answered(long appendMillis) {
    long now = nanoTime.getAsLong();
    answer = appendMillis - millis(now);
    answeredNanos = now;
    answered = true;
    holds(appendMillis);
    if (agreement == null) {
      settled();
    }
  }

  /** The log holds a record with this time. */
  public void holds(long appendMillis) {
    if (appendMillis > highestMillis.get()) {
      highestMillis.accumulateAndGet(appendMillis, Math::max);
    }
  }

  /**
   * The highest times of all shards were given to {@link #holds} or {@link #heard}.
   *
   * @param agoNanos how old the oldest of them is
   */
  public void knewAllShards(long agoNanos) {
    long asOf = nanoTime.getAsLong() - agoNanos;
    if (!known || asOf - knownNanos > 0) {
      knownNanos = asOf;
      known = true;
    }
  }

  /**
   * Whether no shard clock can have stepped forward unnoticed: a step is taken by nobody before it
   * has stood in the log for the time that this knowledge may be old.
   */
  public boolean knowsAllShards() {
    return known && nanoTime.getAsLong() - knownNanos <= SETTLING_NANOS;
  }

  /**
   * Replicas have applied records of the log.
   *
   * @param shardClockMillis the highest clock of a shard; 0 where it is not known
   * @param appendMillis the highest time of a record; 0 where it is not known
   */
  public void heard(long shardClockMillis, long appendMillis) {
    shardMillis.accumulateAndGet(shardClockMillis, Math::max);
    holds(appendMillis);
  }

  /**
   * Whether the time of records is beyond doubt. Where it is not, a write of a record that ends has
   * to wait; it will be within seconds, once the log has said its time: see {@link #needsAnswer}.
   */
  public boolean settled() {
    long now = nanoTime.getAsLong();
    long machineNow = machineMillis.getAsLong() - millis(now);
    Agreement held = agreement;
    return held != null && isKept(held, machineNow) || settle(now, machineNow);
  }

  /** Whether the log has to be asked for its time, by appending what moves no shard clock. */
  public boolean needsAnswer() {
    Agreement held = agreement;
    return !answered || held != null && answeredNanos - held.machineSetNanos <= 0;
  }

  private boolean isKept(Agreement held, long machineNow) {
    return held.taken
        && !needsAnswer()
        && Math.abs(machineNow - held.machine) <= KEPT_MILLIS
        && Math.abs(middle(machineNow, answer, held.time) - held.time) <= KEPT_MILLIS;
  }

  private synchronized boolean settle(long now, long machineNow) {
    if (!answered) {
      return false;
    }
    if (agreement == null) {
      Step first = new Step(answer, now);
      agreement = new Agreement(answer, machineNow, answeredNanos - 1, Optional.of(first), false);
      return false;
    }
    Agreement held = agreement;
    boolean set = Math.abs(machineNow - held.machine) > StampTimes.TOLERATED_MILLIS;
    long setNanos = set ? now : held.machineSetNanos;
    if (answeredNanos - setNanos <= 0) {
      agreement = new Agreement(held.time, machineNow, setNanos, held.step, held.taken);
      return false;
    }
    long middle = middle(machineNow, answer, held.time);
    boolean steps = !held.taken || middle - held.time > StampTimes.TOLERATED_MILLIS;
    Optional<Step> known =
        held.step.filter(
            step ->
                middle - step.time <= StampTimes.TOLERATED_MILLIS
                    && (!held.taken || now - step.sinceNanos <= STEP_FORGOTTEN_NANOS));
    if (steps && known.filter(step -> now - step.sinceNanos >= SETTLING_NANOS).isEmpty()) {
      Step seen = known.orElse(new Step(middle, now));
      agreement = new Agreement(held.time, machineNow, setNanos, Optional.of(seen), held.taken);
      return false;
    }
    agreement = new Agreement(middle, machineNow, setNanos, steps ? Optional.empty() : known, true);
    return true;
  }

  private static long middle(long a, long b, long c) {
    return Math.max(Math.min(a, b), Math.min(Math.max(a, b), c));
  }

  /**
   * The time to give a record, as {@link #settled} left it, milliseconds since 1970 UTC; 0, which
   * moves no shard clock, before it was settled for the first time.
   */
  public long millis() {
    Agreement held = agreement;
    return held == null || !held.taken ? 0 : held.time + millis(nanoTime.getAsLong());
  }

  /** The time from which accept-until is counted, milliseconds since 1970 UTC. */
  public long stampMillis() {
    long time = heldMillis();
    long ahead = Math.min(highestMillis.get(), time + StampTimes.MOST_PULLED_MILLIS);
    return Math.max(Math.max(time, shardMillis.get()), ahead);
  }

  /**
   * The time to which shard clocks have come, as far as is known, milliseconds since 1970 UTC. What
   * a stamp has to be ahead of: how far a broker's clock pulls {@link #stampMillis} differs from
   * one process to the next, and a write that one of them has stamped must pass at all others.
   */
  public long shardsMillis() {
    return Math.max(heldMillis(), shardMillis.get());
  }

  private long heldMillis() {
    Agreement held = agreement;
    return held == null ? machineMillis.getAsLong() : held.time + millis(nanoTime.getAsLong());
  }

  /**
   * Whether no shard clock can have come to a moment; false where {@link #knowsAllShards} is.
   *
   * @param marginMillis how far a shard clock may have gone since it was last heard
   */
  public boolean surelyBefore(long moment, long marginMillis) {
    return knowsAllShards()
        && moment - Math.max(stampMillis(), highestMillis.get()) >= marginMillis;
  }

  /**
   * How far the machine's clock is ahead of the log's, as its last answer showed it, milliseconds;
   * negative where it is behind, 0 before an answer.
   */
  public long aheadOfLogMillis() {
    return answered ? machineMillis.getAsLong() - millis(nanoTime.getAsLong()) - answer : 0;
  }

  /**
   * How far the machine's clock is ahead of the highest shard clock that is known, milliseconds;
   * never positive, since the clock of a shard that nobody writes to stands.
   */
  public long aheadOfShardsMillis() {
    long shards = shardMillis.get();
    return shards == 0 ? 0 : Math.min(0, machineMillis.getAsLong() - shards);
  }

  private static long millis(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanos);
  }
}
