package io.byssus.server;

import io.byssus.clustermap.replicas.ShortScans;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.access.v1.Level;
import io.byssus.proto.internal.v1.ShardGetAnswer;
import io.byssus.proto.internal.v1.ShardGetQuestion;
import io.byssus.proto.internal.v1.ShardGetRequest;
import io.byssus.proto.internal.v1.ShardGetStreamRequest;
import io.byssus.proto.internal.v1.ShardGetStreamResponse;
import io.byssus.proto.internal.v1.ShardMultiScanRequest;
import io.byssus.proto.internal.v1.ShardMultiScanResponse;
import io.byssus.proto.internal.v1.ShardServiceGrpc;
import io.byssus.proto.internal.v1.ShardView;
import io.byssus.proto.kv.v1.GetResponse;
import io.byssus.proto.kv.v1.KeyError;
import io.byssus.runtime.InternalFaults;
import io.byssus.runtime.PaidCalls;
import io.byssus.runtime.RequestId;
import io.byssus.runtime.Rpcs;
import io.byssus.runtime.access.Caller;
import io.byssus.runtime.access.CallerName;
import io.byssus.runtime.access.NamespaceIds;
import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Serves the point reads and short scans of one call. Its event loop reads records that are in
 * memory, and sends the available responses in one message. Scans and disk reads run on reader
 * threads.
 *
 * <p>No more is taken from a caller who does not take his answers, so what is kept for him is what
 * waits, and that is bounded for all callers together.
 */
final class GetStream implements StreamObserver<ShardGetStreamRequest> {
  private static final int MOST_MILLIS = 30_000;
  private static final int MOST_QUESTIONS = 128;
  private static final int MESSAGE_BYTES = 256 * 1024;

  /**
   * How many questions are read before the answers go out: the caller works on them while the next
   * are read. With a message at a time the two took turns, each idle while the other worked.
   */
  private static final int PIECE = 32;

  private final PointReads reads;
  private final Function<ShardMultiScanRequest, CompletableFuture<ShardMultiScanResponse>> scans;
  private final NamespaceIds namespaces;
  private final Caller reader = Caller.current().checkingEachRequest();
  private final boolean direct = !PaidCalls.current();
  private final String callerName = CallerName.current();
  private final GetStreams all;
  private final Executor loop;
  private final ServerCallStreamObserver<ShardGetStreamResponse> caller;
  private final Map<Long, Context.CancellableContext> open = new ConcurrentHashMap<>();
  private final Queue<ShardGetAnswer> outbox = new ConcurrentLinkedQueue<>();

  private final AtomicBoolean sendDue = new AtomicBoolean();

  /** Whether a message has been asked for that is not there. On the event loop only. */
  private boolean asked;

  /** The reads of the current piece that need the disk. On the event loop only. */
  private final List<Runnable> misses = new ArrayList<>();

  private volatile boolean ended;

  /**
   * Sets itself up: to be made within the call's handler.
   *
   * @param scans runs a scan on another thread, in the current gRPC context
   * @param loop the call's event loop
   */
  GetStream(
      PointReads reads,
      Function<ShardMultiScanRequest, CompletableFuture<ShardMultiScanResponse>> scans,
      NamespaceIds namespaces,
      GetStreams all,
      Executor loop,
      ServerCallStreamObserver<ShardGetStreamResponse> caller) {
    this.reads = reads;
    this.scans = scans;
    this.namespaces = namespaces;
    this.all = all;
    this.loop = loop;
    this.caller = caller;
    caller.disableAutoRequest();
    caller.setOnReadyHandler(this::takeMore);
    caller.setOnCancelHandler(this::end);
  }

  private void takeMore() {
    if (!asked && !ended && caller.isReady()) {
      asked = true;
      caller.request(1);
    }
  }

  @Override
  public void onNext(ShardGetStreamRequest message) {
    asked = false;
    if (message.getQuestionsCount() > MOST_QUESTIONS) {
      end();
      caller.onError(
          Rpcs.toGrpc(
              ByssusException.invalid(
                  "questions",
                  "has "
                      + message.getQuestionsCount()
                      + " entries; the limit is "
                      + MOST_QUESTIONS)));
      return;
    }
    message.getGoneList().forEach(this::forget);
    read(message.getQuestionsList());
  }

  /** Reads a piece, sends what is answered, and lets the loop come round before the next. */
  private void read(List<ShardGetQuestion> questions) {
    if (ended) {
      return;
    }
    int piece = Math.min(questions.size(), PIECE);
    long begin = System.nanoTime();
    for (int i = 0; i < piece; i++) {
      read(questions.get(i), begin);
    }
    if (!misses.isEmpty()) {
      all.readFromDisk(misses, this::sendSoon);
      misses.clear();
    }
    if (piece < questions.size()) {
      send();
      // The context records whether a dispatcher has charged the quota already.
      loop.execute(Context.current().wrap(() -> read(questions.subList(piece, questions.size()))));
    } else {
      takeMore();
    }
  }

  private void forget(long id) {
    Context.CancellableContext waiting = open.get(id);
    if (waiting != null) {
      waiting.cancel(null);
    }
  }

  private void read(ShardGetQuestion question, long begin) {
    try {
      if (question.hasScan()) {
        scan(question, begin);
      } else {
        get(question, begin);
      }
    } catch (RuntimeException e) {
      answer(question, error(question, e), begin);
    }
  }

  private void get(ShardGetQuestion question, long begin) {
    ShardGetRequest get = question.getGet();
    namespaces.check(reader, Level.READ, get.getNamespaceId());
    Optional<ReadableReplica> ready = reads.ready(get);
    Optional<GetResponse> known = ready.flatMap(replica -> RecordReads.getFromMemory(replica, get));
    if (known.isPresent()) {
      answer(question, record(question, known.get()), begin);
    } else if (ready.isPresent()) {
      all.enter(get.getView().getCriticality());
      misses.add(() -> queue(question, readFromDisk(question, ready.get()), begin));
    } else {
      wait(
          question,
          get.getView(),
          begin,
          () -> reads.read(get, loop).thenApply(read -> record(question, read)));
    }
  }

  private ShardGetAnswer readFromDisk(ShardGetQuestion question, ReadableReplica replica) {
    try {
      return record(question, RecordReads.get(replica, question.getGet()));
    } catch (RuntimeException e) {
      return error(question, e);
    } finally {
      all.leave();
    }
  }

  private void scan(ShardGetQuestion question, long begin) {
    ShardMultiScanRequest scan = question.getScan();
    namespaces.check(reader, Level.READ, scan.getNamespaceId());
    if (!ShortScans.isShort(scan)) {
      throw ByssusException.invalid(
          "scan",
          "must be one scan with a limit of 1 to " + ShortScans.MAX_RECORDS + "; use MultiScan");
    }
    var answer = ShardGetAnswer.newBuilder().setId(question.getId());
    wait(
        question,
        scan.getShards(0).getView(),
        begin,
        () -> scans.apply(scan).thenApply(page -> answer.setPage(page).build()));
  }

  private void wait(
      ShardGetQuestion question,
      ShardView view,
      long begin,
      Supplier<CompletableFuture<ShardGetAnswer>> reading) {
    all.enter(view.getCriticality());
    int millis = question.getTimeoutMs();
    Context.CancellableContext context =
        all.within(millis > 0 && millis < MOST_MILLIS ? millis : MOST_MILLIS);
    open.put(question.getId(), context);
    if (ended) {
      context.cancel(null);
    }
    Context before = context.attach();
    try {
      reading
          .get()
          .whenComplete(
              (read, failure) -> {
                leave(question, context);
                if (!ended) {
                  answer(question, failure == null ? read : error(question, failure), begin);
                }
              });
    } catch (RuntimeException e) {
      leave(question, context);
      throw e;
    } finally {
      context.detach(before);
    }
  }

  private void leave(ShardGetQuestion question, Context.CancellableContext context) {
    all.leave();
    open.remove(question.getId(), context);
    context.cancel(null);
  }

  private void answer(ShardGetQuestion question, ShardGetAnswer answer, long begin) {
    queue(question, answer, begin);
    sendSoon();
  }

  private void queue(ShardGetQuestion question, ShardGetAnswer answer, long begin) {
    long nanos = System.nanoTime() - begin;
    String error = answer.getError().getReason();
    all.answered(error, nanos);
    if (direct && !question.hasScan() && !error.equals(ErrorCode.PERMISSION_DENIED.name())) {
      reads.count(question.getGet(), callerName, answer, nanos);
    }
    outbox.add(answer);
  }

  private void sendSoon() {
    if (!sendDue.get() && sendDue.compareAndSet(false, true)) {
      loop.execute(this::send);
    }
  }

  private void send() {
    sendDue.set(false);
    while (!outbox.isEmpty() && !ended) {
      caller.onNext(message());
    }
  }

  private ShardGetStreamResponse message() {
    ShardGetStreamResponse.Builder message = ShardGetStreamResponse.newBuilder();
    int bytes = 0;
    for (ShardGetAnswer next = outbox.poll(); next != null; next = outbox.poll()) {
      message.addAnswers(next);
      bytes += next.getSerializedSize();
      if (bytes >= MESSAGE_BYTES) {
        break;
      }
    }
    return message.build();
  }

  private static ShardGetAnswer record(ShardGetQuestion question, GetResponse read) {
    return ShardGetAnswer.newBuilder().setId(question.getId()).setRecord(read).build();
  }

  private static ShardGetAnswer error(ShardGetQuestion question, Throwable failure) {
    ByssusException told =
        RequestId.call(
            question.getRequestId(),
            () -> InternalFaults.tell(failure, ShardServiceGrpc.SERVICE_NAME + "/GetStream"));
    return ShardGetAnswer.newBuilder()
        .setId(question.getId())
        .setError(KeyError.newBuilder().setReason(told.code().name()).setMessage(told.getMessage()))
        .build();
  }

  @Override
  public void onCompleted() {
    // Who asks nothing more waits for nothing.
    if (!ended) {
      send();
      end();
      caller.onCompleted();
    }
  }

  @Override
  public void onError(Throwable failure) {
    end();
  }

  private void end() {
    ended = true;
    open.values().forEach(context -> context.cancel(null));
  }
}
