package io.byssus.signals.state;

import io.byssus.engine.streams.Encoder;
import io.byssus.engine.streams.Keys;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.state.ItemWindows.Item;
import io.byssus.signals.state.Section.Entry;
import io.byssus.signals.state.Step.Result;
import io.byssus.signals.state.Step.Row;
import io.byssus.signals.values.ItemVersion;
import java.nio.ByteBuffer;
import java.util.function.ToLongFunction;

/**
 * Writes the items of one key of an Aggregate to its namespace, during one {@link Step}. If the
 * step has a {@link Commit}, the version that it ends stays there for {@code keepFor}.
 */
final class ItemVersions {
  private static final int ITEMS_TABLE = 1;

  /** From the position of an item to the {@link Commit} of its current version. */
  private static final int SINCE = 10;

  /** From the end of a version and its position to an {@link Ended}. */
  private static final int ENDED = 11;

  /** The {@link Backlog} of ended versions that may belong to forgotten users. */
  private static final int UNSCRUBBED = 12;

  private final AggregateSpec spec;
  private final KeyState state;
  private final Step step;

  private record Ended(long timeMs, long sinceMs, String id) {
    static Ended read(byte[] bytes) {
      ByteBuffer in = ByteBuffer.wrap(bytes);
      return new Ended(in.getLong(), in.getLong(), Encoder.getText(in));
    }

    byte[] toBytes() {
      return new Encoder().putLong(timeMs).putLong(sinceMs).putText(id).toBytes();
    }
  }

  ItemVersions(AggregateSpec spec, KeyState state, Step step) {
    this.spec = spec;
    this.state = state;
    this.step = step;
  }

  /**
   * Replaces the item at a position.
   *
   * @param before null if there was none, or if the step has no commit
   * @param after null to delete it
   */
  void replace(byte[] position, String id, Item before, Item after) {
    long timeMs = Keys.number(position);
    Commit commit = before == null ? step.commit : end(position, before);
    if (after == null) {
      discard(position);
      step.delete(row(SignalKey.at(timeMs, id)));
    } else if (commit == null) {
      put(ItemVersion.ofEvent(timeMs, id, after.inputs()));
    } else {
      state.section(SINCE).put(position, commit.toBytes());
      put(
          new ItemVersion(
              timeMs, id, after.inputs(), commit.timeMs(), ItemVersion.CURRENT, commit.snapshot()));
    }
  }

  /** Ends the current version, and returns the commit of its successor. */
  private Commit end(byte[] position, Item item) {
    Commit since = Commit.read(state.section(SINCE).get(position));
    long untilMs = Math.max(since.timeMs(), step.commit.timeMs());
    if (untilMs == since.timeMs()) {
      // No time lies between the two commits.
      return since;
    }
    long timeMs = Keys.number(position);
    put(
        new ItemVersion(
            timeMs, item.id(), item.inputs(), since.timeMs(), untilMs, since.snapshot()));
    state
        .section(ENDED)
        .put(
            Keys.concat(Keys.of(untilMs), position),
            new Ended(timeMs, since.timeMs(), item.id()).toBytes());
    retention().schedule(untilMs, step);
    return new Commit(untilMs, false);
  }

  private void put(ItemVersion version) {
    long anchorMs = Math.min(version.timeMs() + spec.longestMs(), version.untilMs());
    step.put(row(version.sortKey()), new Result(version.toJson(), anchorMs));
  }

  /** Deletes the state of an item that has expired or was forgotten. */
  void discard(byte[] position) {
    state.section(SINCE).delete(position);
  }

  /** Deletes the versions that ended more than {@code keepFor} ago. */
  void expire(long nowMs) {
    for (Entry entry : state.section(ENDED).range(Keys.FIRST, Keys.LAST)) {
      if (!retention().appliesAt(nowMs)
          || entry.timeMs() >= retention().horizon(nowMs)
          || step.mustYield()) {
        retention().schedule(entry.timeMs(), step);
        return;
      }
      delete(entry);
      step.spend(entry.value().length);
    }
  }

  /**
   * The work of deleting the ended versions of forgotten users.
   *
   * @param forgottenMs returns the time up to which the user of an id is forgotten
   */
  Backlog unscrubbed(ToLongFunction<String> forgottenMs) {
    return new Backlog(
        state.section(UNSCRUBBED),
        state.section(ENDED),
        entry -> {
          Ended version = Ended.read(entry.value());
          if (Math.min(version.timeMs(), version.sinceMs())
              <= forgottenMs.applyAsLong(version.id())) {
            delete(entry);
          }
          return true;
        });
  }

  /** Removes deleted keys from the key's head, where they may name a forgotten user. */
  void tightenBounds() {
    state.section(SINCE).tightenBounds();
    state.section(ENDED).tightenBounds();
  }

  private void delete(Entry entry) {
    Ended version = Ended.read(entry.value());
    state.section(ENDED).delete(entry.key());
    step.delete(row(ItemVersion.endedKey(version.timeMs(), version.id(), entry.timeMs())));
  }

  private Retention retention() {
    return new Retention(spec.keepFor().plus(AggregateSpec.READ_MARGIN).toMillis());
  }

  private Row row(String sortKey) {
    return Row.of(ITEMS_TABLE, state.key, sortKey);
  }
}
