package io.byssus.clustermap.reads;

import io.byssus.clustermap.replicas.Replica;
import io.byssus.clustermap.replicas.ReplicaSearch;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.kv.v1.ReadContext;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntSupplier;

/**
 * One scan on its way from a replica to its reader, piece by piece.
 *
 * <p><b>Flow.</b> The next piece is asked of the replica only when the reader can take one, so that
 * at most one piece lies here, however slow the reader is. What the replica has sent ahead lies in
 * the buffers of both processes; so a replica whose pieces are not wanted for {@value #REST_MILLIS}
 * ms is let go, and asked anew when the reader goes on.
 *
 * <p><b>Going on elsewhere.</b> Each piece that was passed on moves the place from which a scan
 * goes on: after its last record, on a replica that has applied at least the position that it was
 * read at. When the replica fails, another takes over there, and the reader notices nothing. Where
 * none brings a piece within the time that a call gets, the scan fails.
 *
 * <p>Guarded by itself: reader, replica and timer come on their own threads.
 */
public final class ScanRelay<A> {
  private final ReaderParts parts;
  private final ScanSink<A> reader;
  private final Optional<CallDeadline> deadline;
  private final Context context = Context.current();

  private static final long REST_MILLIS = 250;

  private ScanPlan<?, ?, A> plan;
  private Toll toll = Toll.NONE;
  private Function<ReadContext, Optional<ByssusException>> refusal = read -> Optional.empty();
  private boolean ended;
  private Optional<Source<?, ?>> source = Optional.empty();

  /** Whether the reader rests, and no replica is asked until it goes on. */
  private boolean resting;

  private Optional<Future<?>> rest = Optional.empty();
  private Optional<Future<?>> endOfCall = Optional.empty();
  private ReplicaSearch search;
  private CallDeadline nextPieceBy;

  /** Charges the chunks of a scan to a quota. */
  public interface Toll {
    /** Charges nothing. */
    Toll NONE = new Toll() {};

    /** Charges a chunk that another follows. Completes when the next may be requested. */
    default CompletableFuture<Void> pay(IntSupplier bytes) {
      return CompletableFuture.completedFuture(null);
    }

    /** Charges the last chunk, which nothing waits for. */
    default void payLast(IntSupplier bytes) {}
  }

  ScanRelay(ReaderParts parts, ScanSink<A> reader, Optional<CallDeadline> deadline) {
    this.parts = parts;
    this.reader = reader;
    this.deadline = deadline;
  }

  /** Fails the scan at the first chunk for whose context a function returns an error. */
  public synchronized ScanRelay<A> refusing(
      Function<ReadContext, Optional<ByssusException>> check) {
    refusal = check;
    return this;
  }

  /** Starts to read, unless the scan has ended already. */
  public synchronized void start(ScanPlan<?, ?, A> firstPlan, Toll firstToll) {
    if (ended) {
      return;
    }
    plan = firstPlan;
    toll = firstToll;
    progressed();
    endOfCall = deadline.map(end -> later(this::timeIsUp, end.remainingNanos()));
    context.run(this::next);
  }

  /** From now on the next piece has a call's time to come. */
  private void progressed() {
    search = parts.search(plan.shard(), plan.level(), plan.atLeast());
    renewDeadline();
  }

  private void renewDeadline() {
    Duration limit = CallDeadline.WHERE_NONE_IS_GIVEN;
    nextPieceBy =
        deadline
            .map(end -> end.atMost(limit))
            .orElseGet(() -> CallDeadline.after(limit, parts.nanoTime()));
  }

  private synchronized void timeIsUp() {
    fail(
        search.hasFailures()
            ? search.exhausted()
            : new ByssusException(
                ErrorCode.DEADLINE_PASSED, "the deadline passed before the scan ended"));
  }

  private synchronized void next() {
    if (ended) {
      return;
    }
    if (nextPieceBy.passed()) {
      fail(search.exhausted());
      return;
    }
    Optional<Replica> replica = search.next();
    if (replica.isPresent()) {
      source = Optional.of(new Source<>(replica.get(), plan));
      source.get().open();
    } else if (search.hopeless()) {
      fail(search.exhausted());
    } else {
      source = Optional.empty();
      later(this::next, Math.min(search.newRound().toNanos(), nextPieceBy.remainingNanos()));
    }
  }

  /** Continues a scan that waits for its reader. */
  public synchronized void readerReady() {
    if (ended || !reader.isReady()) {
      return;
    }
    rest.ifPresent(timing -> timing.cancel(false));
    if (resting) {
      resting = false;
      progressed();
      context.run(this::next);
    } else {
      source.filter(from -> from.paused).ifPresent(Source::askForPiece);
    }
  }

  private synchronized void letGo(Source<?, ?> from) {
    if (!ended && isCurrent(from) && from.paused) {
      resting = true;
      source = Optional.empty();
      from.stop();
    }
  }

  private synchronized <Q, P> void pieceCame(Source<Q, P> from, P piece) {
    if (ended || !isCurrent(from)) {
      return;
    }
    from.stopWaiting();
    Optional<ByssusException> objection = plan.level().objection(from.remaining.context(piece));
    if (objection.isPresent()) {
      sourceFailed(from, objection.get());
      return;
    }
    Optional<ByssusException> refused = refusal.apply(from.remaining.context(piece));
    if (refused.isPresent()) {
      fail(refused.get());
      return;
    }
    ScanPlan<Q, P, A> after = from.remaining.after(piece);
    from.remaining = after;
    plan = after;
    boolean end = after.end(piece);
    boolean last = end || after.left() == 0;
    // Charged before delivery: the reader may cancel the scan or start its next call at once.
    if (last) {
      toll.payLast(() -> after.bytes(piece));
    }
    CompletableFuture<Void> paid = last ? null : toll.pay(() -> after.bytes(piece));
    if (after.records(piece) > 0 || end) {
      reader.onNext(after.answer(piece));
    }
    if (!last) {
      from.progressed = true;
      paid.thenRun(() -> goOn(from));
    } else if (!ended) {
      end();
      reader.onCompleted();
    }
  }

  private synchronized void goOn(Source<?, ?> from) {
    if (ended || !isCurrent(from)) {
      return;
    }
    if (reader.isReady()) {
      from.askForPiece();
    } else {
      from.paused = true;
      rest = Optional.of(later(() -> letGo(from), TimeUnit.MILLISECONDS.toNanos(REST_MILLIS)));
    }
  }

  private synchronized void sourceFailed(Source<?, ?> from, ByssusException failure) {
    if (ended || !isCurrent(from)) {
      return;
    }
    source = Optional.empty();
    from.stop();
    if (context.isCancelled()) {
      end();
      return;
    }
    if (from.paused) {
      resting = true;
      return;
    }
    if (from.progressed) {
      progressed();
    }
    if (search.failed(from.replica, failure)) {
      context.run(this::next);
    } else {
      fail(failure);
    }
  }

  /** Ends the scan with an error, unless it has ended. */
  public synchronized void fail(Throwable failure) {
    if (!ended) {
      end();
      reader.onError(failure);
    }
  }

  /** Ends the scan without calling the sink again. */
  public synchronized void cancel() {
    end();
  }

  private void end() {
    ended = true;
    Optional<Source<?, ?>> last = source;
    source = Optional.empty();
    last.ifPresent(Source::stop);
    endOfCall.ifPresent(timing -> timing.cancel(false));
    rest.ifPresent(timing -> timing.cancel(false));
  }

  private boolean isCurrent(Source<?, ?> from) {
    return source.filter(current -> current == from).isPresent();
  }

  private Future<?> later(Runnable task, long nanos) {
    return parts.timer().schedule(context.wrap(task), nanos, TimeUnit.NANOSECONDS);
  }

  /** One replica's part of the scan. All methods run under the relay's lock, but for callbacks. */
  private final class Source<Q, P> implements ClientResponseObserver<Q, P> {
    final Replica replica;
    ScanPlan<Q, P, A> remaining;
    boolean progressed;
    boolean paused;
    private ClientCallStreamObserver<Q> stream;
    private Future<?> patience;
    private int waits;

    Source(Replica replica, ScanPlan<Q, P, A> remaining) {
      this.remaining = remaining;
      this.replica = replica;
    }

    void open() {
      expectWithin(parts.attemptNanos(nextPieceBy));
      ClientCalls.asyncServerStreamingCall(
          parts
              .scanChannels()
              .apply(replica.address())
              .newCall(remaining.method(), CallOptions.DEFAULT),
          remaining.request(search.view(remaining.level())),
          this);
    }

    void askForPiece() {
      paused = false;
      renewDeadline();
      expectWithin(parts.attemptNanos(nextPieceBy));
      stream.request(1);
    }

    private void expectWithin(long nanos) {
      int number = ++waits;
      patience = later(() -> isSilent(number), nanos);
    }

    private void isSilent(int number) {
      synchronized (ScanRelay.this) {
        // The piece may have come while this was on its way.
        if (number == waits) {
          sourceFailed(
              this,
              new ByssusException(
                  ErrorCode.DEADLINE_PASSED,
                  "timed out waiting for the replica to send more records of the scan"));
        }
      }
    }

    void stopWaiting() {
      waits++;
      patience.cancel(false);
    }

    void stop() {
      stopWaiting();
      stream.cancel("the scan has moved to another replica or has ended", null);
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<Q> requestStream) {
      stream = requestStream;
      requestStream.disableAutoRequestWithInitial(1);
    }

    @Override
    public void onNext(P piece) {
      pieceCame(this, piece);
    }

    @Override
    public void onError(Throwable failure) {
      sourceFailed(this, ReaderParts.error(failure));
    }

    @Override
    public void onCompleted() {
      sourceFailed(
          this,
          new ByssusException(
              ErrorCode.INTERNAL_FAULT, "the stream ended before the scan was complete"));
    }
  }
}
