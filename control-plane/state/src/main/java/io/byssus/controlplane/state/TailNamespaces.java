package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.NamespaceRules;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Collects the namespaces that appear in one shard's log after a backup. Does no I/O, and is not
 * thread-safe.
 */
public final class TailNamespaces {
  /** An id that no namespace gets. */
  static final int NO_NAMESPACE = Integer.MAX_VALUE;

  private final ClusterImage backup;
  private final int firstNewId;

  /** The newest rules, by namespace id. */
  final NavigableMap<Integer, NamespaceRules> rules = new TreeMap<>();

  final NavigableSet<Integer> dropped = new TreeSet<>();

  /**
   * Begins at the shard's snapshot.
   *
   * @param backup the map in the backup's file
   * @param firstNewId the id of the first namespace that was created after the backup
   */
  public TailNamespaces(ClusterImage backup, int firstNewId) {
    this.backup = backup;
    this.firstNewId = firstNewId;
  }

  /**
   * Whether the next record is a write whose rules the log has lost, so that replicas halt at it.
   * Rules that are older than the backup may be in the snapshot, and are taken as present.
   */
  public boolean lacksRules(LogRecord record) {
    int id = record.getNamespaceId();
    if (!record.hasStamp() || record.hasNamespaceRules() || dropped.contains(id)) {
      return false;
    }
    long known = rules.getOrDefault(id, NamespaceRules.getDefaultInstance()).getVersion();
    return record.getRulesVersion() > known
        && backup
            .namespace(id)
            .map(entry -> record.getRulesVersion() > entry.getRules().getVersion())
            .orElse(id >= firstNewId);
  }

  /**
   * Returns the record to replay in place of the log's next record, usually the same object.
   *
   * <p>A restore undoes the deletion of a namespace whose records the backup has. Its drop and its
   * later records are redirected to an unused id, so that the shard still refuses those writes.
   */
  public LogRecord replay(LogRecord record) {
    int id = record.getNamespaceId();
    if (record.hasNamespaceDrop()) {
      dropped.add(id);
    }
    if (dropped.contains(id)
        && backup.namespace(id).filter(ReplacedBackups::hasRecords).isPresent()) {
      LogRecord.Builder redirected = record.toBuilder().setNamespaceId(NO_NAMESPACE);
      if (record.hasNamespaceRules()) {
        redirected.getNamespaceRulesBuilder().setNamespaceId(NO_NAMESPACE);
      }
      return redirected.build();
    }
    if (record.hasNamespaceRules()) {
      keepNewer(rules, record.getNamespaceRules());
    }
    return record;
  }

  static void keepNewer(Map<Integer, NamespaceRules> newest, NamespaceRules seen) {
    newest.merge(seen.getNamespaceId(), seen, (a, b) -> b.getVersion() > a.getVersion() ? b : a);
  }
}
