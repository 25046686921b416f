package io.byssus.dispatcher.writes;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.reads.CallDeadline;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;

/** Writes that arrived together with one namespace and deadline. They share a timer. */
final class OpenEntry {
  final StreamWrites owner;
  final String namespace;
  final CallDeadline deadline;
  final Queue queue;

  /** The id that the caller expects, or 0 for any; the actual id after the namespace is found. */
  volatile int namespaceId;

  /** The namespace whose traffic includes these writes; 0 until it is found. */
  volatile int countedId;

  /** The key of a unary write, set before the entry is taken; null if there is none. */
  IdempotencyKey idempotencyKey;

  volatile Stage stage = Stage.NAMESPACE;

  /** The time that was left until the deadline at the entry's arrival. */
  final long allowedNanos;

  // Guarded by this. An ended write is replaced by null, so that a slow write retains no others.
  private final List<OpenWrite> writes = new ArrayList<>();
  private int open;
  private Future<?> timer;

  /** What the entry waits for. */
  enum Stage {
    NAMESPACE,
    QUOTA,
    THREAD
  }

  /** Identifies the entries of a call that pass the quota one after the other. */
  record Queue(String namespace, boolean bulk) {}

  OpenEntry(StreamWrites owner, Queue queue, int namespaceId, CallDeadline deadline) {
    this.queue = queue;
    this.owner = owner;
    this.namespace = queue.namespace();
    this.namespaceId = namespaceId;
    this.deadline = deadline;
    this.allowedNanos = deadline.remainingNanos();
  }

  /** Adds a write before the entry is taken, and returns its index. */
  synchronized int add(OpenWrite write) {
    writes.add(write);
    return open++;
  }

  /** Counts a write in the traffic of the namespace and the caller. */
  void count(ByteString partitionKey, int bytes) {
    owner.parts.quotas.requests().write(countedId, owner.caller, partitionKey, bytes);
  }

  synchronized void setTimer(Future<?> scheduled) {
    timer = scheduled;
    if (open == 0) {
      timer.cancel(false);
    }
  }

  synchronized boolean isEmpty() {
    return open == 0;
  }

  /** A copy of the list of writes that have not ended. */
  synchronized List<OpenWrite> openWrites() {
    List<OpenWrite> copy = new ArrayList<>(writes);
    if (open < copy.size()) {
      copy.removeIf(Objects::isNull);
    }
    return copy;
  }

  void ended(int index) {
    Future<?> unneeded;
    synchronized (this) {
      writes.set(index, null);
      if (--open > 0) {
        return;
      }
      unneeded = timer;
    }
    if (unneeded != null) {
      unneeded.cancel(false);
    }
    owner.ended(this);
  }
}
