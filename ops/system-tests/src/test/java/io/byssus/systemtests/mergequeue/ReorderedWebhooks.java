package io.byssus.systemtests.mergequeue;

import static io.byssus.systemtests.mergequeue.FakeRepository.TRIAGER;
import static io.byssus.systemtests.mergequeue.FakeRepository.WRITER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.mergequeue.QueuedChange;
import io.byssus.systemtests.mergequeue.FakeRepository.Delivery;
import io.byssus.systemtests.mergequeue.FakeRepository.Pull;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Users act on pull requests at random, while webhooks are reordered, repeated and lost, and the
 * bridge restarts. No commit may be enqueued unless a writer labelled it for the queue's branch.
 */
final class ReorderedWebhooks {
  private static final int PULL_REQUESTS = 12;
  private static final int ACTIONS = 150;

  private final BridgedQueue bridged;
  private final FakeRepository repository;
  private final RandomGenerator random;
  private final List<Delivery> inFlight = new ArrayList<>();
  private final Set<String> approved = new HashSet<>();
  private final Map<Integer, String> labellers = new HashMap<>();

  ReorderedWebhooks(BridgedQueue bridged, RandomGenerator random) {
    this.bridged = bridged;
    this.repository = bridged.repository;
    this.random = random;
  }

  void run() throws Exception {
    for (int number = 1; number <= PULL_REQUESTS; number++) {
      repository.push(number, newCommit());
    }
    bridged.start(BridgedQueue.POLLING);
    int restartAt = random.nextInt(ACTIONS);
    for (int i = 0; i < ACTIONS; i++) {
      synchronized (repository) {
        inFlight.add(act(1 + random.nextInt(PULL_REQUESTS)));
      }
      while (!inFlight.isEmpty() && random.nextInt(3) > 0) {
        deliverOne();
      }
      if (i == restartAt) {
        bridged.start(BridgedQueue.POLLING);
      }
    }
    while (!inFlight.isEmpty()) {
      deliverOne();
    }
    BridgedQueue.await().untilAsserted(this::checkSettled);
    for (QueuedChange change : bridged.changes()) {
      assertTrue(approved.contains(change.commit()), change + " was never approved");
    }
    checkThatANewLabelAlwaysWorks();
  }

  private Delivery act(int number) {
    Pull pull = repository.pull(number);
    return switch (random.nextInt(10)) {
      case 0, 1 -> repository.push(number, newCommit());
      case 2 ->
          repository.edit(number, "author", pull.open ? "closed" : "reopened", p -> p.open ^= true);
      case 3 ->
          repository.edit(
              number,
              "author",
              pull.draft ? "ready_for_review" : "converted_to_draft",
              p -> p.draft ^= true);
      case 4 ->
          repository.edit(
              number, "author", "edited", p -> p.base = p.base.equals("main") ? "release" : "main");
      default ->
          pull.labelled
              ? repository.unlabel(number)
              : label(number, random.nextInt(4) == 0 ? TRIAGER : WRITER);
    };
  }

  private Delivery label(int number, String user) {
    Pull pull = repository.pull(number);
    labellers.put(number, user);
    if (user.equals(WRITER) && pull.base.equals("main")) {
      approved.add(pull.head);
    }
    return repository.label(number, user);
  }

  private void deliverOne() throws Exception {
    int index = random.nextInt(inFlight.size());
    int fate = random.nextInt(10);
    Delivery delivery = fate == 0 ? inFlight.get(index) : inFlight.remove(index);
    if (fate != 1) {
      bridged.deliver(delivery);
    }
  }

  private void checkSettled() {
    Map<Integer, String> waiting = bridged.waiting();
    synchronized (repository) {
      waiting.forEach(
          (number, commit) -> {
            Pull pull = repository.pull(number);
            assertTrue(
                pull.open && !pull.draft && pull.labelled && pull.base.equals("main"),
                "pull request " + number + " must be withdrawn");
            assertEquals(pull.head, commit);
            assertEquals(WRITER, labellers.get(number));
          });
    }
  }

  /** Whatever happened before, a writer's label enqueues a pull request that is in order. */
  private void checkThatANewLabelAlwaysWorks() throws Exception {
    // A refusal in flight would remove the new label.
    bridged.stop();
    Map<Integer, String> heads = new HashMap<>();
    for (int number = 1; number <= PULL_REQUESTS; number++) {
      repository.unlabel(number);
      repository.edit(
          number,
          "author",
          "edited",
          pull -> {
            pull.open = true;
            pull.draft = false;
            pull.base = "main";
          });
      heads.put(number, repository.pull(number).head);
    }
    bridged.start(BridgedQueue.WEBHOOKS);
    for (int number : heads.keySet()) {
      bridged.deliver(repository.label(number, WRITER));
    }
    BridgedQueue.await().untilAsserted(() -> assertEquals(heads, bridged.waiting()));
  }

  private String newCommit() {
    return "%016x%024x".formatted(random.nextLong(), 0);
  }
}
