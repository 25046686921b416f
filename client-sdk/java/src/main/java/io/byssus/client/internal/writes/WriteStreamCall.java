package io.byssus.client.internal.writes;

import io.byssus.client.calls.Attempt;
import io.byssus.client.calls.CallFailure;
import io.byssus.client.calls.Dispatcher;
import io.byssus.model.ErrorCode;
import io.byssus.proto.kv.v1.LoggedWrites;
import io.byssus.proto.kv.v1.WriteResponse;
import io.byssus.proto.kv.v1.WriteResult;
import io.byssus.proto.kv.v1.WriteStreamOpened;
import io.byssus.proto.kv.v1.WriteStreamResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * One write stream to one dispatcher, with the writes that wait for it and those that it has sent.
 * No write is sent before the dispatcher has confirmed the stream, so a write that reaches no
 * dispatcher is certainly not written. Confined to the thread of the {@link WriterLoop}.
 *
 * <p>Each namespace has one lane for single writes and one for streamed writers. A lane may hold no
 * more of the window than is still free: one busy lane gets half of it, and throttled lanes leave
 * room for the others. If the connection is the limit, the lanes take turns.
 */
final class WriteStreamCall implements Attempt.Listener<WriteStreamResponse> {
  static final CallFailure NO_RESPONSE =
      CallFailure.local(ErrorCode.DEADLINE_PASSED, "the dispatcher did not respond in time");

  /** An unused stream is closed after this time, which lets its connection become idle. */
  private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** The timeout of a copy that has none of its own; the same as on a {@code WriteStream}. */
  private static final long MAX_COPY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final WriterLoop loop;
  private final WriteStreams streams;
  private final Dispatcher dispatcher;
  private final long attemptNanos;
  private final WriteMessages messages;
  private final Map<WriteTarget.Queue, Lane> lanes = new LinkedHashMap<>();
  private final UnansweredWrites<OpenWrite> unanswered = new UnansweredWrites<>();
  private long unansweredBytes;
  private WriteStreamOpened opened;
  private boolean closed;

  /** When the last response arrived, or the stream began to wait for one. */
  private long heardAt;

  /** The queued and unanswered writes of one {@link WriteTarget.Queue}. */
  private static final class Lane {
    final ArrayDeque<OpenWrite> queued = new ArrayDeque<>();
    final BulkPace pace = new BulkPace();
    int writes;
    long bytes;
  }

  /** Opens a stream. */
  WriteStreamCall(
      WriterLoop loop,
      WriteStreams streams,
      Dispatcher dispatcher,
      long attemptNanos,
      OpenWrite first) {
    this.loop = loop;
    this.streams = streams;
    this.dispatcher = dispatcher;
    this.attemptNanos = attemptNanos;
    this.messages = new WriteMessages(dispatcher, first, this);
    expectResponse();
  }

  @Override
  public void message(WriteStreamResponse response) {
    loop.post(() -> received(response));
  }

  @Override
  public void ended(CallFailure failure) {
    loop.post(() -> broken(failure));
  }

  @Override
  public void ready() {
    // Every step ends with a flush.
    loop.post(() -> {});
  }

  boolean isOpen() {
    return opened != null;
  }

  private boolean isIdle() {
    return opened != null && lanes.isEmpty();
  }

  private void expectResponse() {
    heardAt = loop.now();
    loop.sweepAt(heardAt + attemptNanos);
  }

  /** Queues a write for the next {@link #flush}. */
  void add(OpenWrite write) {
    if (isIdle()) {
      expectResponse();
    }
    write.dispatcher = dispatcher;
    Lane lane = lanes.computeIfAbsent(write.queue(), queue -> new Lane());
    lane.queued.add(write);
    lane.pace.queued(loop.now());
  }

  /** Sends queued writes, as far as the window and the connection allow. */
  void flush() {
    if (opened == null) {
      return;
    }
    WriteTarget.Queue filledConnection = null;
    for (var all = lanes.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<WriteTarget.Queue, Lane> lane = all.next();
      boolean wasWritable = messages.isWritable();
      if (flush(lane.getValue())) {
        all.remove();
      } else if (wasWritable && !messages.isWritable()) {
        filledConnection = lane.getKey();
      }
    }
    if (filledConnection != null) {
      // It goes last next time, or it would fill the connection before the others every time.
      lanes.put(filledConnection, lanes.remove(filledConnection));
    }
    messages.send();
  }

  /** Returns whether the lane is empty afterwards. */
  private boolean flush(Lane lane) {
    // A full lane resumes when a part of it is free, or each result would start a message.
    if (lane.writes <= maxWrites() - maxWrites() / 4 && !pauses(lane)) {
      int before = lane.writes;
      while (!lane.queued.isEmpty()) {
        OpenWrite write = lane.queued.peek();
        if (write.deadline() - loop.now() <= 0) {
          // The next sweep must end it, because it is in no queue any more.
          write.fixDeadline();
        } else if (!write.isEnded()) {
          if (!hasRoom(lane, write)) {
            break;
          }
          send(lane, write);
        }
        lane.queued.poll();
      }
      if (lane.writes > before) {
        lane.pace.sent(lane.writes - before, loop.now());
      }
    }
    return lane.writes == 0 && lane.queued.isEmpty();
  }

  private boolean pauses(Lane lane) {
    return !lane.queued.isEmpty()
        && lane.queued.peek().isBulk()
        && lane.queued.size() < WriteMessages.MAX_WRITES
        && lane.pace.pauses(lane.writes > 0, loop.now(), loop::flushAt);
  }

  private int maxWrites() {
    return opened.getWindowWrites() - unanswered.size();
  }

  private boolean hasRoom(Lane lane, OpenWrite write) {
    long maxBytes = opened.getWindowBytes() - unansweredBytes;
    long bytes = lane.writes == 0 ? 1 : lane.bytes + write.windowBytes;
    boolean congested = write.isBulk() && lane.writes >= write.queue().window.writes();
    return !congested && lane.writes < maxWrites() && bytes <= maxBytes && messages.isWritable();
  }

  private void send(Lane lane, OpenWrite write) {
    long left = write.deadline() - loop.now();
    long timeout = Math.min(left, write.timesOut ? attemptNanos : MAX_COPY_NANOS);
    if (write.timesOut) {
      write.dueAt = loop.now() + timeout;
      write.retriesWhenDue = true;
      loop.sweepAt(write.dueAt);
    }
    write.sentOn = this;
    write.sentAt = loop.now();
    if (write.number == 0) {
      write.firstSentAt = write.sentAt;
    }
    write.number = unanswered.add(write);
    lane.writes++;
    lane.bytes += write.windowBytes;
    unansweredBytes += write.windowBytes;
    messages.add(write, timeout);
  }

  /** Stops waiting for the result of a copy. */
  void abandon(OpenWrite write) {
    answered(write.number);
  }

  /** Frees a copy's share of the window. Returns its write, or null if no result is needed. */
  private OpenWrite answered(long number) {
    OpenWrite write = unanswered.remove(number);
    if (write == null) {
      return null;
    }
    Lane lane = lanes.get(write.queue());
    lane.pace.answered(loop.now());
    lane.writes--;
    lane.bytes -= write.windowBytes;
    unansweredBytes -= write.windowBytes;
    write.sentOn = null;
    return write.isEnded() ? null : write;
  }

  private void received(WriteStreamResponse response) {
    if (closed) {
      return;
    }
    heardAt = loop.now();
    messages.responseTaken();
    streams.responded(dispatcher);
    if (response.hasOpened()) {
      opened = response.getOpened();
    }
    LoggedWrites logged = response.getLogged();
    loop.observe(logged.getDispatcherTimeMs());
    for (int i = 0; i < logged.getNumbersCount(); i++) {
      OpenWrite write = answered(logged.getNumbers(i));
      if (write != null) {
        loop.acknowledged(write, logged.getShards(i), logged.getPositions(i), null);
      }
    }
    for (WriteResult result : response.getResultsList()) {
      OpenWrite write = answered(result.getNumber());
      if (write != null) {
        received(write, result);
      }
    }
  }

  private void received(OpenWrite write, WriteResult result) {
    if (result.hasResponse()) {
      WriteResponse response = result.getResponse();
      loop.observe(response.getDispatcherTimeMs());
      loop.acknowledged(write, response.getShard(), response.getPosition(), response);
      return;
    }
    CallFailure failure = CallFailure.of(result.getError());
    if (failure.maybeHandedOver()) {
      write.handedOver();
    }
    if (result.getError().getDiskFull()) {
      write.diskFull(failure.message(), loop.now());
    } else if (failure.code() == ErrorCode.LOG_UNAVAILABLE
        || failure.code() == ErrorCode.INDETERMINATE) {
      write.queue().window.congested(loop.now());
      write.limitDeadline();
    } else if (failure.code() != ErrorCode.OVERLOADED && !failure.needsNewStamp()) {
      write.fixDeadline();
    }
    loop.attemptFailed(write, failure);
  }

  /** Ends the stream if a response is overdue, or if it is unused. */
  void sweep() {
    long dueAt = heardAt + (isIdle() ? IDLE_NANOS : attemptNanos);
    if (dueAt - loop.now() > 0) {
      loop.sweepAt(dueAt);
      return;
    }
    // An open stream can also be silent because Kafka is, which says nothing about the dispatcher.
    if (opened == null) {
      messages.unanswered(attemptNanos);
    }
    unanswered.all().forEach(write -> write.queue().window.congested(loop.now()));
    broken(NO_RESPONSE);
  }

  /** Ends the attempts of all writes of this stream; {@code cause} is null after a normal end. */
  private void broken(CallFailure cause) {
    if (closed) {
      return;
    }
    close();
    CallFailure failure = cause == null ? CallFailure.endedEarly() : cause;
    // A dispatcher that stops ends a MultiWrite only after it has answered all writes that it read.
    boolean unread = cause != null && cause.code() == ErrorCode.SHUTTING_DOWN;
    List<OpenWrite> writes = new ArrayList<>(unanswered.all());
    for (OpenWrite write : writes) {
      write.sentOn = null;
      if (!unread) {
        write.handedOver();
      }
    }
    lanes.values().forEach(lane -> writes.addAll(lane.queued));
    writes.removeIf(OpenWrite::isEnded);
    writes.forEach(write -> loop.attemptFailed(write, failure));
  }

  void close() {
    closed = true;
    streams.remove(this);
    messages.cancel();
  }
}
