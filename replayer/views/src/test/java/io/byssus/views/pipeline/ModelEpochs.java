package io.byssus.views.pipeline;

import io.byssus.keys.RowKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The cuts and the owners of a view with {@code atomicity: transaction}. Each document must equal
 * the database at a commit that is not before the previous document's.
 */
final class ModelEpochs {
  private final ViewModel model;
  private final List<Commit> commits = new ArrayList<>();
  private final List<Owner> owners = new ArrayList<>();
  private final Map<RowKey, Integer> shown = new HashMap<>();
  private int announced;

  private record Commit(List<Integer> cut, Map<RowKey, Optional<Map<String, Object>>> documents) {}

  private static final class Owner {
    final List<ModelTask<?>> tasks = new ArrayList<>();
    final Set<String> changedByOthers = new HashSet<>();
    int target;
    boolean caches;
  }

  ModelEpochs(ViewModel model) {
    this.model = model;
  }

  /** Adds a cut at the ends of the topic, with the documents that the database has there. */
  void commit(Map<RowKey, Optional<Map<String, Object>>> documents) {
    commits.add(new Commit(model.changes.partitions.stream().map(List::size).toList(), documents));
  }

  static boolean belongsToOwner(ModelTask<?> task) {
    return task instanceof ModelIndexer || task instanceof ModelWorker;
  }

  /** Starts an owner with the newest indexers and workers among some tasks. */
  void elect(List<ModelTask<?>> tasks) {
    var owner = new Owner();
    tasks.stream()
        .filter(task -> belongsToOwner(task) && task.owner == owners.size())
        .forEach(owner.tasks::add);
    owner.target = model.keeps(ViewRule.RESUME_TARGET) ? announced : 0;
    owners.add(owner);
  }

  /** The offset before which a task may start a round. */
  int limit(ModelTask<?> task) {
    if (!belongsToOwner(task) || !model.keeps(ViewRule.STOP_AT_CUT)) {
      return Integer.MAX_VALUE;
    }
    Owner owner = owners.get(task.owner);
    if (task instanceof ModelIndexer) {
      return commits.get(owner.target).cut.get(task.partition);
    }
    return isAtTarget(owner) ? Integer.MAX_VALUE : 0;
  }

  private static boolean isAtTarget(Owner owner) {
    return owner.tasks.stream().noneMatch(task -> task instanceof ModelIndexer && task.isBusy());
  }

  /** Lets a random owner, which may have been replaced, start an epoch if it is not computing. */
  void step() {
    checkCache();
    int number = model.random.nextInt(owners.size());
    Owner owner = owners.get(number);
    owner.caches |= isAtTarget(owner);
    boolean current = number == owners.size() - 1;
    boolean computing =
        owner.tasks.stream().anyMatch(task -> task instanceof ModelWorker && task.isInRound());
    if (isAtTarget(owner)
        && (!computing || !model.keeps(ViewRule.COMPUTE_BEFORE_NEXT_CUT))
        && (current || !model.keeps(ViewRule.ANNOUNCE_TARGET))) {
      owner.target = model.random.nextInt(owner.target, commits.size());
      announced = current ? owner.target : announced;
    }
  }

  /**
   * Checks the premise of {@link CachingRowStore} after a write. A replaced owner can complete its
   * successor's change. That is harmless if the successor makes the same write before its target.
   */
  void checkWriter(ModelTask<?> task, RowStore.RowWrite write, boolean changed) {
    Owner current = owners.getLast();
    String record = write.target().text() + write.sortKey() + "@" + write.version();
    if (current.tasks.contains(task)) {
      current.changedByOthers.remove(record);
    } else if (changed && (current.caches || isAtTarget(current))) {
      current.changedByOthers.add(record);
    }
    checkCache();
  }

  private void checkCache() {
    Owner current = owners.getLast();
    if (!current.changedByOthers.isEmpty() && isAtTarget(current)) {
      throw new ViewModel.Wrong("a replaced owner has changed what its successor may have cached");
    }
  }

  boolean isAtEnd() {
    checkCache();
    return owners.get(owners.size() - 1).target == commits.size() - 1;
  }

  /** Checks a document that is served. */
  void check(RowKey id, Optional<Map<String, Object>> document) {
    shown.put(
        id,
        IntStream.range(shown.getOrDefault(id, 0), commits.size())
            .filter(commit -> commits.get(commit).documents.get(id).equals(document))
            .findFirst()
            .orElseThrow(
                () ->
                    new ViewModel.Wrong(
                        "document " + id.partitionKey() + " is at no commit: " + document)));
  }
}
