package io.byssus.client.internal.writes;

import io.byssus.client.ByssusClientException;
import io.byssus.client.WriteListener;
import io.byssus.client.WriteResult;
import io.byssus.client.calls.CallBackoff;
import io.byssus.client.calls.CallFailure;
import io.byssus.client.calls.Calls;
import io.byssus.client.calls.Dispatcher;
import io.byssus.client.calls.ResolvedNamespace;
import io.byssus.client.calls.TokenRetry;
import io.byssus.client.internal.Failures;
import io.byssus.client.internal.WriteTerms;
import io.byssus.clustermap.writes.RecordOrder;
import io.byssus.clustermap.writes.ShardWriter;
import io.byssus.clustermap.writes.Stamp;
import io.byssus.clustermap.writes.WriterSession;
import io.byssus.proto.kv.v1.WriteOperation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One write, from its call to its outcome. It waits for the turn of its records, resolves its
 * namespace, waits for a stamp, and is sent until it is answered or its deadline passes. {@link
 * ShardWriter} explains this order.
 *
 * <p>Between {@link WriterLoop#submit} and {@link #report}, only the loop's thread uses it.
 */
final class OpenWrite implements Runnable, ShardWriter.Opening {
  private static final Logger log = LoggerFactory.getLogger(OpenWrite.class);

  /** The number of stamps that a write may use, if it is not written under any of them. */
  private static final int MAX_STAMPS = 5;

  /** A write's share of a window beside its content: its other fields, and the protocol's 256. */
  private static final int WRITE_OVERHEAD_BYTES = 384;

  /** The tag and the length before an operation. */
  private static final int OPERATION_OVERHEAD_BYTES = 5;

  final WriteTarget target;
  final WriteTerms terms;
  final int bytes;
  final Outcomes outcomes;

  /** At least what a dispatcher counts against a stream's window for a copy. */
  final int windowBytes;

  /** Whether each copy has a timeout. If not, a copy waits for as long as its stream responds. */
  final boolean timesOut;

  /** Null after the end, because a stream may keep a reference to the write for seconds. */
  WriteRequest request;

  ResolvedNamespace namespace;
  int shard;
  Stamp stamp;

  /** The dispatcher of the last attempt; null before the first. */
  Dispatcher dispatcher;

  /** The stream that has sent a copy and not received its result; else null. */
  WriteStreamCall sentOn;

  long sentAt;

  /** When the first copy was sent, if {@link #number} is not 0. */
  long firstSentAt;

  /** The number of that copy on the stream. */
  long number;

  /** The deadline, or the earlier end of the current attempt or back-off. */
  long dueAt;

  /** Whether {@link #dueAt} is the end of an attempt or back-off. */
  boolean retriesWhenDue;

  /** The neighbours in the loop's list of open writes. */
  OpenWrite older;

  OpenWrite newer;

  private final WriterLoop loop;
  private long deadline;

  /** Whether the write only waits: for other writes, a connection or its namespace's quota. */
  private boolean queuing = true;

  /** Whether {@link #graceStart} applies. */
  private boolean limited;

  private long graceStart;

  private WriteListener listener;
  private RecordOrder.Turn turn;
  private ShardWriter window;
  private int stamps;
  private boolean maybeHandedOver;
  private CallFailure earlierFailure;
  private CallBackoff backoff;
  private TokenRetry tokenRetry;
  private WriteResult result;
  ByssusClientException failure;

  OpenWrite(
      WriterLoop loop,
      WriteTarget target,
      WriteRequest request,
      WriteTerms terms,
      long deadline,
      boolean timesOut,
      Outcomes outcomes,
      WriteListener listener) {
    this.loop = loop;
    this.target = target;
    this.request = request;
    this.terms = terms;
    this.deadline = deadline;
    this.dueAt = deadline;
    this.bytes = request.bytes();
    this.windowBytes = windowBytes(request);
    this.timesOut = timesOut;
    this.outcomes = outcomes;
    this.listener = listener;
  }

  private static int windowBytes(WriteRequest request) {
    int size = WRITE_OVERHEAD_BYTES + request.partitionKey().size();
    for (WriteOperation operation : request.operations()) {
      size += OPERATION_OVERHEAD_BYTES + operation.getSerializedSize();
    }
    return size;
  }

  /** The queue in which the write waits for a stream and for its namespace's quota. */
  WriteTarget.Queue queue() {
    return timesOut ? target.single : target.bulk;
  }

  @Override
  public boolean isBulk() {
    return !timesOut;
  }

  /** The current deadline, which a streamed writer may postpone while the write is queuing. */
  long deadline() {
    if (queuing) {
      long later = outcomes.postpone(deadline);
      long last = graceStart + outcomes.graceNanos();
      deadline = limited && later - last > 0 ? last : later;
    }
    return deadline;
  }

  /**
   * Limits postponements after the log was late, because it can be slow or lack a shard's leader.
   */
  void limitDeadline() {
    if (!limited) {
      graceStart = deadline();
      limited = true;
    }
  }

  /** Lets the write queue again, whatever happened before, if its writer waits for disk space. */
  void diskFull(String message, long now) {
    if (outcomes.diskFull(message, now)) {
      queuing = true;
      limited = false;
    }
  }

  /** Keeps the current deadline from being postponed again. */
  void fixDeadline() {
    deadline = deadline();
    queuing = false;
  }

  boolean isEnded() {
    return request == null;
  }

  /** Starts the write. */
  @Override
  public void run() {
    loop.started(this);
    turn = RecordOrder.turn(request.records(), () -> loop.resolve(this));
    target.order.join(turn);
  }

  /** Requests a stamp, now that the write has its turn and its namespace. */
  void resolved(ResolvedNamespace found) {
    if (!isEnded()) {
      namespace = target.addressee(found);
      shard = namespace.shard(request.partitionKey());
      window = writer().shard(shard);
      window.open(this);
    }
  }

  @Override
  public void opened(Stamp issued) {
    if (isEnded()) {
      window.close(issued.sequence());
      return;
    }
    stamp = issued;
    stamps++;
    loop.send(this);
  }

  /** Records that a copy may be in the log or on its way there. */
  void handedOver() {
    maybeHandedOver = true;
  }

  /**
   * Decides what follows a failed attempt. While no copy may be in the log, another is sent only if
   * there is time for its result (half of the delay before it): a copy in flight at the deadline
   * turns "not written" into "indeterminate".
   *
   * @return whether to try again at {@link #dueAt}, with a new stamp if {@link #stamp} is null
   */
  boolean retriesAfter(CallFailure why, Calls calls, long now) {
    earlierFailure = why.orEarlier(earlierFailure);
    if (backoff == null) {
      backoff = calls.backoff();
      tokenRetry = new TokenRetry();
    }
    long delay = backoff.next(why);
    if (deadline() - now - delay <= (maybeHandedOver ? 0 : delay / 2)) {
      return false;
    }
    dueAt = now + delay;
    retriesWhenDue = true;
    if (why.needsNewStamp() && !maybeHandedOver && stamps < MAX_STAMPS) {
      long unused = stamp.sequence();
      stamp = null;
      window.close(unused);
      return true;
    }
    return tokenRetry.allows(why) || why.retryable();
  }

  /** Ends an open write with its acknowledgement. */
  void succeed(WriteResult acknowledgement) {
    terms.session().saw(acknowledgement.shard(), acknowledgement.position().packed());
    result = acknowledgement;
    release(false);
  }

  /** Ends an open write without an acknowledgement. */
  void fail(CallFailure last) {
    boolean maybeWritten = maybeHandedOver || sentOn != null;
    failure = Failures.write(last.orEarlier(earlierFailure), maybeWritten, terms.requestId());
    release(maybeWritten);
  }

  /** Ends a write that was never started. */
  void refuse(CallFailure why) {
    request = null;
    failure = Failures.notWritten(why, terms.requestId());
  }

  private void release(boolean maybeWritten) {
    request = null;
    RecordOrder order = target.order;
    RecordOrder.Turn held = turn;
    if (stamp != null && maybeWritten) {
      window.giveUp(stamp.sequence(), () -> order.leave(held));
      return;
    }
    if (stamp != null) {
      window.close(stamp.sequence());
    } else if (window != null) {
      window.withdraw(this);
    }
    order.leave(held);
  }

  /** Calls the listener. Does not throw, so that the outcomes of other writes are delivered. */
  void report() {
    WriteListener waiting = listener;
    listener = null;
    try {
      waiting.ended(result, failure);
    } catch (RuntimeException | Error e) {
      log.warn("A write listener failed: namespace={}", target.name, e);
    }
  }

  /** The writer whose stamp this write has, once its namespace is resolved. */
  WriterSession writer() {
    return target.writer.forShards(namespace.shardCount());
  }
}
