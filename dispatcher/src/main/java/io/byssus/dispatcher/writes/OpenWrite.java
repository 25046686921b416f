package io.byssus.dispatcher.writes;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.writes.RecordOrder;
import io.byssus.clustermap.writes.ShardWriter;
import io.byssus.clustermap.writes.Stamp;
import io.byssus.model.ByssusException;
import io.byssus.model.CallHeaders;
import io.byssus.model.ErrorCode;
import io.byssus.model.Limits;
import io.byssus.model.Position;
import io.byssus.model.Stamps;
import io.byssus.proto.internal.v1.WriteOutcome;
import io.byssus.proto.kv.v1.WriteResponse;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.proto.log.v1.Write;
import io.byssus.proto.log.v1.WriterStamp;
import io.byssus.runtime.FaultPoint;
import io.byssus.runtime.InternalFaults;
import io.byssus.runtime.RequestId;
import io.byssus.runtime.quotas.QuotaGate;
import java.util.List;

/**
 * One write, from its arrival by any RPC to its one result.
 *
 * <p><b>The hand-over</b> to the log decides which error a write gets. Before it, the write can be
 * given up and is certainly not written. After it, a missing result is INDETERMINATE. The hand-over
 * and the end take the same lock, so a deadline or a cancellation falls on one side of it.
 *
 * <p><b>A write without a stamp</b> is stamped by the dispatcher. Its sequence stays open until the
 * log has answered, even if the caller has gone: otherwise the floor of a later write could void a
 * record that is still on its way. It also stays open while the outcome is requested, because a
 * shard forgets the outcomes of closed sequences. On a stream, such a write first waits in the
 * {@link RecordOrder}; see {@link ShardWriter}.
 */
final class OpenWrite implements ShardWriter.Opening {
  /** The longest queue at one shard's window; a longer one would only wait for its deadlines. */
  static final int MAX_WAITING = 4_096;

  private final OpenEntry entry;
  private final int index;
  private final long number;
  private final int bytes;
  private final String requestId;
  private final boolean batch;
  private final int stampedShards;
  private final boolean wantsOutcome;
  private volatile boolean mayCollide;
  private volatile WriteLane lane;

  // Guarded by this.
  private Write write;
  private WriterStamp stamp;
  private RecordOrder.Turn turn;
  private ShardWriter window;
  private int admittedBytes;
  private boolean sequenceOpen;
  private boolean handedOver;
  private boolean logged;
  private boolean ended;

  private record RecordName(ByteString partitionKey, ByteString sortKey) {}

  /**
   * Adds a write to its entry.
   *
   * @param bytes its share of the memory budget
   * @param batch whether errors name fields as those of a list of operations
   * @param stamp null if the dispatcher stamps the write
   * @param stampedShards the number of shards that the caller assumed; 0 if unknown
   */
  OpenWrite(
      OpenEntry entry,
      long number,
      int bytes,
      String requestId,
      Write write,
      boolean batch,
      WriterStamp stamp,
      int stampedShards) {
    this.stampedShards = stampedShards;
    this.entry = entry;
    this.number = number;
    this.bytes = bytes;
    this.requestId = requestId;
    this.write = write;
    this.batch = batch;
    this.wantsOutcome = write.getKeepOutcome();
    this.stamp = stamp;
    this.index = entry.add(this);
  }

  private WriteParts parts() {
    return entry.owner.parts;
  }

  /** Checks the write against its namespace. Returns its quota units, or 0 if it has ended. */
  long check(NamespaceRules rules) {
    try {
      return admit(rules);
    } catch (RuntimeException e) {
      fail(e);
      return 0;
    }
  }

  private synchronized long admit(NamespaceRules rules) {
    if (ended) {
      return 0;
    }
    int size = write.getSerializedSize();
    entry.count(write.getPartitionKey(), size);
    WriteChecks.check(write, batch, rules);
    parts().replaced.check(rules);
    parts().full.admit(rules, write);
    admittedBytes = size;
    return QuotaGate.writeUnits(size);
  }

  /**
   * Takes the next step toward the hand-over; the last one adds the write to the lanes. A write
   * that waits for its turn or its stamp comes back through {@link StreamWrites#resume}.
   */
  void advance(WriteLanes lanes) {
    try {
      Write pending;
      WriterStamp stamped;
      synchronized (this) {
        if (ended || stamp == null && joinsOrder()) {
          return;
        }
        pending = write;
        stamped = stamp;
      }
      lane = lanes.lane(entry, pending.getPartitionKey());
      if (stamped == null) {
        requestStamp(pending, lanes);
        return;
      }
      if (window == null && lanes.mayCollide(stampedShards)) {
        mayCollide = true;
        pending = pending.toBuilder().setKeepOutcome(true).build();
      }
      lanes.add(new LogAppender.Ready(this, lane, pending, stamped, window == null));
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private boolean joinsOrder() {
    if (entry.owner.order == null || turn != null) {
      return false;
    }
    ByteString partitionKey = write.getPartitionKey();
    List<RecordName> records =
        write.getOperationsList().stream()
            .map(operation -> new RecordName(partitionKey, operation.getSortKey()))
            .toList();
    turn = RecordOrder.turn(records, () -> entry.owner.resume(this));
    entry.owner.order.join(turn);
    return true;
  }

  private void requestStamp(Write pending, WriteLanes lanes) {
    if (!parts().appender.knowsTime()) {
      throw parts().appender.waitsForTime(lane.shard());
    }
    if (entry.idempotencyKey != null) {
      WriterStamp keyed =
          entry.idempotencyKey.stamp(entry.namespaceId, pending, parts().clock.millis());
      synchronized (this) {
        stamp = keyed;
      }
      lanes.add(new LogAppender.Ready(this, lane, pending, keyed, false));
      return;
    }
    ShardWriter shard = parts().writer.shard(lane.shard());
    if (shard.waiting() >= MAX_WAITING) {
      throw new ByssusException(
          ErrorCode.OVERLOADED,
          MAX_WAITING
              + " writes to this shard are already waiting for earlier writes to complete, which is"
              + " the limit");
    }
    synchronized (this) {
      if (!ended) {
        window = shard;
        shard.open(this);
      }
    }
  }

  @Override
  public void opened(Stamp issued) {
    boolean late;
    synchronized (this) {
      stamp =
          Stamps.toLog(
              parts().writer.id(),
              issued.sequence(),
              issued.lowestOpen(),
              issued.acceptUntilMillis());
      sequenceOpen = true;
      late = ended;
    }
    if (late) {
      closeSequence();
    } else {
      entry.owner.resume(this);
    }
  }

  /** Commits the write to the log's next record. Returns false if it has ended instead. */
  boolean handOver() {
    if (entry.deadline.passed()) {
      expire();
      return false;
    }
    synchronized (this) {
      if (ended) {
        return false;
      }
      handedOver = true;
      write = null;
    }
    if (FaultPoint.ACKNOWLEDGE_EARLY.isPlanted()) {
      acknowledge(Position.pack(lane.incarnation(), 0));
    }
    return true;
  }

  /** The log has failed for the write's record. Does not block. */
  void notLogged(ByssusException error) {
    if (error.code() == ErrorCode.INDETERMINATE && takeSequence()) {
      window.giveUp(stamp.getSequence(), this::leaveOrder);
    } else {
      closeSequence();
      leaveOrder();
    }
    fail(error);
  }

  /** The log has stored the write's record. Does not block. */
  void logged(long position) {
    boolean unwanted;
    synchronized (this) {
      logged = true;
      unwanted = ended;
    }
    leaveOrder();
    if (unwanted) {
      closeSequence();
    } else {
      conclude(position, false);
    }
  }

  /**
   * If the shard may have dropped the write as late, asks the log for its times, then a replica.
   */
  private void conclude(long position, boolean logAsked) {
    if (!wantsOutcome && !mayCollide && parts().shardTimes.cameInTime(stamp)) {
      acknowledge(position);
    } else if (wantsOutcome || mayCollide || logAsked) {
      parts()
          .appliedQuestions
          .ask(lane.shard(), position, stamp, entry.deadline)
          .whenComplete((outcome, failure) -> applied(position, outcome, failure));
    } else {
      parts().shardTimes.askLog().thenRun(() -> conclude(position, true));
    }
  }

  private void acknowledge(long position) {
    if (end()) {
      entry.owner.results.logged(number, bytes, lane.shard(), position);
    }
  }

  private void applied(long position, WriteOutcome outcome, Throwable failure) {
    try {
      if (failure != null) {
        throw WriteAnswers.untold(failure);
      }
      if (mayCollide && outcome.getAmbiguous()) {
        throw WriteAnswers.collided();
      }
      IdempotencyKey.checkSameWrite(stamp, outcome);
      WriteResponse response = parts().answers.applied(lane.shard(), position, outcome);
      if (end()) {
        entry.owner.results.applied(number, bytes, response);
      }
    } catch (ByssusException e) {
      fail(e);
    }
  }

  /** Ends the write because its deadline has passed. */
  void expire() {
    if (end()) {
      report(deadlineError());
    }
  }

  private synchronized ByssusException deadlineError() {
    if (handedOver) {
      return new ByssusException(
          ErrorCode.INDETERMINATE,
          "the deadline passed after the write was sent to the log; it was waiting for "
              + (logged
                  ? "a replica to apply the write, which Kafka has already stored"
                  : parts().appender.place() + " to answer"));
    }
    String waitedFor =
        switch (entry.stage) {
          case NAMESPACE -> "the namespace lookup";
          case QUOTA -> "capacity under the namespace's write quota";
          case THREAD ->
              window != null && stamp == null
                  ? "earlier writes to complete, because at most "
                      + Limits.WRITER_WINDOW
                      + " writes per shard can be in flight"
                  : "a free dispatcher thread, or for an earlier write to the same record";
        };
    return new ByssusException(
        ErrorCode.LOG_UNAVAILABLE,
        "the deadline passed before the write was sent to the log; it was waiting for"
            + " "
            + waitedFor);
  }

  void fail(Throwable failure) {
    if (end()) {
      ByssusException error = WriteAnswers.error(failure);
      if (error.code() == ErrorCode.INTERNAL_FAULT) {
        String id = CallHeaders.isRequestId(requestId) ? requestId : "";
        error = RequestId.call(id, () -> InternalFaults.tell(failure, "write"));
      }
      report(error);
    }
  }

  private void report(ByssusException error) {
    if (lane != null) {
      lane.meters().failed(error.code());
    }
    parts().quotas.requests().writeFailed(entry.countedId);
    entry.owner.results.failed(number, bytes, error);
  }

  /** Ends the write and frees what it no longer needs. Returns false if it has ended before. */
  boolean end() {
    boolean holdsMore;
    synchronized (this) {
      if (ended) {
        return false;
      }
      ended = true;
      write = null;
      parts().full.ended(admittedBytes, handedOver);
      // While the log has the record, its answer frees the sequence and the turn.
      holdsMore = (!handedOver || logged) && (window != null || turn != null);
      if (window != null && stamp == null) {
        window.withdraw(this);
      }
    }
    if (holdsMore) {
      closeSequence();
      leaveOrder();
    }
    entry.ended(index);
    return true;
  }

  private synchronized boolean takeSequence() {
    boolean open = sequenceOpen;
    sequenceOpen = false;
    return open;
  }

  private void closeSequence() {
    if (takeSequence()) {
      window.close(stamp.getSequence());
    }
  }

  private void leaveOrder() {
    RecordOrder.Turn held;
    synchronized (this) {
      held = turn;
      turn = null;
    }
    if (held != null) {
      entry.owner.order.leave(held);
    }
  }
}
