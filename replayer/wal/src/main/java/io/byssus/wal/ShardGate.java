package io.byssus.wal;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * The door through which one shard's records go into the producer.
 *
 * <p>It is shut until the log has been seen to be ours; it shuts while the oldest record handed
 * over is unanswered for two seconds, so that callers hear "certainly not written" at once instead
 * of "perhaps" much later, and so that a partition without a leader cannot fill the buffer that all
 * shards share; and it is shut while the log is another one or may not be written. A probe opens it
 * again. So does the late acknowledgement, if its offset shows that the log still holds the earlier
 * records: after a broker is lost, a probe can wait seconds for that broker. A probe still follows.
 *
 * <p>It shuts for good once the log has lost what it had acknowledged: that needs an operator. Two
 * things prove it: an acknowledgement with an offset that the log was known to hold before, and a
 * leader that lacks what an earlier one was seen to hold, by their epochs. An end that is merely
 * too low proves nothing: it may come from a leader that was deposed and does not know. Then the
 * other brokers are asked on, while writes go to whoever leads; only where for ten seconds nothing
 * better was heard does it shut, until something is.
 */
final class ShardGate {
  static final int MAX_RECORDS_IN_FLIGHT = 16_384;
  static final long PATIENCE_NANOS = 2_000_000_000L;
  static final long DOUBT_NANOS = 10_000_000_000L;

  private static final String STALLED =
      "an earlier record has been waiting more than 2 s for Kafka's acknowledgement";

  private final int shard;
  private final long maxBytesInFlight;
  private final ArrayDeque<HandOver> inFlight = new ArrayDeque<>();
  private int recordsInFlight;
  private long bytesInFlight;

  /** A moving average of {@link #bytesInFlight}, so that a burst starts as the last one ended. */
  private long recentBytes;

  private String shutBecause =
      "this process has not yet verified that the log topic belongs to this cluster";
  private boolean stalled;

  /** Whether it has stalled since the last probe, even if it has opened again. */
  private boolean probeOwed;

  private String refusedBecause;
  private String lostBecause;
  private long known = -1;

  /** The highest end that a leader was seen to have, and its epoch. */
  private long seenEnd;

  private int seenEpoch = -1;
  private boolean doubted;
  private long doubtedSinceNanos;

  /** A shut gate. */
  ShardGate(int shard, long maxBytesInFlight) {
    this.shard = shard;
    this.maxBytesInFlight = maxBytesInFlight;
  }

  /** One record on its way. */
  static final class HandOver {
    /** The expected size of its batch. */
    final long batchBytes;

    private final long sinceNanos;
    private final int bytes;
    private final long knownBefore;
    private boolean answered;

    HandOver(long sinceNanos, int bytes, long batchBytes, long knownBefore) {
      this.batchBytes = batchBytes;
      this.sinceNanos = sinceNanos;
      this.bytes = bytes;
      this.knownBefore = knownBefore;
    }
  }

  /**
   * Lets a record in.
   *
   * @throws ByssusException LOG_UNAVAILABLE or LOG_REFUSED where the door is shut
   */
  synchronized HandOver enter(int bytes, long nowNanos) {
    shutIfUnanswered(nowNanos);
    String refusal = lostBecause != null ? lostBecause : refusedBecause;
    if (refusal != null) {
      throw new ByssusException(
          ErrorCode.LOG_REFUSED, "refusing to write to the log of shard " + shard + ": " + refusal);
    }
    if (stalled || shutBecause != null) {
      throw unavailable(stalled ? STALLED : shutBecause);
    }
    if (recordsInFlight >= MAX_RECORDS_IN_FLIGHT || bytesInFlight + bytes > maxBytesInFlight) {
      throw unavailable(
          recordsInFlight
              + " records ("
              + bytesInFlight
              + " bytes) are in flight, which is the limit");
    }
    recentBytes = (3 * recentBytes + bytesInFlight) / 4;
    HandOver handOver = new HandOver(nowNanos, bytes, recentBytes + bytes, known);
    inFlight.addLast(handOver);
    recordsInFlight++;
    bytesInFlight += bytes;
    return handOver;
  }

  /** The record came out again without an offset: it failed, or never left. */
  synchronized void failed(HandOver handOver) {
    leave(handOver);
  }

  /**
   * The log acknowledged a record at an offset.
   *
   * @return whether to believe it; not where the log was known to hold that offset before the
   *     record was handed over: then it has lost what it held
   */
  synchronized boolean acknowledged(HandOver handOver, long offset) {
    leave(handOver);
    if (offset <= handOver.knownBefore) {
      lostBecause =
          "Kafka has lost records: it assigned offset "
              + offset
              + " to a new record although the log already held offset "
              + handOver.knownBefore;
      return false;
    }
    known = Math.max(known, offset);
    stalled &= handOver.knownBefore < 0;
    return true;
  }

  /** The highest offset that the log was known to hold; −1 for none. Asked before a look. */
  synchronized long known() {
    return known;
  }

  /**
   * The log was seen to be ours, and to end at an offset for this shard.
   *
   * @param epoch of the leader that said so; −1 where it is not known
   * @param knownBefore {@link #known} from before the look: what was acknowledged meanwhile need
   *     not be seen
   */
  synchronized void seenOurs(long endOffset, int epoch, long knownBefore, long nowNanos) {
    if (endOffset <= knownBefore) {
      seenShort(endOffset, epoch, knownBefore, nowNanos);
      return;
    }
    doubted = false;
    known = Math.max(known, endOffset - 1);
    seenEnd = Math.max(seenEnd, endOffset);
    seenEpoch = Math.max(seenEpoch, epoch);
    refusedBecause = null;
    shutBecause = null;
    stalled = false;
    probeOwed = false;
    shutIfUnanswered(nowNanos);
  }

  private void seenShort(long endOffset, int epoch, long knownBefore, long nowNanos) {
    String found = "the log ends at offset " + endOffset + " but previously held offset ";
    if (endOffset < seenEnd && epoch > seenEpoch) {
      lostBecause =
          found + (seenEnd - 1) + " under an earlier partition leader, so Kafka has lost records";
      return;
    }
    doubtedSinceNanos = doubted ? doubtedSinceNanos : nowNanos;
    doubted = true;
    if (nowNanos - doubtedSinceNanos >= DOUBT_NANOS) {
      shutBecause = found + knownBefore;
    }
  }

  /** The log was seen not to be ours. */
  synchronized void seenNotOurs(String why) {
    refusedBecause = why;
  }

  /** The log was seen to be ours, and not to take writes of this process. */
  synchronized void seenForbidden(String why) {
    shutBecause = why;
  }

  /** Whether records are refused, or have been since the last probe. */
  synchronized boolean shut(long nowNanos) {
    return shutReason(nowNanos).isPresent();
  }

  /** The reason for {@link #shut}; empty if there is none. */
  synchronized Optional<String> shutReason(long nowNanos) {
    shutIfUnanswered(nowNanos);
    String refusal = lostBecause != null ? lostBecause : refusedBecause;
    return Optional.ofNullable(refusal != null ? refusal : probeOwed ? STALLED : shutBecause);
  }

  /** Whether the last look found less than was known before: others are to be asked. */
  synchronized boolean doubted() {
    return doubted;
  }

  private void shutIfUnanswered(long nowNanos) {
    HandOver oldest = inFlight.peekFirst();
    if (oldest != null && nowNanos - oldest.sinceNanos > PATIENCE_NANOS) {
      stalled = true;
      probeOwed = true;
    }
  }

  private void leave(HandOver handOver) {
    if (handOver.answered) {
      return;
    }
    handOver.answered = true;
    recordsInFlight--;
    bytesInFlight -= handOver.bytes;
    while (!inFlight.isEmpty() && inFlight.peekFirst().answered) {
      inFlight.removeFirst();
    }
  }

  private ByssusException unavailable(String why) {
    return new ByssusException(
        ErrorCode.LOG_UNAVAILABLE,
        "the log of shard " + shard + " is not accepting writes: " + why);
  }
}
