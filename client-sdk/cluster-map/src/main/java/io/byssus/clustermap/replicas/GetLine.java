package io.byssus.clustermap.replicas;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.internal.v1.ShardGetAnswer;
import io.byssus.proto.internal.v1.ShardGetQuestion;
import io.byssus.proto.internal.v1.ShardGetRequest;
import io.byssus.proto.internal.v1.ShardGetStreamRequest;
import io.byssus.proto.internal.v1.ShardGetStreamResponse;
import io.byssus.proto.internal.v1.ShardMultiScanRequest;
import io.byssus.proto.internal.v1.ShardMultiScanResponse;
import io.byssus.proto.internal.v1.ShardServiceGrpc;
import io.byssus.proto.kv.v1.GetResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.IntSupplier;

/**
 * Asks one server for single records and short scans, all questions over one call. What comes up
 * while the loop is busy goes out as one message: the more is asked, the less each question costs.
 *
 * <p>The call is made when there is something to ask, and anew after it has ended. What is open on
 * a call that ends fails with it: who asks knows whom else to ask.
 *
 * <p>Everything but {@link #ask} happens on the event loop of the connection, where questions are
 * answered too.
 */
final class GetLine {
  /** The most that a message holds; a server works it off in one go. */
  static final int MAX_REQUESTS = 128;

  private static final int MESSAGES_AHEAD = 4;

  /**
   * How many responses are processed at once for each server; see the server's {@code GetStream}.
   */
  private static final int CHUNK_SIZE = 32;

  /** Hedged reads cancel many requests, and a stack trace for each would cost more than a read. */
  private static final CancellationException CANCELLED =
      new CancellationException("the response is no longer needed");

  /** The shortest time between two searches for expired questions. */
  private static final long MIN_SWEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final Channel channel;
  private final EventLoop loop;
  private final IntSupplier servers;
  private final Queue<Question<?>> asked = new ConcurrentLinkedQueue<>();

  /** Whether the loop is going to look at what was asked. */
  private final AtomicBoolean due = new AtomicBoolean();

  private final Map<Long, Question<?>> open = new HashMap<>();
  private final Deque<Question<?>> unsent = new ArrayDeque<>();

  /** Questions that the server need not answer any more. */
  private final List<Long> gone = new ArrayList<>();

  private long lastId;
  private Line line;

  /** One timer for all questions, due at the earliest deadline; null if none is scheduled. */
  private Future<?> sweep;

  private long sweepAtNanos;

  /**
   * A line on which nothing was asked.
   *
   * @param loop the one of the channel's connection
   * @param servers the number of servers in the cluster
   */
  GetLine(Channel channel, EventLoop loop, IntSupplier servers) {
    this.servers = servers;
    this.channel = channel;
    this.loop = loop;
  }

  /**
   * Asks for a record. To cancel the future tells the server. The future fails with a {@link
   * ByssusException}: NO_REPLICA where the server cannot be reached, DEADLINE_PASSED where it does
   * not answer in time.
   *
   * @param requestId for the server's log lines; may be empty
   */
  CompletableFuture<GetResponse> ask(ShardGetRequest get, long timeoutNanos, String requestId) {
    var read = ShardGetQuestion.newBuilder().setGet(get).setRequestId(requestId);
    return ask(new Question<>(read, ShardGetAnswer::getRecord, timeoutNanos));
  }

  /** Like the read of a record, for a scan that {@link ShortScans#isShort is short}. */
  CompletableFuture<ShardMultiScanResponse> ask(
      ShardMultiScanRequest scan, long timeoutNanos, String requestId) {
    var read = ShardGetQuestion.newBuilder().setScan(scan).setRequestId(requestId);
    return ask(new Question<>(read, ShardGetAnswer::getPage, timeoutNanos));
  }

  private <A> CompletableFuture<A> ask(Question<A> question) {
    asked.add(question);
    scheduleSend();
    return question;
  }

  private void scheduleSend() {
    if (!due.get() && due.compareAndSet(false, true)) {
      try {
        // Later, even where this is the loop: what else comes up on it meanwhile goes along.
        loop.execute(this::send);
      } catch (RejectedExecutionException e) {
        due.set(false);
        refuse(new ByssusException(ErrorCode.NO_REPLICA, "the connection is closed"));
      }
    }
  }

  private void refuse(ByssusException reason) {
    for (Question<?> left = asked.poll(); left != null; left = asked.poll()) {
      left.completeExceptionally(reason);
    }
  }

  private void send() {
    due.set(false);
    for (Question<?> next = asked.poll(); next != null; next = asked.poll()) {
      // What was cancelled meanwhile is nobody's question.
      if (!next.isDone()) {
        next.begin();
      }
    }
    if (line != null) {
      line.send();
    } else if (!unsent.isEmpty()) {
      gone.clear();
      line = new Line();
      line.begin();
    }
  }

  /** Does a step on the loop: now, where this is it. */
  private void here(Runnable step) {
    if (loop.inEventLoop()) {
      step.run();
    } else {
      later(step);
    }
  }

  private void later(Runnable step) {
    try {
      loop.execute(step);
    } catch (RejectedExecutionException e) {
      // The loop has ended: there is nobody else who could be at it.
      step.run();
    }
  }

  private void sweepBy(long deadlineNanos) {
    if (sweep != null && sweepAtNanos - deadlineNanos <= MIN_SWEEP_NANOS) {
      return;
    }
    if (sweep != null) {
      sweep.cancel(false);
    }
    long now = System.nanoTime();
    sweepAtNanos = now + Math.max(MIN_SWEEP_NANOS, deadlineNanos - now);
    sweep = loop.schedule(this::expire, sweepAtNanos - now, TimeUnit.NANOSECONDS);
  }

  private void expire() {
    sweep = null;
    long now = System.nanoTime();
    for (Question<?> question : List.copyOf(open.values())) {
      if (question.deadlineNanos - now <= 0) {
        end(
            question,
            new ByssusException(ErrorCode.DEADLINE_PASSED, "the server has not answered"));
      } else {
        sweepBy(question.deadlineNanos);
      }
    }
  }

  private void end(Question<?> question, ByssusException failure) {
    if (open.remove(question.id, question)) {
      question.completeExceptionally(failure);
    }
  }

  /** A read under way. */
  private final class Question<A> extends CompletableFuture<A> {
    private final ShardGetQuestion.Builder read;
    private final Function<ShardGetAnswer, A> result;
    private final long deadlineNanos;
    private long id;

    Question(ShardGetQuestion.Builder read, Function<ShardGetAnswer, A> result, long timeoutNanos) {
      this.read = read;
      this.result = result;
      this.deadlineNanos = System.nanoTime() + timeoutNanos;
    }

    void succeed(ShardGetAnswer answer) {
      complete(result.apply(answer));
    }

    void begin() {
      id = ++lastId;
      open.put(id, this);
      unsent.add(this);
      sweepBy(deadlineNanos);
    }

    @Override
    public boolean cancel(boolean mayInterrupt) {
      if (completeExceptionally(CANCELLED)) {
        here(this::forget);
      }
      return isCancelled();
    }

    private void forget() {
      if (open.remove(id, this)) {
        gone.add(id);
        scheduleSend();
      }
    }

    ShardGetQuestion message(long now) {
      // Rounded up: this side gives up first only where the other does not.
      long leftMillis = TimeUnit.NANOSECONDS.toMillis(Math.max(0, deadlineNanos - now)) + 1;
      return read.setId(id).setTimeoutMs((int) Math.min(Integer.MAX_VALUE, leftMillis)).build();
    }
  }

  /** One call; gRPC tells some ends of it on the thread that it finds. */
  private final class Line extends ClientCall.Listener<ShardGetStreamResponse> {
    private final ClientCall<ShardGetStreamRequest, ShardGetStreamResponse> call;
    private final Deque<ShardGetAnswer> received = new ArrayDeque<>();

    /** Messages of which answers may be among the received. */
    private int untaken;

    private boolean begun;

    Line() {
      // Of nobody's request, and so of no deadline.
      Context caller = Context.ROOT.attach();
      try {
        call = channel.newCall(ShardServiceGrpc.getGetStreamMethod(), CallOptions.DEFAULT);
      } finally {
        Context.ROOT.detach(caller);
      }
    }

    void begin() {
      Context caller = Context.ROOT.attach();
      try {
        call.start(this, new Metadata());
        call.request(MESSAGES_AHEAD);
      } finally {
        Context.ROOT.detach(caller);
      }
      begun = true;
      send();
    }

    void send() {
      while (begun && line == this && !(unsent.isEmpty() && gone.isEmpty()) && call.isReady()) {
        ShardGetStreamRequest.Builder message = ShardGetStreamRequest.newBuilder().addAllGone(gone);
        gone.clear();
        long now = System.nanoTime();
        while (message.getQuestionsCount() < MAX_REQUESTS && !unsent.isEmpty()) {
          Question<?> next = unsent.remove();
          if (open.get(next.id) == next) {
            message.addQuestions(next.message(now));
          }
        }
        if (message.getQuestionsCount() + message.getGoneCount() > 0) {
          call.sendMessage(message.build());
        }
      }
    }

    @Override
    public void onReady() {
      here(this::send);
    }

    @Override
    public void onMessage(ShardGetStreamResponse message) {
      here(
          () -> {
            received.addAll(message.getAnswersList());
            if (untaken++ == 0) {
              takePiece();
            }
          });
    }

    /** Takes some answers, and lets what follows on them go out before the next. */
    private void takePiece() {
      // The reads that follow these responses are spread over all servers.
      takeUpTo(Math.min(MAX_REQUESTS, CHUNK_SIZE * Math.max(1, servers.getAsInt())));
      if (received.isEmpty()) {
        int messages = untaken;
        untaken = 0;
        // The next may come from within.
        call.request(messages);
      } else {
        later(this::takePiece);
      }
    }

    private void takeUpTo(int count) {
      for (int i = 0; i < count && !received.isEmpty(); i++) {
        take(received.remove());
      }
    }

    private void take(ShardGetAnswer answer) {
      Question<?> question = open.remove(answer.getId());
      if (question == null) {
        // Too late.
        return;
      }
      if (answer.hasRecord() || answer.hasPage()) {
        question.succeed(answer);
      } else {
        question.completeExceptionally(GrpcErrors.fromKeyError(answer.getError()));
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      here(() -> ended(status, trailers));
    }

    private void ended(Status status, Metadata trailers) {
      if (line == this) {
        line = null;
      }
      Status why =
          status.isOk()
              ? Status.UNAVAILABLE.withDescription("the server ended the stream")
              : status;
      ByssusException failure =
          GrpcErrors.fromGrpc(why.asRuntimeException(trailers), ErrorCode.NO_REPLICA);
      takeUpTo(received.size());
      unsent.clear();
      gone.clear();
      List.copyOf(open.values()).forEach(question -> end(question, failure));
    }
  }
}
