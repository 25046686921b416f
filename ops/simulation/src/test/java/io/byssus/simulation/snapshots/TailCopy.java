package io.byssus.simulation.snapshots;

import io.byssus.simulation.snapshots.Database.Sst;
import io.byssus.simulation.snapshots.Folder.BackupFile;
import io.byssus.simulation.snapshots.Folder.Key;
import io.byssus.simulation.snapshots.Folder.Manifest;
import io.byssus.simulation.snapshots.Folder.Reference;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * One leader's attempt to add the source's log after a backup to the backup's copy. Meanwhile the
 * source appends, trims, loses records and replaces its log.
 */
final class TailCopy {
  private static final int RECORDS_PER_STEP = 8;

  /** The name of the tail's file, which no replica's file has. */
  private static final int TAIL = Integer.MAX_VALUE;

  private final ModelCluster source;
  private final World world;
  private final Folder target;
  private final BackupFile file;
  private final Snapshot backup;
  private final Topic log;
  private final Topic current;
  private final Manifest base;
  private final int end;
  private final Contents acknowledged;
  private final Consumer<Snapshot> onOrigin;

  /**
   * Fixes the end of the tail.
   *
   * @param onOrigin receives the origin of the new log, with or without a tail
   */
  TailCopy(ModelCluster source, Folder target, BackupFile file, Consumer<Snapshot> onOrigin) {
    this.source = source;
    this.world = source.world;
    this.target = target;
    this.file = file;
    this.onOrigin = onOrigin;
    backup = file.snapshot();
    log = source.topic(file.incarnation());
    end = log.end().offset();
    base = target.manifest(backup);
    current = source.log();
    acknowledged = current.end().contents();
  }

  void start() {
    boolean replaced = source.state.incarnation > file.incarnation();
    boolean ofEarlierLog = backup.head().incarnation() < file.incarnation();
    if (replaced && world.follows(Rule.NO_TAIL_OF_REPLACED_LOG)
        || ofEarlierLog && world.follows(Rule.NO_TAIL_FOR_EARLIER_SNAPSHOT)) {
      giveUp("the log was replaced");
    } else {
      read(backup.head());
    }
  }

  private void read(Head from) {
    int overlap = world.follows(Rule.TAIL_NEEDS_LAST_RECORD) ? 1 : 0;
    if (log.isGone() || log.start() > 0 && from.offset() < log.start() + overlap) {
      giveUp("the log lacks the records");
    } else if (from.offset() > log.end().offset()
        || log.contradicts(from) && world.follows(Rule.TAIL_COMPARES_EPOCH)) {
      giveUp("the log has diverged");
    } else if (from.offset() >= end) {
      store(from);
    } else if (log.end().offset() < end) {
      giveUp("the log has lost its end");
    } else {
      Head head = from;
      for (int i = 0; i < RECORDS_PER_STEP && head.offset() < end; i++) {
        head = log.apply(head);
      }
      Head reached = head;
      source.later(() -> read(reached));
    }
  }

  private void giveUp(String why) {
    boolean continues =
        source.log() == log
            && !log.isGone()
            && !log.hasLostTail()
            && backup.head().incarnation() == file.incarnation()
            && source.state.floor <= backup.head().offset();
    Invariant.A_SURVIVING_LOG_IS_REPLAYED.require(!continues);
    world.note(Milestone.TAIL_LEFT_OUT, why);
    onOrigin.accept(backup);
  }

  private void store(Head head) {
    // After a loss during the copy, the log's new history is as valid as the one at the start.
    Contents contents = head.contents();
    Invariant.REPLAY_YIELDS_THE_LOG.require(
        contents == acknowledged
            || contents.contains(backup.head().contents())
                && current.hasLostTail()
                && current.end().contents().contains(contents));
    int attempt = world.follows(Rule.TAIL_HAS_OWN_FOLDER) ? world.nextId() : 0;
    Sst tail = new Sst(TAIL, contents.writes());
    Key object = new Key(backup.sequence(), attempt, TAIL);
    Key manifest = new Key(backup.sequence(), attempt, Key.MANIFEST);
    List<Reference> references = new ArrayList<>(base.references());
    references.add(new Reference(object, tail.hash()));
    List<Sst> files = new ArrayList<>(base.source().files());
    files.add(tail);
    source.later(
        () -> {
          target.put(object, tail.hash());
          source.later(
              () -> {
                target.put(manifest, new Manifest(references, new Database(head, files)));
                world.note(Milestone.TAIL_COPIED, head);
                onOrigin.accept(backup.withTail(manifest, head));
              });
        });
  }
}
