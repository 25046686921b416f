package io.byssus.sinks.delivery;

import com.google.protobuf.ByteString;
import io.byssus.engine.KeyIndexes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The unfinished deliveries and uncommitted results of one partition. */
final class Lane {
  private static final long MAX_BYTES = 2 << 20;
  private static final int MAX_STALLED_KEYS = 100;

  final int partition;
  final PartitionReader reader;
  final Map<ByteString, Row> rows = new HashMap<>();
  final List<Commit.Result> results = new ArrayList<>();
  Cursor committed;
  boolean closed;

  /** The last accepted change; with {@code store}, only while it is current. May be null. */
  Delivery answered;

  private final SenderSettings settings;
  private final Consumer<Row> added;

  /** In the order in which they were read, so the first determines the cursor. */
  private final Set<Item> pending = new LinkedHashSet<>();

  private long bytes;

  /** An unfinished delivery. */
  static final class Item {
    final Row row;
    final Cursor checkpoint;
    Delivery delivery;
    boolean lookedUp;
    boolean deferred;
    boolean superseded;

    /** Repeats {@link Lane#answered} to test the receiver. It is in no queue and has no result. */
    boolean probe;

    Item(Row row, Cursor checkpoint, Delivery delivery) {
      this.row = row;
      this.checkpoint = checkpoint;
      this.delivery = delivery;
    }
  }

  /** The deliveries of one key. */
  static final class Row {
    final Lane lane;
    final ByteString id;
    final ByteString key;
    final Deque<Item> waiting = new ArrayDeque<>(2);

    /** Whether the first waiting item is queued for a task, in a task, or waiting for a retry. */
    boolean busy;

    /** Unfinished writes of earlier items to the ledger, the cache or the dead letters. */
    int writes;

    /** Null unless the key's last request failed. */
    Retry retry;

    long retryMs;

    Row(Lane lane, Change first) {
      this.lane = lane;
      this.id = first.row();
      this.key = first.key();
    }
  }

  Lane(
      int partition,
      Cursor cursor,
      SenderSettings settings,
      KeyIndexes indexes,
      Consumer<Row> added) {
    this.partition = partition;
    this.settings = settings;
    this.added = added;
    this.committed = cursor;
    this.reader = new PartitionReader(settings, indexes, cursor, this::add);
  }

  private void add(Delivery delivery, Cursor checkpoint) {
    Row row = rows.computeIfAbsent(delivery.change().row(), id -> new Row(this, delivery.change()));
    if (settings.store()
        && row.waiting.size() > 1
        && !row.waiting.getLast().delivery.change().deleted()) {
      replace(row.waiting.getLast(), delivery);
      return;
    }
    var item = new Item(row, checkpoint, delivery);
    row.waiting.add(item);
    pending.add(item);
    bytes += bytes(delivery);
    added.accept(row);
  }

  /** Replaces a row's first input by its second. The item keeps the earlier checkpoint. */
  void supersede(Row row) {
    Item first = row.waiting.remove();
    Item second = row.waiting.remove();
    replace(first, second.delivery);
    remove(second);
    row.waiting.addFirst(first);
    if (row.retry != null) {
      row.retry.ofChange = null;
    }
  }

  private void replace(Item item, Delivery newer) {
    bytes += bytes(newer) - bytes(item.delivery);
    item.delivery = newer;
    item.lookedUp = false;
    item.deferred = false;
  }

  void remove(Item item) {
    pending.remove(item);
    bytes -= bytes(item.delivery);
  }

  /** Adds a result to the next commit. */
  void addResult(Commit.Result result, Delivery delivery) {
    results.add(result);
    if (!result.response().isEmpty()) {
      answered = delivery;
    } else {
      forget(delivery);
    }
  }

  /** Prevents probes with an earlier change of this delivery's key. */
  void forget(Delivery delivery) {
    if (answered != null && answered.change().row().equals(delivery.change().row())) {
      answered = null;
    }
  }

  /**
   * Begins a probe if {@link #answered} may be repeated. Later changes of its key wait until the
   * row is no longer busy.
   *
   * @param withdraw takes a row out of the requests' queue, if the row is waiting for a retry
   */
  Optional<Item> probe(Predicate<Row> withdraw) {
    if (answered == null) {
      return Optional.empty();
    }
    Row row = rows.get(answered.change().row());
    if (row == null) {
      row = new Row(this, answered.change());
      row.busy = true;
      rows.put(row.id, row);
    } else if (settings.store()
        || row.retry == null
        || !row.retry.isRejected()
        || !withdraw.test(row)) {
      return Optional.empty();
    }
    var item = new Item(row, committed, answered);
    item.probe = true;
    return Optional.of(item);
  }

  /** Whether the row's first delivery belongs to the first load of a storing sink. */
  boolean isLoading(Row row) {
    return settings.store() && !row.waiting.getFirst().checkpoint.loaded();
  }

  /** Whether other changes, or the readers of stored responses, wait for a row's first delivery. */
  boolean blocksOthers(Row row) {
    return settings.store() || row.waiting.size() > 1 || isFull() || reader.awaitsHandover();
  }

  /** Whether all deliveries belong to a few failing keys. */
  boolean isStalled() {
    return rows.size() < Math.min(settings.maxPending(), MAX_STALLED_KEYS)
        && rows.values().stream().allMatch(row -> row.retry != null);
  }

  /** By how much the deliveries exceed the partition's limits, as a multiple of those limits. */
  double excess() {
    double load = Math.max((double) size() / settings.maxPending(), (double) bytes / MAX_BYTES);
    return Math.max(0, load - 1);
  }

  /** Whether the deliveries have reached a limit. */
  boolean isFull() {
    return pending.size() >= settings.maxPending() || bytes >= MAX_BYTES;
  }

  int size() {
    return pending.size();
  }

  /** The cursor that may be committed together with {@link #results}. */
  Cursor cursor() {
    Cursor read = reader.cursor();
    Cursor first = pending.isEmpty() ? read : pending.iterator().next().checkpoint;
    return settings.store() ? first.havingRead(Math.max(read.readTo(), read.offset())) : first;
  }

  private static int bytes(Delivery delivery) {
    return delivery.change().key().size() + delivery.change().body().size();
  }
}
