package io.byssus.sinks.delivery;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Predicate;

/** A process that drives a real {@link DeliveryQueue}, one random step at a time. */
final class ModelSender {
  final DeliveryQueue queue;
  final SenderSettings settings;
  final List<Task> running = new ArrayList<>();

  /**
   * A zombie has lost its partitions: it reads nothing new, but still sends and tries to commit.
   */
  boolean zombie;

  private final ModelTable table;
  private final Random random;
  private final List<List<ByteString>> replays;
  private final long[] replayed = new long[ModelTable.PARTITIONS];
  private boolean fenced;

  ModelSender(
      SenderSettings settings,
      List<Cursor> cursors,
      List<List<ByteString>> replays,
      ModelTable table,
      Random random) {
    this.settings = settings;
    this.replays = replays;
    this.table = table;
    this.random = random;
    this.queue = new DeliveryQueue(settings, random);
    for (int partition = 0; partition < cursors.size(); partition++) {
      queue.open(partition, Cursor.decode(cursors.get(partition).encode()));
      replayed[partition] = cursors.get(partition).replayed();
    }
  }

  /** Small limits, so that full partitions occur. */
  static SenderSettings settings(int generation, boolean replay, boolean store, Random random) {
    int concurrency = 1 + random.nextInt(3);
    return new SenderSettings(
        generation, concurrency, replay, store, 1 + random.nextInt(8), 2 + random.nextInt(30));
  }

  /**
   * Takes one step.
   *
   * @param commit stores commits; false if the group refuses them
   */
  void step(long nowMs, Function<Task, Outcome> perform, Predicate<List<Commit>> commit) {
    if (fenced) {
      return;
    }
    switch (random.nextInt(5)) {
      case 0, 1 -> read(random.nextInt(ModelTable.PARTITIONS));
      case 2, 3 -> {
        running.addAll(queue.tasks(nowMs));
        checkRequests();
        if (!running.isEmpty()) {
          Task task = running.remove(random.nextInt(running.size()));
          queue.done(task, perform.apply(task), nowMs);
        }
      }
      default -> {
        List<Commit> commits = queue.commits(false);
        fenced = !commits.isEmpty() && !commit.test(commits);
        queue.committed(commits);
      }
    }
  }

  private void read(int partition) {
    if (zombie) {
      return;
    }
    List<ByteString> requests = replays.get(partition);
    if (replayed[partition] < requests.size() && !queue.hasReplays(partition)) {
      int next = (int) replayed[partition]++;
      queue.replay(partition, List.of(requests.get(next)), next + 1L);
    }
    Map<Integer, ReadPosition> positions = queue.positions();
    if (positions.containsKey(partition)) {
      ReadPosition at = positions.get(partition);
      List<Change> all = table.generations.get(at.generation()).output.get(partition);
      int end = (int) Math.min(all.size(), at.offset() + 1 + random.nextInt(6));
      queue.read(partition, at, List.copyOf(all.subList((int) at.offset(), end)), end);
    }
  }

  private void checkRequests() {
    List<ByteString> keys =
        running.stream()
            .filter(task -> task.step() == Task.Step.SEND)
            .map(task -> task.delivery().change().key())
            .toList();
    assertTrue(keys.size() <= settings.concurrency(), "too many requests are in flight");
    assertTrue(keys.stream().distinct().count() == keys.size(), "a key has two requests in flight");
  }

  /** Whether committed cursors are at the end of a generation's output and of the replays. */
  static boolean isDone(
      List<Cursor> cursors, ModelTable.Generation generation, List<List<ByteString>> replays) {
    for (int partition = 0; partition < cursors.size(); partition++) {
      Cursor cursor = cursors.get(partition);
      if (cursor.generation() != generation.number
          || cursor.handover().isPresent()
          || cursor.offset() != generation.output.get(partition).size()
          || cursor.replayed() != replays.get(partition).size()) {
        return false;
      }
    }
    return true;
  }
}
