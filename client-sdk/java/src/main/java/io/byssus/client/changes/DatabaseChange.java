package io.byssus.client.changes;

import java.time.Instant;
import java.util.Optional;

/**
 * What happened to a row or a table.
 *
 * @param kind what
 * @param table the table, as DATABASE.TABLE or KIND/NAME
 * @param key the row's primary key, a JSON object; empty where the change is the table's
 * @param before the row before, a JSON object; empty where there was none or it is not known
 * @param after the row after, a JSON object; empty where there is none
 * @param committed when it was committed, by the database's clock; of a snapshot's row, when it was
 *     read
 * @param snapshot whether a snapshot read the row, and nothing happened to it now
 * @param replayed whether this subscriber had the change before, from an earlier generation of the
 *     change source
 * @param generation the generation of the change source
 * @param partition the partition of the table's topic
 * @param offset the place there: it only rises within generation, table and partition
 * @param snapshotBegin see {@link ChangeKind#SNAPSHOT_ENDED}; else 0
 * @param beforeUnknown whether {@code before} is empty although a written row may have existed,
 *     because the source does not report it
 * @param expires when a written row expires; empty if it does not. No change is sent at that time.
 */
public record DatabaseChange(
    ChangeKind kind,
    String table,
    String key,
    String before,
    String after,
    Instant committed,
    boolean snapshot,
    boolean replayed,
    int generation,
    int partition,
    long offset,
    long snapshotBegin,
    boolean beforeUnknown,
    Optional<Instant> expires) {

  /**
   * Whether something happened that the subscriber did not know. Whoever acts on events looks at
   * these alone; whoever keeps a copy applies every change.
   */
  public boolean isEvent() {
    return kind != ChangeKind.SNAPSHOT_ENDED && !snapshot && !replayed;
  }
}
