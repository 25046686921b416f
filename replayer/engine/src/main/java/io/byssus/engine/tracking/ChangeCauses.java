package io.byssus.engine.tracking;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.engine.streams.SortedStore;
import io.byssus.engine.tracking.TrackedChange.Cause;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableRecord;
import io.byssus.tables.flow.Envelope;
import java.util.function.BooleanSupplier;

/**
 * Decides whether a difference that a snapshot finds is a change in the database, or only the
 * effect of a first load or a migration. It has three keys in the store of its {@link RowTracker}.
 */
final class ChangeCauses {
  private static final byte[] LOADED = RowTracker.section(0).toBytes();

  /** A scan of the rows includes the first key of section 3. */
  private static final byte[] PENDING = RowTracker.section(4).toBytes();

  private static final byte[] HELD = RowTracker.section(5).toBytes();

  private final SortedStore store;
  private boolean firstLoad;

  /** That of the last snapshot of the whole table; empty if a row may have another schema. */
  private String schemaDigest;

  private Pending pending;

  /** Whether changes were not read, so that every difference in a snapshot is a change. */
  private boolean held;

  /** What has happened since the last snapshot with a schema digest. The name is stored. */
  private enum Pending {
    NOTHING,
    /** A snapshot with another schema has begun. */
    MIGRATION,
    /** Capture has skipped changes, so a snapshot's differences can be changes. */
    GAP
  }

  ChangeCauses(SortedStore store, boolean derived) {
    this.store = store;
    byte[] loaded = store.get(LOADED);
    this.firstLoad = derived && loaded == null;
    this.schemaDigest = loaded == null ? "" : new String(loaded, UTF_8);
    byte[] stored = store.get(PENDING);
    this.pending = stored == null ? Pending.NOTHING : Pending.valueOf(new String(stored, UTF_8));
    this.held = store.get(HELD) != null;
  }

  /** Records that changes are not read. The rows of a first snapshot are still no changes. */
  void hold() {
    if (!held && (!schemaDigest.isEmpty() || pending != Pending.NOTHING)) {
      held = true;
      store.put(HELD, new byte[0]);
    }
  }

  boolean isHeld() {
    return held;
  }

  /** Takes a control record. */
  void control(TableRecord record, Envelope envelope) {
    if (record instanceof TableRecord.EndOfSnapshot end && end.partitionKeys().isEmpty()) {
      firstLoad = false;
      saveSchemaDigest(envelope.schemaDigest());
      save(Pending.NOTHING);
      if (held && !schemaDigest.isEmpty()) {
        held = false;
        store.put(HELD, null);
      }
    } else if (record instanceof TableRecord.Watermark(String text)) {
      if (text.equals(ControlRecords.INTERRUPTED)) {
        hold();
      } else if (SkippedChanges.isWarning(text)
          && (!schemaDigest.isEmpty() || pending == Pending.MIGRATION)) {
        save(Pending.GAP);
      }
    }
  }

  /**
   * Takes the record of a row. A row that differs in a snapshot with the previous one's schema has
   * changed in the database.
   *
   * @param existed whether the tracker has the row
   * @param differs see {@link RowProjection#differs}
   */
  Cause row(Envelope envelope, boolean existed, BooleanSupplier differs, long ageMs) {
    if (!envelope.snapshot()) {
      return firstLoad ? Cause.SNAPSHOT : Cause.CHANGE;
    }
    if (!schemaDigest.isEmpty() && !schemaDigest.equals(envelope.schemaDigest())) {
      saveSchemaDigest("");
      save(pending == Pending.GAP ? pending : Pending.MIGRATION);
    }
    // An unknown row need not be new if compaction may have removed its earlier records.
    boolean comparable = existed || ageMs < MissedDeletions.COMPACTION_LAG.toMillis();
    boolean missed = held || pending == Pending.GAP;
    boolean changed = !schemaDigest.isEmpty() || (missed && (!existed || differs.getAsBoolean()));
    return comparable && changed ? Cause.CHANGE : Cause.SNAPSHOT;
  }

  private void save(Pending next) {
    if (next != pending) {
      pending = next;
      store.put(PENDING, next == Pending.NOTHING ? null : next.name().getBytes(UTF_8));
    }
  }

  private void saveSchemaDigest(String digest) {
    schemaDigest = digest;
    store.put(LOADED, digest.getBytes(UTF_8));
  }
}
