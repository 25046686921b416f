package io.byssus.storage;

import io.byssus.proto.log.v1.NamespaceRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The {@link ChangeWriter} of each namespace that has a change retention. If there is none,
 * applying a log record costs one comparison here.
 */
final class ChangeTable {
  /**
   * The expired records per namespace for which a tick writes changes. Both limits decide positions
   * on which replicas must agree, so changing them requires a new format.
   */
  static final int EXPIRIES_PER_TICK = 10_000;

  /** The same for other log records, which have callers waiting behind them. */
  static final int EXPIRIES_PER_RECORD = 100;

  private final ShardStore store;
  private final ShardBatch batch;
  private final ExpiryIndex index;
  private final Map<Integer, ChangeWriter> writers = new HashMap<>();
  private final List<Integer> changed = new ArrayList<>();
  private final ChangeWaiters waiters = new ChangeWaiters();

  /** No writer has work before this time. May be too early. */
  private long dueMillis = Long.MAX_VALUE;

  private volatile long committedDueMillis = Long.MAX_VALUE;
  private volatile Map<Integer, Long> retentions = Map.of();

  ChangeTable(ShardStore store, ShardBatch batch, ExpiryIndex index) {
    this.store = store;
    this.batch = batch;
    this.index = index;
  }

  void load(NamespaceTable namespaces, long clockMillis) {
    for (int id : namespaces.ids()) {
      long retention = namespaces.get(id).rules().getChangeRetentionMs();
      if (retention != 0 && !namespaces.isDiscarded(id)) {
        ChangeWindow window = ChangeWindow.decode(store.get(ShardKeys.window(id)));
        writers.put(id, new ChangeWriter(id, window, clockMillis, store, batch, index));
        retain(id, retention);
      }
    }
    committedDueMillis = dueMillis;
  }

  /** Follows the rules that are in force from a position on, including that position. */
  void follow(NamespaceRules rules, long position, long clockMillis) {
    int id = rules.getNamespaceId();
    long retention = rules.getChangeRetentionMs();
    if (retention == 0) {
      discard(id);
    } else if (retention != retentions.getOrDefault(id, 0L)) {
      if (!writers.containsKey(id)) {
        ChangeWindow window = new ChangeWindow(position - 1);
        writers.put(id, new ChangeWriter(id, window, clockMillis, store, batch, index));
      }
      retain(id, retention);
    }
  }

  private void retain(int namespaceId, long retentionMillis) {
    ChangeWriter writer = writers.get(namespaceId);
    writer.retentionMillis(retentionMillis);
    wrote(writer);
    publishRetentions();
  }

  /** Deletes the changes of a namespace, if it has any, and stops writing them. */
  void discard(int namespaceId) {
    ChangeWriter writer = writers.remove(namespaceId);
    if (writer != null) {
      writer.discard();
      changed.add(namespaceId);
      publishRetentions();
    }
  }

  private void publishRetentions() {
    Map<Integer, Long> all = new HashMap<>();
    writers.forEach((id, writer) -> all.put(id, writer.retentionMillis()));
    retentions = Map.copyOf(all);
  }

  /** The writer of a namespace; null if it has no change retention. See {@link #wrote}. */
  ChangeWriter writer(ShardNamespace namespace) {
    return namespace.rules().getChangeRetentionMs() == 0 ? null : writers.get(namespace.id());
  }

  /** Must be called after changes were given to a writer. */
  void wrote(ChangeWriter writer) {
    dueMillis = Math.min(dueMillis, writer.dueMillis());
  }

  /** A block has the limits of its writes together, so that it does not let a backlog grow. */
  static int maxExpiries(boolean tick, int writes) {
    return tick
        ? EXPIRIES_PER_TICK
        : Math.min(EXPIRIES_PER_TICK, EXPIRIES_PER_RECORD * Math.max(1, writes));
  }

  /** Trims changes and writes those of expired records. Called before each log record's body. */
  void advance(long position, long clockMillis, int maxExpiries) {
    if (clockMillis < dueMillis) {
      return;
    }
    dueMillis = Long.MAX_VALUE;
    for (ChangeWriter writer : writers.values()) {
      writer.advance(position, clockMillis, maxExpiries);
      wrote(writer);
    }
  }

  /** Completes the batch, which is written next. */
  void finishBatch() {
    dueMillis = Long.MAX_VALUE;
    for (Map.Entry<Integer, ChangeWriter> entry : writers.entrySet()) {
      wrote(entry.getValue());
      if (entry.getValue().finishBatch()) {
        changed.add(entry.getKey());
      }
    }
  }

  /** Wakes the readers of the changes that were just written. */
  void committed() {
    committedDueMillis = dueMillis;
    changed.forEach(waiters::wake);
    changed.clear();
  }

  /** The shard clock from which a tick has work here; {@link Long#MAX_VALUE}: never. Any thread. */
  long dueMillis() {
    return committedDueMillis;
  }

  /** The change retention of each namespace that has one, in milliseconds. Any thread. */
  Map<Integer, Long> retentions() {
    return retentions;
  }

  ChangeWaiters waiters() {
    return waiters;
  }
}
