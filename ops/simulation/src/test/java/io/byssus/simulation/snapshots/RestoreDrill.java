package io.byssus.simulation.snapshots;

import io.byssus.simulation.snapshots.Folder.BackupFile;
import io.byssus.simulation.snapshots.Folder.Key;
import io.byssus.simulation.snapshots.Folder.Manifest;
import io.byssus.simulation.snapshots.Folder.Reference;
import java.util.List;

/**
 * The command {@code init --from-backup} while the source cluster keeps running. It copies a backup
 * and the log after it, and then runs a second cluster that takes snapshots and collects garbage.
 */
final class RestoreDrill {
  private final ModelCluster source;
  private final World world;
  private final int clusterId;
  private final Folder target;
  private final BackupFile file;
  private final Snapshot backup;
  private final int highestIncarnation;
  private final int incarnation;
  private boolean repeated;
  private int leader;

  private RestoreDrill(ModelCluster source, List<BackupFile> files) {
    this.source = source;
    world = source.world;
    clusterId = world.nextId();
    target = world.follows(Rule.NEW_CLUSTER_ID) ? new Folder(clusterId) : source.store;
    file = world.oneIn(2) ? files.get(files.size() - 1) : world.any(files);
    backup = file.snapshot();
    highestIncarnation = files.stream().mapToInt(BackupFile::incarnation).max().orElseThrow();
    incarnation =
        1 + (world.follows(Rule.ABOVE_ALL_BACKUPS) ? highestIncarnation : file.incarnation());
  }

  /** Starts a drill with a random backup file, if there is any. */
  static void start(ModelCluster source) {
    List<BackupFile> files = List.copyOf(source.store.backupFiles.values());
    if (!files.isEmpty()) {
      source.world.labelled("drill", new RestoreDrill(source, files)::readManifest);
    }
  }

  private void readManifest() {
    Manifest manifest = source.store.manifest(backup);
    if (manifest == null) {
      fail(backup.manifest());
    } else {
      source.later(() -> copy(manifest, 0));
    }
  }

  private void copy(Manifest manifest, int index) {
    if (index == manifest.references().size()) {
      target.put(backup.manifest(), manifest);
      copyTail();
      return;
    }
    Reference reference = manifest.references().get(index);
    // A repeated command skips the objects that an earlier attempt has copied.
    if (target.has(reference.key()) || copyObject(reference)) {
      source.later(() -> copy(manifest, index + 1));
    } else {
      fail(reference.key());
    }
  }

  private boolean copyObject(Reference reference) {
    Integer hash = source.store.hash(reference.key());
    if (hash == null) {
      return false;
    }
    boolean accepted = hash == reference.hash() || !world.follows(Rule.COPY_CHECKS_HASHES);
    if (accepted || !world.follows(Rule.CHECK_BEFORE_PUT)) {
      target.put(reference.key(), hash);
    }
    return accepted;
  }

  private void fail(Key object) {
    boolean expired = !source.state.catalog().contains(backup);
    Invariant.DRILL_RESTORES_OR_FAILS.require(expired || !source.scenario.damage().sparesStore());
    world.note(Milestone.DRILL_FAILED, object);
    if (!repeated) {
      repeated = true;
      source.later(this::readManifest);
    }
  }

  /** A deposed leader still stores its tail, but cannot initialise the cluster. */
  private void copyTail() {
    int term = ++leader;
    if (world.oneIn(3)) {
      leader++;
      source.later(this::copyTail);
    }
    new TailCopy(
            source,
            target,
            file,
            origin -> {
              if (term == leader) {
                runCluster(origin);
              }
            })
        .start();
  }

  private void runCluster(Snapshot origin) {
    Invariant.INCARNATIONS_RISE.require(incarnation > highestIncarnation);
    Invariant.DRILL_RESTORES_OR_FAILS.require(target.isIntact(origin));
    Scenario scenario = Scenario.ofDrill(world.now());
    ModelCluster cluster = new ModelCluster(world, clusterId, scenario, target);
    cluster.log().seal();
    cluster.startLog(incarnation, origin.inNewCluster());
    cluster.start();
    cluster.every(3, cluster::write);
    world.after(scenario.end() - world.now(), () -> verify(cluster, origin));
  }

  private void verify(ModelCluster cluster, Snapshot origin) {
    Head head = cluster.listed().get(0).replica.head;
    Invariant.DRILL_RESTORES_OR_FAILS.require(
        head != null && head.offset() > 0 && head.contents().contains(origin.head().contents()));
    world.note(Milestone.DRILL_SUCCEEDED, origin);
  }
}
