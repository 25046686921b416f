package io.byssus.storage;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.XxHash64;
import io.byssus.proto.internal.v1.OutcomeKind;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * One number for all logical state of a shard at a position: records with their versions and
 * expiries, tombstones, live writers, live outcomes, namespace rules, dropped namespaces, pending
 * loads, retained changes, shard clock and incarnation. Equal on equal replicas. What has ended by
 * the shard clock is left out wherever its bytes still are, and so are dead letters and the
 * broker's leader epochs, which are no part of the state.
 *
 * <p>A replica that a {@link ShardRescue} has made differ for a time returns no digest.
 *
 * <p>Replicas of different releases are compared by it, so a change requires a new cluster format.
 */
final class ShardDigest {
  private static final int PROGRESS_BYTES = 256 * 1024;

  private final LongConsumer progress;
  private long digest;
  private long unreportedBytes;

  private ShardDigest(LongConsumer progress) {
    this.progress = progress;
  }

  static long of(
      ShardStore store, ShardStore.View view, ShardHeader header, LongConsumer progress) {
    long clockMillis = header.clockMillis();
    requireNoneDiscarded(store, view);
    ShardDigest digest = new ShardDigest(progress);
    digest.add(
        ByteBuffer.allocate(24)
            .putLong(header.incarnation())
            .putLong(header.nextOffset())
            .putLong(clockMillis)
            .array());
    digest.addAll(store, view, ShardKeys.RULES_PREFIX, value -> true);
    digest.addAll(store, view, ShardKeys.DROPPED_PREFIX, value -> true);
    Predicate<byte[]> liveOutcome = value -> isLive(StoredOutcome.decode(value), clockMillis);
    digest.addAll(store, view, ShardKeys.LOADS_PREFIX, value -> true);
    WriterKeys layout = WriterKeys.of(view);
    UnaryOperator<byte[]> plain = key -> layout.convert(key, WriterKeys.PLAIN);
    digest.addAll(store, view, ShardKeys.OUTCOMES_PREFIX, liveOutcome, plain);
    digest.addAll(store, view, ShardKeys.KEYED_PREFIX, liveOutcome);
    digest.addAll(
        store,
        view,
        ShardKeys.WRITERS_PREFIX,
        value -> !WriterWindow.decode(value).endedBy(clockMillis),
        plain);
    digest.addAll(store, view, ShardKeys.WINDOWS_PREFIX, value -> true);
    digest.addAll(store, view, ShardKeys.CHANGES_PREFIX, value -> true);
    try (StateCursor records = new StateCursor(store, view, clockMillis)) {
      for (; records.isValid(); records.next()) {
        digest.add(records.recordKey());
        for (VersionEntry entry : records.state().entries()) {
          digest.add(records.withValue(entry));
        }
      }
    }
    return digest.digest;
  }

  private static void requireNoneDiscarded(ShardStore store, ShardStore.View view) {
    byte[] prefix = ShardKeys.DISCARDED_PREFIX;
    try (ShardStore.Cursor marks = store.cursor(prefix, ShardKeys.endOf(prefix), view)) {
      for (; marks.isValid(); marks.next()) {
        int id = ByteBuffer.wrap(marks.key()).getInt(prefix.length);
        if (view.get(ShardKeys.rules(id)) != null) {
          throw new ByssusException(
              ErrorCode.REPLICA_BEHIND,
              "the replica has discarded deleted namespace %d to free its disk; compare again once it has applied the deletion"
                  .formatted(id));
        }
      }
    }
  }

  /** Only a write to a discarded namespace stores an unknown outcome. */
  private static boolean isLive(StoredOutcome stored, long clockMillis) {
    boolean live = stored.acceptUntilMillis() >= clockMillis;
    if (live && stored.outcome().getKind() == OutcomeKind.OUTCOME_KIND_UNSPECIFIED) {
      throw new ByssusException(
          ErrorCode.REPLICA_BEHIND,
          "the replica has skipped writes to a deleted namespace to free its disk, and lacks their"
              + " results; compare again after "
              + Instant.ofEpochMilli(stored.acceptUntilMillis()));
    }
    return live;
  }

  private void addAll(
      ShardStore store, ShardStore.View view, byte[] prefix, Predicate<byte[]> live) {
    addAll(store, view, prefix, live, UnaryOperator.identity());
  }

  private void addAll(
      ShardStore store,
      ShardStore.View view,
      byte[] prefix,
      Predicate<byte[]> live,
      UnaryOperator<byte[]> asKey) {
    try (ShardStore.Cursor cursor = store.cursor(prefix, ShardKeys.endOf(prefix), view)) {
      for (; cursor.isValid(); cursor.next()) {
        byte[] value = cursor.value();
        if (live.test(value)) {
          add(asKey.apply(cursor.key()));
          add(value);
        }
      }
    }
  }

  private void add(VersionEntry entry) {
    add(
        ByteBuffer.allocate(25)
            .put((byte) (entry.deleted() ? 1 : 0))
            .putLong(entry.version())
            .putLong(entry.expiresMillis())
            .putLong(entry.untilMillis())
            .array());
    if (!entry.deleted()) {
      add(entry.value().toByteArray());
    }
  }

  private void add(byte[] bytes) {
    digest = XxHash64.hash(bytes, digest + bytes.length);
    unreportedBytes += bytes.length;
    if (unreportedBytes >= PROGRESS_BYTES) {
      progress.accept(unreportedBytes);
      unreportedBytes = 0;
    }
  }
}
