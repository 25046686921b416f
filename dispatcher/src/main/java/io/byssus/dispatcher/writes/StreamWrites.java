package io.byssus.dispatcher.writes;

import io.byssus.clustermap.writes.RecordOrder;
import io.byssus.dispatcher.calls.NamespaceResolver;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.runtime.access.CallerName;
import io.grpc.Context;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The open writes of one call: a stream, or a unary call with one entry of one write. An entry
 * finds its namespace, passes the quota, and is handed to the log by the call's one task.
 *
 * <p>The entries of one namespace pass the quota one after the other. So none overtakes another,
 * and a call has one place in the quota's queue. Entries of other namespaces do not wait for them.
 * Bulk entries, which only stamped writes can be, have a second queue and place.
 */
final class StreamWrites {
  /** Clients take a stream for dead after 3 s of silence; an entry waits for half of that. */
  private static final long MAX_QUOTA_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

  /** After this many writes the hand-over task yields its thread to other calls. */
  private static final int WRITES_PER_TASK = 1_000;

  final WriteParts parts;
  final WriteResults results;
  final String caller = CallerName.current();

  /** Orders the writes without a stamp; null in a unary call. */
  final RecordOrder order;

  private final Runnable handOverTask = Context.current().wrap(this::handOver);

  // Guarded by this.
  private final Set<OpenEntry> entries = new LinkedHashSet<>();
  private final Map<OpenEntry.Queue, ArrayDeque<OpenEntry>> admissions = new HashMap<>();
  private final ArrayDeque<List<OpenWrite>> ready = new ArrayDeque<>();
  private List<OpenWrite> resumed = new ArrayList<>();
  private boolean handingOver;
  private boolean dropped;

  StreamWrites(WriteParts parts, WriteResults results, boolean stream) {
    this.parts = parts;
    this.results = results;
    this.order = stream ? new RecordOrder() : null;
  }

  /** Starts the writes of an entry. Each gets a result by the entry's deadline. */
  void take(OpenEntry entry) {
    boolean first;
    synchronized (this) {
      if (dropped || entry.isEmpty()) {
        return;
      }
      entries.add(entry);
      ArrayDeque<OpenEntry> waiting = admissions.putIfAbsent(entry.queue, new ArrayDeque<>(0));
      first = waiting == null;
      if (!first) {
        entry.stage = OpenEntry.Stage.QUOTA;
        waiting.add(entry);
      }
    }
    if (first) {
      admitFrom(entry);
    }
    entry.setTimer(
        parts.timer.schedule(
            () -> entry.openWrites().forEach(OpenWrite::expire),
            entry.deadline.remainingNanos(),
            TimeUnit.NANOSECONDS));
  }

  /** Admits an entry, and then those of its queue that have arrived meanwhile. */
  private void admitFrom(OpenEntry first) {
    for (OpenEntry entry = first; entry != null; entry = next(first.queue)) {
      CompletableFuture<Void> admitted = admit(entry);
      if (!admitted.isDone()) {
        admitted.thenRun(() -> admitFrom(next(first.queue)));
        return;
      }
    }
  }

  private synchronized OpenEntry next(OpenEntry.Queue queue) {
    OpenEntry next = admissions.get(queue).poll();
    if (next == null) {
      admissions.remove(queue);
    }
    return next;
  }

  private CompletableFuture<Void> admit(OpenEntry entry) {
    if (entry.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return parts
        .namespaces
        .resolve(entry.namespace, entry.deadline)
        .thenCompose(namespace -> passQuota(entry, namespace))
        .handle(
            (passed, failure) -> {
              if (failure == null) {
                entry.stage = OpenEntry.Stage.THREAD;
                enqueue(entry.openWrites());
              } else {
                entry.openWrites().forEach(write -> write.fail(failure));
              }
              return null;
            });
  }

  private CompletableFuture<Void> passQuota(OpenEntry entry, NamespaceEntry namespace) {
    NamespaceResolver.checkWritable(namespace, entry.namespace, entry.namespaceId);
    entry.namespaceId = namespace.getRules().getNamespaceId();
    entry.countedId = entry.namespaceId;
    long units = 0;
    for (OpenWrite write : entry.openWrites()) {
      units += write.check(namespace.getRules());
    }
    if (units == 0) {
      return CompletableFuture.completedFuture(null);
    }
    entry.stage = OpenEntry.Stage.QUOTA;
    // Reserve time for the append: a write sent to the log too late ends as INDETERMINATE.
    long reserved = Math.min(entry.allowedNanos / 2, MAX_QUOTA_WAIT_NANOS);
    long left = entry.deadline.remainingNanos();
    long listens = order == null ? left : 2 * Math.min(left - reserved, MAX_QUOTA_WAIT_NANOS);
    return parts.quotas.enter(namespace, caller, units, Math.max(0, listens));
  }

  private void enqueue(List<OpenWrite> writes) {
    synchronized (this) {
      ready.add(writes);
      if (!startsTask()) {
        return;
      }
    }
    startTask();
  }

  /** Continues a write that has got its turn or its stamp. */
  void resume(OpenWrite write) {
    synchronized (this) {
      resumed.add(write);
      if (!startsTask()) {
        return;
      }
    }
    startTask();
  }

  private boolean startsTask() {
    boolean idle = !handingOver;
    handingOver = true;
    return idle;
  }

  private void startTask() {
    try {
      parts.handOvers.execute(handOverTask);
    } catch (RejectedExecutionException e) {
      ByssusException error =
          new ByssusException(
              ErrorCode.OVERLOADED, "too many writes are waiting to be appended to the log");
      do {
        drain(write -> write.fail(error));
      } while (!endsTask());
    }
  }

  /** Writes share log records only with those that are ready now; none waits for more. */
  private void handOver() {
    WriteLanes lanes = new WriteLanes(parts.router);
    boolean finished = false;
    try {
      for (int done = 0; done < WRITES_PER_TASK && !finished; finished = endsTask()) {
        done += drain(write -> write.advance(lanes));
        lanes.flush(parts.appender);
      }
    } finally {
      if (!finished) {
        startTask();
      }
    }
  }

  /** Applies a step to the ready writes, up to about one task's share. Returns their number. */
  private int drain(Consumer<OpenWrite> step) {
    int done = 0;
    while (done < WRITES_PER_TASK) {
      List<OpenWrite> writes;
      synchronized (this) {
        if (!resumed.isEmpty()) {
          writes = resumed;
          resumed = new ArrayList<>();
        } else if (!ready.isEmpty()) {
          writes = ready.remove();
        } else {
          break;
        }
      }
      writes.forEach(step);
      done += writes.size();
    }
    return done;
  }

  /** Ends the task if no write is ready. Its writes must have been flushed, to keep their order. */
  private synchronized boolean endsTask() {
    handingOver = !resumed.isEmpty() || !ready.isEmpty();
    return !handingOver;
  }

  void ended(OpenEntry entry) {
    synchronized (this) {
      entries.remove(entry);
    }
    long nanos = entry.allowedNanos - entry.deadline.remainingNanos();
    parts.metrics.entryEnded(nanos);
    parts.quotas.requests().writesEnded(entry.countedId, nanos);
  }

  /** Ends all writes without results. Those that the log has stay there. */
  void drop() {
    List<OpenEntry> open;
    synchronized (this) {
      dropped = true;
      open = new ArrayList<>(entries);
    }
    // The last first: ending a write starts the next one of its record.
    for (int i = open.size() - 1; i >= 0; i--) {
      List<OpenWrite> writes = open.get(i).openWrites();
      for (int j = writes.size() - 1; j >= 0; j--) {
        writes.get(j).end();
      }
    }
  }
}
