package io.byssus.views.pipeline;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.byssus.expressions.JsonValues;
import io.byssus.keys.RowKey;
import io.byssus.testkit.Seed;
import io.byssus.views.pipeline.ModelViews.PlannedView;
import io.byssus.views.spec.ViewTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A database, the tasks of a view and the store, which take turns at random: between any two reads,
 * writes and commits others may go on, take over, or have been thought dead. In the end every
 * document must be what the database says, and until then none may go back.
 */
final class ViewModel {
  static final int PAGE_SIZE = 2;
  private static final int PARTITIONS = 2;

  final RandomGenerator random;
  final PlannedView view;
  final ModelStore rows;
  final ModelStore served;
  final ModelTopic<ModelDatabase.Change> changes = new ModelTopic<>(PARTITIONS);
  final ModelTopic<ReferencePage> pages = new ModelTopic<>(PARTITIONS);
  final ModelTopic<RowKey> notifications = new ModelTopic<>(PARTITIONS);
  final ModelTopic<Result> results = new ModelTopic<>(PARTITIONS);

  /** Changes up to here, by partition, belong to the first load. */
  final int[] quietUntil = new int[PARTITIONS];

  /** What two machines remember that own a partition in turn, if they do not forget it. */
  final List<List<EmittedDocuments>> machines = new ArrayList<>();

  /** Empty for {@code atomicity: row}. */
  Optional<ModelEpochs> epochs = Optional.empty();

  private final Set<ViewRule> leftOut;
  private final Optional<List<String>> trace;
  private final ModelDatabase database;
  private final List<ViewTable> tables;
  private final List<ModelTask<?>> tasks = new ArrayList<>();
  private final Map<RowKey, Map<String, Long>> newestSeen = new HashMap<>();
  private final List<ModelWait> waits = new ArrayList<>();
  private long now;
  private int takeovers;

  /** A document as it was emitted, and the versions of the records that it was computed from. */
  record Result(RowKey id, Optional<ByteString> document, Map<String, Long> seen) {}

  /** A served document is not what it must be. */
  static final class Wrong extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Wrong(String message) {
      super(message, null, false, false);
    }
  }

  private ViewModel(
      List<PlannedView> views, Seed seed, Set<ViewRule> leftOut, Optional<List<String>> trace) {
    this.random = seed.random();
    this.leftOut = leftOut;
    this.trace = trace;
    this.view = views.get(random.nextInt(views.size()));
    this.tables = view.plan().tables();
    this.database = new ModelDatabase(random);
    this.rows = new ModelStore(random);
    this.served = new ModelStore(random);
    for (int p = 0; p < PARTITIONS; p++) {
      machines.add(List.of(new EmittedDocuments(), new EmittedDocuments()));
      tasks.add(new ModelIndexer(this, p));
      tasks.add(new ModelPager(this, p));
      tasks.add(new ModelWorker(this, p));
      tasks.add(new ModelSink(this, p));
    }
  }

  /**
   * One run.
   *
   * @param leftOut rules that are not kept
   * @param trace is given what happens, for people
   * @throws Wrong where a document is not what it must be
   */
  static void run(Seed seed, Set<ViewRule> leftOut, Optional<List<String>> trace) {
    new ViewModel(ModelViews.ALL, seed, leftOut, trace).run();
  }

  /** One run with all rules, of a view that joins through the index of values. */
  static void runByValue(Seed seed) {
    new ViewModel(ModelViews.BY_VALUE, seed, Set.of(), Optional.empty()).run();
  }

  /** One run of a view with {@code atomicity: transaction}. */
  static void runInEpochs(List<PlannedView> views, Seed seed, Set<ViewRule> leftOut) {
    var model = new ViewModel(views, seed, leftOut, Optional.empty());
    model.epochs = Optional.of(new ModelEpochs(model));
    model.commit(List.of());
    model.epochs.get().elect(model.tasks);
    model.run();
  }

  boolean keeps(ViewRule rule) {
    return !leftOut.contains(rule);
  }

  boolean keepsAll() {
    return leftOut.isEmpty();
  }

  boolean mayFail() {
    return takeovers > 0;
  }

  private void run() {
    trace(() -> "view: " + view.spec());
    takeovers = random.nextInt(random.nextInt(10) == 0 ? 10 : 4);
    int transactions = 1 + random.nextInt(8);
    int lag = 1 + random.nextInt(30);
    int pace = 1 + random.nextInt(60);
    boolean quiet = random.nextInt(3) == 0;
    if (quiet) {
      for (int n = 1 + random.nextInt(5); n > 0; n--) {
        commit(database.transaction(tables));
      }
      for (int p = 0; p < PARTITIONS; p++) {
        quietUntil[p] = changes.partitions.get(p).size();
      }
    }
    int backfills = quiet ? 1 : random.nextInt(2);
    while (true) {
      now++;
      if (transactions > 0 && random.nextInt(pace) == 0) {
        transactions--;
        commit(database.transaction(tables));
        if (!quiet && (keepsAll() || !keeps(ViewRule.WAIT_EACH_LEVEL))) {
          waits.add(new ModelWait(this, database.outdated()));
        }
        if (random.nextInt(5) == 0) {
          ViewTable table = tables.get(random.nextInt(tables.size()));
          database.readAgain(table).ifPresent(change -> commit(List.of(change)));
        }
      }
      if (backfills > 0 && random.nextInt(quiet ? 5 : 100) == 0 && isLoaded()) {
        backfills--;
        notifyAll(view.plan().root().table());
      }
      if (random.nextInt(lag) == 0) {
        rows.replicate();
      }
      epochs.filter(any -> random.nextInt(8) == 0).ifPresent(ModelEpochs::step);
      Optional<ModelTask<?>> next = next();
      if (next.isPresent()) {
        take(next.get());
        waits.removeIf(this::hasEnded);
      } else if (transactions == 0
          && (backfills == 0 || !quiet)
          && epochs.map(ModelEpochs::isAtEnd).orElse(true)
          && tasks.stream().noneMatch(ModelTask::isBusy)) {
        compare();
        return;
      }
    }
  }

  private boolean hasEnded(ModelWait wait) {
    if (!wait.advance()) {
      return false;
    }
    for (RowKey key : keys()) {
      if (document(key).filter(wait::isStale).isPresent()) {
        throw new Wrong("document " + key.partitionKey() + " is stale after a wait");
      }
    }
    return true;
  }

  private Optional<Map<String, Object>> document(RowKey key) {
    return served
        .get(key.partitionKey(), "", true)
        .value()
        .map(json -> JsonValues.readObject(json.toByteArray()));
  }

  /** Any task that has something to do and is awake. */
  private Optional<ModelTask<?>> next() {
    int start = random.nextInt(tasks.size());
    for (int i = 0; i < tasks.size(); i++) {
      ModelTask<?> task = tasks.get((start + i) % tasks.size());
      if (task.asleepUntil <= now && task.isBusy()) {
        return Optional.of(task);
      }
    }
    return Optional.empty();
  }

  private void take(ModelTask<?> task) {
    if (takeovers > 0 && random.nextInt(20) == 0) {
      takeovers--;
      if (epochs.isEmpty() || !ModelEpochs.belongsToOwner(task)) {
        takeOver(task);
      } else {
        tasks.stream().filter(ModelEpochs::belongsToOwner).toList().forEach(this::takeOver);
        epochs.get().elect(tasks);
      }
      return;
    }
    task.advance(random.nextInt(4) == 0 ? 1 + random.nextInt(10) : 1);
    if (task.ended) {
      tasks.remove(task);
    } else if (random.nextInt(20) == 0) {
      task.asleepUntil = now + random.nextInt(200);
    }
  }

  /** Another task gets the partition. This one is dead, or only slow. */
  private void takeOver(ModelTask<?> old) {
    if (old.topic.owners[old.partition] != old.owner) {
      return;
    }
    old.topic.owners[old.partition]++;
    tasks.add(successor(old));
    boolean dead = random.nextBoolean();
    old.trace(() -> "is replaced, and " + (dead ? "dead" : "goes on"));
    if (dead) {
      tasks.remove(old);
    } else {
      old.asleepUntil = now + random.nextInt(200);
    }
  }

  private ModelTask<?> successor(ModelTask<?> old) {
    if (old instanceof ModelIndexer) {
      return new ModelIndexer(this, old.partition);
    }
    if (old instanceof ModelPager) {
      return new ModelPager(this, old.partition);
    }
    return old instanceof ModelWorker
        ? new ModelWorker(this, old.partition)
        : new ModelSink(this, old.partition);
  }

  private void commit(List<ModelDatabase.Change> transaction) {
    trace(() -> "the database commits " + transaction);
    transaction.forEach(change -> changes.append(change.table().table() + change.key(), change));
    epochs.ifPresent(cuts -> cuts.commit(Maps.toMap(keys(), this::expected)));
  }

  private Optional<Map<String, Object>> expected(RowKey key) {
    return database.document(view.spec(), Long.parseLong(key.partitionKey()));
  }

  private boolean isLoaded() {
    return IntStream.range(0, PARTITIONS).allMatch(p -> changes.committed[p] >= quietUntil[p]);
  }

  /** A backfill: notifies the id of every root row. */
  private void notifyAll(int root) {
    for (RowKey key : keys()) {
      if (rows.get(new RowId(root, key).text(), "", true).value().isPresent()) {
        notify("the backfill", key);
      }
    }
  }

  private static List<RowKey> keys() {
    return IntStream.rangeClosed(1, ModelDatabase.KEYS)
        .mapToObj(key -> new RowKey(Integer.toString(key), ""))
        .toList();
  }

  boolean notify(String who, RowKey document) {
    trace(() -> who + " notifies " + document.partitionKey());
    notifications.append(document, document);
    return true;
  }

  /** Serves a document; no row that it shows may be older than in what was served before. */
  boolean serve(Result result, long version) {
    String key = result.id().partitionKey();
    Optional<ByteString> before = served.get(key, "", true).value();
    boolean changed =
        served.write(key, "", version, result.document(), keeps(ViewRule.RESULT_VERSION))
            && !before.equals(result.document());
    trace(
        () -> "document " + key + " version " + version + (changed ? " is served" : " is no news"));
    Map<String, Long> newest = newestSeen.computeIfAbsent(result.id(), id -> new HashMap<>());
    if (changed) {
      epochs.ifPresent(cuts -> cuts.check(result.id(), document(result.id())));
      result
          .seen()
          .forEach(
              (record, seen) -> {
                if (seen < newest.getOrDefault(record, 0L)) {
                  throw new Wrong("document " + key + " goes back: " + record + " is older");
                }
              });
      result.seen().forEach((record, seen) -> newest.merge(record, seen, Math::max));
    }
    return true;
  }

  private void compare() {
    for (RowKey key : keys()) {
      Optional<Map<String, Object>> is = document(key);
      Optional<Map<String, Object>> must = expected(key);
      if (!is.equals(must)) {
        throw new Wrong("document " + key.partitionKey() + " is " + is + ", must be " + must);
      }
    }
  }

  void trace(Supplier<String> what) {
    trace.ifPresent(lines -> lines.add(now + " " + what.get()));
  }
}
