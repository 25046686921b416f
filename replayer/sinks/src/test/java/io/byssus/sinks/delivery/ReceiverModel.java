package io.byssus.sinks.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.sinks.delivery.ModelReceiver.Fault;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * One run of a sender whose receiver has faults, or refuses a few changes. {@link TimedSender}
 * checks throughout that only invalid changes become dead letters.
 */
final class ReceiverModel {
  private static final long MINUTE = 60_000;
  private static final int MAX_PENDING = 20;

  private final Random random;
  private final SenderSettings settings;
  private final ModelReceiver receiver;
  private final TimedSender sender;

  /** The valid changes that must arrive, with their keys. A storing sink may skip earlier ones. */
  private final Map<ByteString, Integer> expected = new HashMap<>();

  private int nextKey = 1_000;

  ReceiverModel(long seed, ReceiverRule off) {
    random = new Random(new Random(seed).nextLong());
    settings = new SenderSettings(1, any(1, 4, 16), false, random.nextBoolean(), MAX_PENDING, 999);
    receiver = new ModelReceiver(random);
    sender = new TimedSender(settings, receiver, off, random);
  }

  void run() {
    switch (random.nextInt(6)) {
      case 0 -> invalidChangesFirst();
      case 1 -> correctedChange();
      case 2 -> invalidKey();
      default -> faults();
    }
    // Other changes are the evidence against the invalid ones that remain.
    for (int i = 0; !sender.isDone(); i++) {
      assertTrue(i < 1_000, "the sender never finishes");
      valid(nextKey++);
      sender.run(20_000);
    }
    assertTrue(arrived(), "a valid change is lost");
    if (!settings.store()) {
      assertEquals(receiver.invalid, sender.letters, "an invalid change is no dead letter");
    }
  }

  /** Faults of any length follow each other, under batches, a trickle, or changes of one key. */
  private void faults() {
    int keys = any(1, 3, 1_000);
    for (int phase = 1 + random.nextInt(4); phase > 0; phase--) {
      receiver.fault = any(Fault.values());
      receiver.instances = any(2, 2, 3, 10);
      receiver.failure = ModelReceiver.FAILURES.get(random.nextInt(ModelReceiver.FAILURES.size()));
      boolean rejects = receiver.failure.equals(ModelReceiver.REJECTION);
      if (receiver.fault == Fault.READ_ONLY && rejects) {
        // The manual's limit: up to three such failures look like those of invalid changes.
        rejectAllNewChanges();
        continue;
      }
      int batch = any(1, 1, 30);
      long intervalMs = any(300, 700, 5_000, 200_000);
      for (int round = 1 + random.nextInt(batch > 1 ? 3 : 40); round > 0; round--) {
        for (int i = 0; i < batch; i++) {
          valid(random.nextInt(keys));
        }
        sender.run(intervalMs);
        if (random.nextInt(40) == 0) {
          sender.restart();
        }
      }
      sender.run(any(1, 1, 20_000, 90 * 60_000));
    }
    receiver.fault = Fault.NONE;
    await(4 * MINUTE, this::arrived, "the sender does not resume");
  }

  private void rejectAllNewChanges() {
    receiver.fault = Fault.NONE;
    valid(nextKey++);
    await(4 * MINUTE, sender::isDone, "the sender does not resume");
    receiver.fault = Fault.READ_ONLY;
    for (int key = 0; key < 6; key++) {
      valid(key);
      valid(key);
    }
    sender.run(5 * MINUTE);
    receiver.fault = Fault.NONE;
    await(4 * MINUTE, sender::isDone, "the sender does not resume");
  }

  /** The invalid changes take every request slot. They fail quickly, or time out. */
  private void invalidChangesFirst() {
    receiver.refusal =
        any(
            ModelReceiver.REJECTION,
            ModelReceiver.ERROR,
            ModelReceiver.TIMEOUT,
            ModelReceiver.OVERLOAD,
            ModelReceiver.GONE);
    for (int key = 0; key < settings.concurrency(); key++) {
      receiver.invalid.add(sender.change(key));
    }
    sender.run(any(1, 10_000, 600_000));
    for (int i = 0; i < 50; i++) {
      valid(nextKey++);
    }
    await(2 * MINUTE, this::arrived, "invalid changes block other keys");
    if (receiver.refusal.equals(ModelReceiver.REJECTION)) {
      await(3 * MINUTE, sender::isDone, "a rejected change is retried forever");
    } else {
      sender.run(3 * MINUTE);
    }
    int allowed = receiver.refusal.equals(ModelReceiver.REJECTION) ? 6 : 0;
    assertTrue(settings.store() || sender.probes <= allowed, "needless probes");
  }

  /** Only the key's next change waits, and nothing else is sent. */
  private void correctedChange() {
    valid(random.nextInt(2));
    sender.run(1_000);
    for (int i = 1 + random.nextInt(2); i > 0; i--) {
      receiver.invalid.add(sender.change(0));
    }
    valid(0);
    await(3 * MINUTE, this::arrived, "an invalid change blocks its key");
  }

  /** The changes of one key come first, and exceed the partition's limit. */
  private void invalidKey() {
    for (int i = 0; i < MAX_PENDING + 10; i++) {
      receiver.invalid.add(sender.change(0));
    }
    sender.run(any(1, 100_000));
    valid(2);
    await(5_000, this::arrived, "an invalid key blocks its partition");
    // The key changes as often as all others together, and then three times as often.
    for (int i = 0; i < 200; i++) {
      IntStream.range(0, i < 100 ? 1 : 3).forEach(_ -> receiver.invalid.add(sender.change(0)));
      valid(nextKey++);
      sender.run(800);
    }
    await(5_000, this::arrived, "an invalid key blocks its partition");
    assertTrue(sender.queue.status().pending() < 2 * MAX_PENDING, "an invalid key falls behind");
  }

  private void valid(int key) {
    if (settings.store() && key < 1_000) {
      expected.values().remove(key);
    }
    expected.put(sender.change(key), key);
  }

  private boolean arrived() {
    return receiver.accepted.containsAll(expected.keySet());
  }

  private void await(long limitMs, BooleanSupplier condition, String problem) {
    for (long endMs = sender.nowMs + limitMs; !condition.getAsBoolean(); sender.run(1_000)) {
      assertTrue(sender.nowMs < endMs, problem);
    }
  }

  @SafeVarargs
  private <T> T any(T... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
