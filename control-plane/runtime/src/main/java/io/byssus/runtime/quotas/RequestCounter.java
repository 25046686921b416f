package io.byssus.runtime.quotas;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Counts the requests of clients by namespace and caller, for the next heartbeat. Like a quota, it
 * applies in the process that the client calls. Thread-safe.
 */
public final class RequestCounter {
  /** Bounds a heartbeat. The counts of the other namespaces accumulate for a later one. */
  private static final int MAX_REPORTED = 256;

  private static final int STRIPES = 32;

  private final Supplier<ClusterImage> map;
  private final LongSupplier nanoTime;
  private final List<Stripe> stripes = Stream.generate(Stripe::new).limit(STRIPES).toList();
  private final Map<Integer, NamespaceTally> unreported = new HashMap<>();

  private volatile boolean enabled = true;

  /** The tallies of some threads, guarded by this. */
  private final class Stripe {
    private final Map<Integer, NamespaceTally> tallies = new HashMap<>();
    private final NamespaceTally discarded = new NamespaceTally();

    NamespaceTally of(int id) {
      NamespaceTally tally = tallies.get(id);
      if (tally != null) {
        return tally;
      }
      // The client chooses the id of a direct read.
      return map.get().isInUse(id)
          ? tallies.computeIfAbsent(id, absent -> new NamespaceTally())
          : discarded;
    }
  }

  RequestCounter(Supplier<ClusterImage> map, LongSupplier nanoTime) {
    this.map = map;
    this.nanoTime = nanoTime;
  }

  /** Turns counting on or off. */
  public void enable(boolean on) {
    enabled = on;
  }

  /** Makes a read, and counts it when it ends. The partition key is empty if the read has none. */
  public <T extends MessageLite> CompletableFuture<T> read(
      int namespaceId,
      String caller,
      ByteString partitionKey,
      Supplier<CompletableFuture<T>> read) {
    if (!enabled) {
      return read.get();
    }
    long start = nanoTime.getAsLong();
    try {
      return read.get()
          .whenComplete(
              (response, failure) ->
                  read(
                      namespaceId,
                      caller,
                      partitionKey,
                      response == null ? 0 : response.getSerializedSize(),
                      nanoTime.getAsLong() - start,
                      failure != null));
    } catch (RuntimeException e) {
      read(namespaceId, caller, partitionKey, 0, 0, true);
      throw e;
    }
  }

  /** Counts a read that has ended. */
  public void read(
      int namespaceId,
      String caller,
      ByteString partitionKey,
      int bytes,
      long nanos,
      boolean failed) {
    if (!enabled) {
      return;
    }
    Stripe stripe = stripe();
    synchronized (stripe) {
      NamespaceTally tally = stripe.of(namespaceId);
      countRead(tally, caller, partitionKey, bytes);
      tally.reads.time(nanos);
      tally.reads.failed += failed ? 1 : 0;
    }
  }

  /** Counts the start of a streamed scan. It is not timed, because the client sets its pace. */
  public void scan(int namespaceId, String caller, ByteString partitionKey, boolean refused) {
    update(
        namespaceId,
        tally -> {
          countRead(tally, caller, partitionKey, 0);
          tally.reads.failed += refused ? 1 : 0;
        });
  }

  /** Counts a chunk of a streamed scan. */
  public void scanned(int namespaceId, String caller, int bytes) {
    update(
        namespaceId,
        tally -> {
          tally.reads.bytes += bytes;
          tally.callers.of(caller).units += QuotaGate.readUnits(bytes) - 1;
        });
  }

  /** Counts a write that has arrived. */
  public void write(int namespaceId, String caller, ByteString partitionKey, int bytes) {
    if (!enabled) {
      return;
    }
    Stripe stripe = stripe();
    synchronized (stripe) {
      NamespaceTally tally = stripe.of(namespaceId);
      count(tally, tally.writes, partitionKey, bytes);
      CallerTally.Counts own = tally.callers.of(caller);
      own.writes++;
      own.units += QuotaGate.writeUnits(bytes);
    }
  }

  /** Counts a write that was refused, or whose outcome is unknown. */
  public void writeFailed(int namespaceId) {
    update(namespaceId, tally -> tally.writes.failed++);
  }

  /** Times writes that arrived together. */
  public void writesEnded(int namespaceId, long nanos) {
    update(namespaceId, tally -> tally.writes.time(nanos));
  }

  void throttled(int namespaceId, String caller) {
    update(
        namespaceId,
        tally -> {
          tally.throttled++;
          tally.callers.of(caller).throttled++;
        });
  }

  /** The partition key that represents a read of several keys. */
  public static <T> ByteString anyKey(List<T> items, Function<T, ByteString> partitionKey) {
    return items.isEmpty()
        ? ByteString.EMPTY
        : partitionKey.apply(items.get(ThreadLocalRandom.current().nextInt(items.size())));
  }

  private static void countRead(NamespaceTally tally, String caller, ByteString key, int bytes) {
    count(tally, tally.reads, key, bytes);
    CallerTally.Counts own = tally.callers.of(caller);
    own.reads++;
    own.units += QuotaGate.readUnits(bytes);
  }

  private static void count(
      NamespaceTally tally, NamespaceTally.Counts counts, ByteString key, int bytes) {
    counts.requests++;
    counts.bytes += bytes;
    tally.sample(ThreadLocalRandom.current().nextLong(), key);
  }

  private void update(int namespaceId, Consumer<NamespaceTally> change) {
    if (!enabled) {
      return;
    }
    Stripe stripe = stripe();
    synchronized (stripe) {
      change.accept(stripe.of(namespaceId));
    }
  }

  private Stripe stripe() {
    return stripes.get(Math.floorMod(Thread.currentThread().hashCode(), STRIPES));
  }

  synchronized void report(HeartbeatRequest.Builder heartbeat) {
    for (Stripe stripe : stripes) {
      Map<Integer, NamespaceTally> taken;
      synchronized (stripe) {
        taken = Map.copyOf(stripe.tallies);
        stripe.tallies.clear();
      }
      taken.forEach((id, tally) -> unreported.merge(id, tally, NamespaceTally::add));
    }
    List<Integer> busiest =
        unreported.keySet().stream()
            .sorted(Comparator.comparingLong(id -> -unreported.get(id).requests()))
            .limit(MAX_REPORTED)
            .toList();
    busiest.forEach(id -> heartbeat.addNamespaceCounts(unreported.remove(id).toProto(id)));
    heartbeat.setNamespaceCountsId(nanoTime.getAsLong());
  }
}
