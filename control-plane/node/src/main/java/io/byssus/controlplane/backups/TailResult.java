package io.byssus.controlplane.backups;

import io.byssus.controlplane.leader.ShardProblems;
import io.byssus.controlplane.state.ReplayedBackup;
import io.byssus.proto.admin.v1.LogReplay;
import io.byssus.proto.internal.v1.BackupFile;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The backup that a restore initialises the cluster with, and the report for the operator. */
record TailResult(BackupFile file, LogReplay report) {
  /** The log is not replayed, for a reason. */
  static TailResult without(BackupFile file, String reason) {
    String note =
        "Writes and administrative changes since %s are not restored. The log was not replayed: %s."
            .formatted(started(file), reason);
    return new TailResult(file, LogReplay.newBuilder().addNotes(note).build());
  }

  /**
   * Combines the tails.
   *
   * @param tails one for each shard, in order
   * @param readMs a time before the ends of the tails were read
   * @param continued whether the log has writes after these ends
   */
  static TailResult of(BackupFile file, List<ShardTail> tails, long readMs, boolean continued) {
    Map<Integer, String> problems = new TreeMap<>();
    tails.forEach(
        tail -> tail.problem().ifPresent(why -> problems.put(tail.origin().getShard(), why)));
    if (tails.stream().allMatch(tail -> tail.namespaces().isEmpty())) {
      return without(file, ShardProblems.text(problems));
    }
    ReplayedBackup replayed =
        new ReplayedBackup(
            file,
            tails.stream().flatMap(tail -> tail.namespaces().stream()).toList(),
            problems.isEmpty());
    long writes = tails.stream().mapToLong(ShardTail::writes).sum();
    LogReplay.Builder report =
        LogReplay.newBuilder()
            .setComplete(problems.isEmpty())
            .addNotes(
                String.format(
                    Locale.ROOT,
                    "Replayed %,d %s from topic %s, as of %s. Administrative changes since %s are"
                        + " not restored.",
                    writes,
                    writes == 1 ? "write" : "writes",
                    file.getState().getMap().getCluster().getLog().getTopic(),
                    Instant.ofEpochMilli(readMs),
                    started(file)));
    if (!problems.isEmpty()) {
      report.addNotes(
          "%d of %d shards lack writes since the backup: %s."
              .formatted(problems.size(), tails.size(), ShardProblems.text(problems)));
    }
    report
        .addAllNotes(replayed.notes())
        .addNotes(
            continued
                ? "The old cluster still accepts writes, which are not restored. Unless this is a"
                    + " drill, stop its dispatchers, and restore again into empty data directories."
                : "If a dispatcher of the old cluster still runs, the writes that it accepts from"
                    + " now on are not restored.");
    BackupFile.Builder extended = replayed.file().toBuilder();
    extended
        .getBackupBuilder()
        .clearSnapshots()
        .addAllSnapshots(tails.stream().map(ShardTail::origin).toList());
    return new TailResult(extended.build(), report.build());
  }

  private static String started(BackupFile file) {
    return "backup %d (%s)"
        .formatted(
            file.getBackup().getNumber(), Instant.ofEpochMilli(file.getBackup().getStartedMs()));
  }
}
