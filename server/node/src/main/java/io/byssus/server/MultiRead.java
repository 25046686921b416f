package io.byssus.server;

import com.google.protobuf.ByteString;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Limits;
import io.byssus.proto.internal.v1.ShardView;
import io.byssus.proto.kv.v1.Key;
import io.byssus.proto.kv.v1.KeyError;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.storage.Shard;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Reads from several replicas for one call; what goes wrong with one replica is the error of what
 * is read there alone.
 *
 * @param <R> the result of one thing that is read
 * @param <S> the results of one shard
 */
final class MultiRead<R, S> {
  private final IntFunction<Replica> replicas;
  private final ReadViews views;
  private final long maxBytes;
  private long bytes;

  /** What is read of one shard. */
  interface OfShard<R, S> {
    int namespaceId();

    ShardView view();

    /** How many things are read. */
    int size();

    /**
     * Reads one of them.
     *
     * @param room takes the bytes of a record into the answer; false where that is full
     */
    R read(Shard shard, int index, IntPredicate room);

    R failed(KeyError error);

    /** The values in a result. */
    Stream<ByteString> values(R result);

    /** The key that a result has not found. */
    default Optional<Key> absent(int index, R result) {
      return Optional.empty();
    }

    /**
     * The results, one for each thing that was read, in their order.
     *
     * @param context what they are worth; empty where all have failed
     */
    S results(List<R> results, Optional<ReadContext> context);
  }

  /**
   * A read that has not begun.
   *
   * @param replicas the replica of a shard; throws where there is none
   * @param askedBytes how much the answer may hold; 0: as much as any
   */
  MultiRead(IntFunction<Replica> replicas, ReadViews views, long askedBytes) {
    this.replicas = replicas;
    this.views = views;
    this.maxBytes =
        askedBytes > 0
            ? Math.min(askedBytes, Limits.MAX_RESPONSE_BYTES)
            : Limits.MAX_RESPONSE_BYTES;
  }

  /** Reads; the results are in the order of the shards. */
  CompletableFuture<List<S>> run(List<? extends OfShard<R, S>> shards) {
    List<CompletableFuture<S>> reads = new ArrayList<>();
    for (OfShard<R, S> shard : shards) {
      reads.add(new Reading(shard).read());
    }
    return CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new))
        .thenApply(done -> reads.stream().map(CompletableFuture::join).toList());
  }

  /** The error of something that the answer had no room for. */
  static KeyError full() {
    return error(
        ErrorCode.OVERLOADED,
        "the response reached its size limit; request the remaining keys again");
  }

  private static KeyError error(ErrorCode code, String message) {
    return KeyError.newBuilder().setReason(code.name()).setMessage(message).build();
  }

  /** The reading of one shard. There may be several passes, of which the last one counts. */
  private final class Reading {
    private final OfShard<R, S> asked;
    private long taken;

    Reading(OfShard<R, S> asked) {
      this.asked = asked;
    }

    CompletableFuture<S> read() {
      try {
        Replica replica = replicas.apply(asked.view().getShard());
        return views.read(replica, asked.view(), this::pass).exceptionally(this::failed);
      } catch (ByssusException e) {
        return CompletableFuture.completedFuture(failed(e));
      }
    }

    private S pass(ReadableReplica readable) {
      discard();
      Shard shard = readable.shard();
      ReadableReplica.Held held = readable.held();
      List<R> results = new ArrayList<>(asked.size());
      for (int i = 0; i < asked.size(); i++) {
        results.add(asked.read(shard, i, this::take));
      }
      int id = asked.namespaceId();
      ReadContext context = held.context(id, () -> results.stream().flatMap(asked::values));
      for (int i = 0; i < results.size(); i++) {
        Optional<Key> absent = asked.absent(i, results.get(i));
        if (absent.isPresent()) {
          context = held.results().markAbsent(context, id, absent.get());
        }
      }
      return asked.results(results, Optional.of(context));
    }

    private boolean take(int recordBytes) {
      boolean fits = takes(recordBytes);
      taken += fits ? recordBytes : 0;
      return fits;
    }

    /** What an earlier pass took of the answer's room is free again. */
    private void discard() {
      giveBack(taken);
      taken = 0;
    }

    private S failed(Throwable failure) {
      discard();
      Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
      if (!(cause instanceof ByssusException error)) {
        throw cause instanceof RuntimeException e ? e : new CompletionException(cause);
      }
      R result = asked.failed(error(error.code(), error.getMessage()));
      return asked.results(Collections.nCopies(asked.size(), result), Optional.empty());
    }
  }

  /** Whether the answer has room; the first record always has. */
  private synchronized boolean takes(int recordBytes) {
    if (bytes > 0 && bytes + recordBytes > maxBytes) {
      return false;
    }
    bytes += recordBytes;
    return true;
  }

  private synchronized void giveBack(long recordBytes) {
    bytes -= recordBytes;
  }
}
