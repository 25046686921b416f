package io.byssus.controlplane.state;

import static io.byssus.controlplane.state.ReplaceWorld.DISPATCHERS;
import static io.byssus.controlplane.state.ReplaceWorld.NAME;
import static io.byssus.controlplane.state.ReplaceWorld.SERVERS;
import static io.byssus.controlplane.state.ReplaceWorld.SHARDS;
import static io.byssus.controlplane.state.ReplaceWorld.id;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.controlplane.state.ReplaceWorld.Entry;
import io.byssus.controlplane.state.ReplaceWorld.Kind;
import io.byssus.controlplane.state.ReplaceWorld.Rule;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.ReplaceCommand.Step;
import io.byssus.testkit.Seed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** One random run of loads, reads, rollbacks, backups and faults in a {@link ReplaceWorld}. */
final class ReplaceScenario {
  private static final int STEPS = 600;
  private static final int RECORDS_PER_SHARD = 2;

  enum Invariant {
    READS_USE_ONE_TABLE,
    READS_ARE_COMPLETE,
    THE_NAMED_TABLE_IS_COMPLETE,
    NO_LOAD_OVERTAKES_A_SWITCH,
    A_RETURNED_COMMIT_IS_VISIBLE,
    RESTORES_ARE_COMPLETE,
    NOTHING_IS_LEFT_BEHIND
  }

  static final class Violation extends AssertionError {
    private static final long serialVersionUID = 1L;
    final Invariant invariant;

    Violation(Invariant invariant) {
      super("violated: " + invariant);
      this.invariant = invariant;
    }
  }

  private static final class Loader {
    int table;
    int switchesAtStart;
    int written;
  }

  private final ReplaceWorld world;
  private final List<Loader> loaders = new ArrayList<>();

  /** The number of records in each shard of a complete table. */
  private final Map<Integer, Integer> sizes = new HashMap<>();

  /** The tables from which the running read has read its shards. */
  private final List<Integer> read = new ArrayList<>();

  private final List<List<Entry>> snapshots = new ArrayList<>();
  private long backupStartedMs;
  int switches;
  int reads;
  int restores;

  ReplaceScenario(Seed seed, Set<Rule> off) {
    world = new ReplaceWorld(seed.random(), off);
  }

  void run() {
    for (int i = 0; i < STEPS; i++) {
      int named = world.currentId();
      step(world.random.nextInt(200));
      switches += named == world.currentId() ? 0 : 1;
      for (List<Entry> shard : world.log) {
        check(isComplete(shard, world.currentId()), Invariant.THE_NAMED_TABLE_IS_COMPLETE);
      }
    }
    world.now += ReplaceWorld.KEEP_MS;
    world.stepLeader();
    long active = world.image().namespaces().stream().filter(ClusterImage::isActive).count();
    check(active == 1, Invariant.NOTHING_IS_LEFT_BEHIND);
  }

  private void step(int dice) {
    if (dice < 60) {
      stepLoader();
    } else if (dice < 100) {
      stepServer();
    } else if (dice < 140) {
      world.maps.put(world.any(dice < 120 ? SERVERS : DISPATCHERS), world.image());
    } else if (dice < 170) {
      stepRead();
    } else if (dice < 182) {
      world.stepLeader();
    } else if (dice < 187) {
      stepBackup();
    } else if (dice < 191) {
      int toId = ReplaceRules.previous(world.image(), current()).map(ReplaceWorld::id).orElse(0);
      world.submit(Step.ROLL_BACK, world.random.nextBoolean() ? 0 : toId);
    } else {
      fault(dice - 191);
    }
  }

  private void fault(int dice) {
    if (dice < 4) {
      String server = world.any(SERVERS);
      world.submit(Commands.change(server, dice > 0, world.now));
    } else if (dice < 6) {
      world.now += world.random.nextLong(ReplaceWorld.KEEP_MS / 2);
    } else if (dice == 6 && !loaders.isEmpty()) {
      Loader killed = loaders.remove(world.random.nextInt(loaders.size()));
      if (world.random.nextBoolean()) {
        world.submit(Step.ABORT, killed.table);
      }
    } else if (dice == 7 && backupStartedMs == 0) {
      world.recoverLog();
    } else if (dice == 8 && world.random.nextInt(4) == 0) {
      world.submit(Commands.delete(NAME, ReplaceWorld.KEEP_MS, world.now));
      world.submit(Commands.namespace(NAME));
    }
  }

  private void stepServer() {
    String server = world.any(SERVERS);
    if (world.image().node(server).orElseThrow().getUp()) {
      world.stepServer(server, world.random.nextInt(SHARDS));
    }
  }

  private void stepLoader() {
    if (loaders.isEmpty() || (loaders.size() < 4 && world.random.nextInt(12) == 0)) {
      Loader started = new Loader();
      started.table = world.state.nextNamespaceId();
      started.switchesAtStart = switches;
      world.submit(Step.START, 0);
      sizes.put(started.table, RECORDS_PER_SHARD);
      loaders.add(started);
      return;
    }
    Loader loader = world.any(loaders);
    if (loader.written < SHARDS * RECORDS_PER_SHARD) {
      world.log.get(loader.written++ % SHARDS).add(new Entry(Kind.WRITE, loader.table));
    } else if (!world.submit(Step.SEAL, loader.table) || commit(loader)) {
      loaders.remove(loader);
    }
  }

  /** The leader's part of a commit. Returns whether the commit has ended. */
  private boolean commit(Loader loader) {
    ClusterImage image = world.image();
    NamespaceEntry loaded = image.namespace(loader.table).orElseThrow();
    if (Replacements.isStaging(loaded)) {
      if (!world.follows(Rule.WAIT_FOR_REPLICAS)
          || ReplacePlanner.obstacle(image, loaded, world, world.now).isEmpty()) {
        boolean switched = world.submit(Step.SWITCH, loader.table);
        check(
            !switched || loader.switchesAtStart == switches, Invariant.NO_LOAD_OVERTAKES_A_SWITCH);
      }
      return false;
    }
    if (world.follows(Rule.WAIT_FOR_DISPATCHERS)
        && ReplacePlanner.dispatcherBehind(image, loaded, world, world.now).isPresent()) {
      return false;
    }
    long waited = world.now - loaded.getReplacement().getRoleMs();
    if (loader.table == world.currentId() && waited < ReplacePlanner.STRAGGLER_TIMEOUT_MILLIS) {
      for (String dispatcher : DISPATCHERS) {
        int seen = id(world.maps.get(dispatcher).namespace(NAME).orElseThrow());
        check(seen == loader.table, Invariant.A_RETURNED_COMMIT_IS_VISIBLE);
      }
    }
    return true;
  }

  /** Reads the next shard of an export, through any dispatcher and any server. */
  private void stepRead() {
    ClusterImage map = world.maps.get(world.any(DISPATCHERS));
    NamespaceEntry named = map.namespace(NAME).orElseThrow();
    int table = read.isEmpty() || !world.follows(Rule.PIN_THE_ID) ? id(named) : read.get(0);
    boolean readable =
        table == id(named)
            || map.namespace(table)
                .filter(entry -> ClusterImage.isActive(entry) && Replacements.isReadOnly(entry))
                .filter(entry -> Replacements.isKeptBeside(entry, named))
                .isPresent();
    String server = world.any(SERVERS);
    if (!readable) {
      read.clear();
    } else if (world.serves(server, read.size(), table)) {
      check(isComplete(world.replica(server, read.size()), table), Invariant.READS_ARE_COMPLETE);
      read.add(table);
      check(read.get(0) == table, Invariant.READS_USE_ONE_TABLE);
    }
    if (read.size() == SHARDS) {
      read.clear();
      reads++;
    }
  }

  private void stepBackup() {
    if (backupStartedMs == 0) {
      world.submit(CatalogCommands.startBackup(true, CatalogCommands.KEEP_MS).build());
      backupStartedMs = world.now;
    } else if (snapshots.size() < SHARDS) {
      snapshots.add(List.copyOf(world.log.get(snapshots.size())));
    } else {
      restore();
      snapshots.clear();
      backupStartedMs = 0;
      Changes stored = Changes.NONE.with(world.state.catalog().withoutBackups(backup -> true));
      world.state = ControlPlaneStateMachine.replay(world.state, stored);
    }
  }

  /** Checks every table that a cluster restored from the backup would serve or roll back to. */
  private void restore() {
    long startedMs = world.follows(Rule.REVERT_IN_BACKUP) ? backupStartedMs : Long.MAX_VALUE;
    ControlPlaneState empty = ControlPlaneState.initial();
    Changes changes = RestoredState.of(empty, world.state.toBackup(), startedMs, world.now);
    ClusterImage restored = ControlPlaneStateMachine.replay(empty, changes).image();
    Optional<NamespaceEntry> named = restored.namespace(NAME);
    check(named.isPresent(), Invariant.RESTORES_ARE_COMPLETE);
    for (NamespaceEntry entry : restored.namespaces()) {
      for (List<Entry> shard : snapshots) {
        check(
            !ClusterImage.isActive(entry) || isComplete(shard, id(entry)),
            Invariant.RESTORES_ARE_COMPLETE);
      }
    }
    restores++;
  }

  private NamespaceEntry current() {
    return world.image().namespace(NAME).orElseThrow();
  }

  private boolean isComplete(List<Entry> entries, int table) {
    return !entries.contains(new Entry(Kind.DROP, table))
        && ReplaceWorld.records(entries, table) == sizes.getOrDefault(table, 0);
  }

  private static void check(boolean holds, Invariant invariant) {
    if (!holds) {
      throw new Violation(invariant);
    }
  }
}
