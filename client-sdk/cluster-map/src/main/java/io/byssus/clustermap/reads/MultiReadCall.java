package io.byssus.clustermap.reads;

import io.byssus.clustermap.multireads.MultiReadPlan;
import io.byssus.clustermap.multireads.MultiReadPlan.PartResults;
import io.byssus.clustermap.replicas.ReadLevel;
import io.byssus.clustermap.replicas.Replica;
import io.byssus.clustermap.replicas.ReplicaSearch;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Limits;
import io.byssus.model.Position;
import io.byssus.model.ShardHash;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.kv.v1.KeyError;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.proto.kv.v1.ReadOptions;
import io.grpc.Context;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * One read of many records, or many scans: what is read of each shard is asked of one of its
 * replicas, all for one server in one call. What a server could not answer goes on to the shards'
 * other replicas, again grouped by server, until all have a result or the deadline comes; those
 * left then have the error. For a direct client the first error fails the whole read instead.
 *
 * <p>Guarded by itself; answers of several servers come at the same time.
 *
 * @param <Q> what a server is asked
 * @param <P> what it answers
 * @param <R> the result of one of those that are read
 * @param <A> the answer to the whole
 */
final class MultiReadCall<Q, P, R, A> {
  private final MultiReadPlan<Q, P, R, A> plan;
  private final ReaderParts reader;
  private final ReadLevel level;
  private final CallDeadline deadline;
  private final Context context = Context.current();
  private final List<R> results;
  private final Map<Integer, ReadContext> contexts = new HashMap<>();
  private final CompletableFuture<A> answer = new CompletableFuture<>();
  private final Queue<Future<?>> requests = new ConcurrentLinkedQueue<>();
  private int open;

  /** What has no result yet of one shard. */
  private static final class Part {
    final ReplicaSearch search;
    List<Integer> places;

    Part(ReplicaSearch search, List<Integer> places) {
      this.search = search;
      this.places = places;
    }
  }

  private MultiReadCall(
      ReaderParts reader, MultiReadPlan<Q, P, R, A> plan, ReadLevel level, CallDeadline deadline) {
    this.reader = reader;
    this.plan = plan;
    this.level = level;
    this.deadline = deadline;
    this.results = new ArrayList<>(Collections.nCopies(plan.size(), null));
    this.open = plan.size();
  }

  /** Starts; belongs to the current gRPC context and ends with it. */
  static <Q, P, R, A> CompletableFuture<A> start(
      ReaderParts reader,
      ShardLocator shards,
      MultiReadPlan<Q, P, R, A> plan,
      NamespaceEntry namespace,
      ReadOptions options,
      CallDeadline deadline) {
    MultiReadCall<Q, P, R, A> call =
        new MultiReadCall<>(reader, plan, ReadLevel.of(options, namespace), deadline);
    call.begin(namespace.getRules().getNamespaceId(), shards, options);
    call.answer.whenComplete(
        (value, failure) -> {
          if (failure != null) {
            call.requests.forEach(request -> request.cancel(false));
          }
        });
    return call.answer;
  }

  private synchronized void begin(int namespaceId, ShardLocator shards, ReadOptions options) {
    int shardCount = shards.count();
    Map<Integer, List<Integer>> places = new LinkedHashMap<>();
    for (int place = 0; place < plan.size(); place++) {
      int shard = ShardHash.shard(namespaceId, plan.partitionKey(place), shardCount);
      places.computeIfAbsent(shard, s -> new ArrayList<>()).add(place);
    }
    List<Part> parts = new ArrayList<>(places.size());
    places.forEach((shard, ofShard) -> part(shard, ofShard, shards, options).ifPresent(parts::add));
    send(parts);
    finishIfComplete();
  }

  /** Plans the read of one shard. Places whose token is of a lost incarnation fail here. */
  private Optional<Part> part(
      int shard, List<Integer> places, ShardLocator shards, ReadOptions options) {
    // Fails if the shard is not placed yet.
    shards.incarnation(shard);
    long session = level.seen(shard, options);
    long atLeast = session;
    List<Integer> readable = new ArrayList<>(places.size());
    for (Integer place : places) {
      try {
        if (readable.isEmpty()) {
          shards.atLeast(shard, level, options);
        }
        atLeast = Position.later(atLeast, shards.notLost(shard, plan.seen(place)));
        readable.add(place);
      } catch (ByssusException e) {
        if (e.code() != ErrorCode.SESSION_LOST) {
          throw e;
        }
        giveUp(List.of(place), e);
      }
    }
    return readable.isEmpty()
        ? Optional.empty()
        : Optional.of(new Part(reader.search(shard, level, atLeast), readable));
  }

  private synchronized void send(Collection<Part> parts) {
    if (context.isCancelled()) {
      answer.cancel(false);
    }
    if (answer.isDone()) {
      return;
    }
    boolean late = deadline.passed();
    Map<Replica, List<Part>> byServer = new LinkedHashMap<>();
    List<Part> pausing = new ArrayList<>();
    for (Part part : parts) {
      Optional<Replica> replica = late ? Optional.empty() : part.search.next();
      if (replica.isPresent()) {
        byServer.computeIfAbsent(replica.get(), r -> new ArrayList<>()).add(part);
      } else if (late || part.search.hopeless()) {
        giveUp(part.places, part.search.exhausted());
      } else {
        pausing.add(part);
      }
    }
    if (answer.isDone()) {
      return;
    }
    byServer.forEach(this::ask);
    for (Part part : pausing) {
      long pause = Math.min(part.search.newRound().toNanos(), deadline.remainingNanos());
      reader.timer().schedule(context.wrap(() -> resend(part)), pause, TimeUnit.NANOSECONDS);
    }
  }

  private synchronized void resend(Part part) {
    send(List.of(part));
    finishIfComplete();
  }

  private void ask(Replica replica, List<Part> parts) {
    List<MultiReadPlan.Part> asked = new ArrayList<>(parts.size());
    for (Part part : parts) {
      asked.add(new MultiReadPlan.Part(part.search.view(level), part.places));
    }
    long sentNanos = reader.nanoTime().getAsLong();
    CompletableFuture<P> request =
        reader
            .servers()
            .ask(replica, plan.method(), plan.question(asked), reader.attemptNanos(deadline));
    requests.add(request);
    request
        .thenApply(response -> plan.results(asked, response))
        .whenComplete(
            (found, failure) ->
                context.run(
                    () -> {
                      if (failure == null) {
                        parts
                            .get(0)
                            .search
                            .took(replica, reader.nanoTime().getAsLong() - sentNanos);
                        answered(replica, parts, found);
                      } else {
                        failed(replica, parts, ReaderParts.error(failure));
                      }
                    }));
  }

  private synchronized void failed(Replica replica, List<Part> parts, ByssusException failure) {
    if (answer.isDone()) {
      return;
    }
    List<Part> again = new ArrayList<>();
    for (Part part : parts) {
      if (context.isCancelled() || part.search.failed(replica, failure)) {
        again.add(part);
      } else {
        giveUp(part.places, failure);
      }
    }
    send(again);
    finishIfComplete();
  }

  private synchronized void answered(
      Replica replica, List<Part> parts, List<PartResults<R>> found) {
    List<Part> again = new ArrayList<>();
    for (int i = 0; i < parts.size(); i++) {
      Part part = parts.get(i);
      if (!take(part, found.get(i), replica)) {
        again.add(part);
      }
    }
    send(again);
    finishIfComplete();
  }

  /** Takes a shard's results; answers whether none is left to be asked elsewhere. */
  private boolean take(Part part, PartResults<R> found, Replica replica) {
    Optional<ByssusException> objection = found.context().flatMap(level::objection);
    if (objection.isPresent()) {
      part.search.failed(replica, objection.get());
      return false;
    }
    found
        .context()
        .ifPresent(read -> contexts.merge(part.search.shard(), read, MultiReadCall::laterOf));
    List<Integer> left = new ArrayList<>();
    for (int i = 0; i < part.places.size(); i++) {
      R result = found.results().get(i);
      Optional<ByssusException> elsewhere = plan.error(result).flatMap(MultiReadCall::askElsewhere);
      if (elsewhere.isPresent()) {
        part.search.failed(replica, elsewhere.get());
        left.add(part.places.get(i));
      } else {
        result(part.places.get(i), result);
      }
    }
    part.places = left;
    return left.isEmpty();
  }

  /** The failure behind an error where another replica may do better. */
  private static Optional<ByssusException> askElsewhere(KeyError error) {
    // What is OVERLOADED did not fit into the answer, and fits into no other.
    return ErrorCode.named(error.getReason())
        .filter(code -> code != ErrorCode.OVERLOADED)
        .filter(ReplicaSearch::mayHelpElsewhere)
        .map(code -> new ByssusException(code, error.getMessage()));
  }

  private void giveUp(List<Integer> places, ByssusException failure) {
    if (reader.isDirect()) {
      answer.completeExceptionally(failure);
    } else {
      places.forEach(place -> result(place, plan.failed(failure)));
    }
  }

  private void result(int place, R result) {
    results.set(place, result);
    open--;
  }

  private void finishIfComplete() {
    if (open == 0) {
      answer.complete(plan.answer(reader.isDirect() ? results : fitting(), contexts.values()));
    }
  }

  /**
   * The results in order. What would make the answer longer than every client takes is left out, to
   * be asked for again.
   */
  private List<R> fitting() {
    R leftOut =
        plan.failed(
            new ByssusException(
                ErrorCode.OVERLOADED,
                "the response reached its limit of "
                    + Limits.MAX_ANSWER_BYTES
                    + " bytes; request the remaining results again"));
    int leftOutBytes = plan.bytes(leftOut);
    int[] least = new int[results.size()];
    for (int place = 0; place < least.length; place++) {
      R result = results.get(place);
      int bytes = plan.bytes(result);
      least[place] = plan.error(result).isPresent() ? bytes : Math.min(bytes, leftOutBytes);
    }
    long room =
        Limits.MAX_ANSWER_BYTES
            - contexts.values().stream().mapToLong(MultiReadCall::bytes).sum()
            - Arrays.stream(least).asLongStream().sum();
    List<R> fitting = new ArrayList<>(least.length);
    for (int place = 0; place < least.length; place++) {
      R result = results.get(place);
      long mayTake = least[place] + room;
      if (plan.bytes(result) > mayTake) {
        result = plan.shortened(place, result, mayTake).orElse(leftOut);
      }
      room = mayTake - plan.bytes(result);
      fitting.add(result);
    }
    return fitting;
  }

  /** With what stands before it in an answer. */
  private static int bytes(ReadContext context) {
    return context.getSerializedSize() + 2;
  }

  private static ReadContext laterOf(ReadContext a, ReadContext b) {
    return Long.compareUnsigned(a.getPosition(), b.getPosition()) >= 0 ? a : b;
  }
}
