package io.byssus.systemtests.hosts;

import io.byssus.client.NotWrittenException;
import io.byssus.testkit.Violation;
import io.byssus.testkit.Violations;
import io.byssus.testkit.history.History;
import io.byssus.testkit.history.HistoryCheck;
import io.byssus.testkit.history.Intent;
import io.byssus.testkit.history.Level;
import io.byssus.testkit.history.Operation;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The history of the load's keys and events, and its check against the final state. */
final class WriteHistory {
  /** How long a write with an unknown outcome may still take effect. */
  private static final Duration UNKNOWN_LIFETIME = Duration.ofMinutes(6);

  private static final int CHECKING_CLIENT = -1;

  private final History<String> history = new History<>(System::nanoTime);
  private final Set<String> keys = ConcurrentHashMap.newKeySet();

  long newValue() {
    return history.newValue();
  }

  Operation<String> begin(int client, String key, Intent intent) {
    keys.add(key);
    return history.begin(client, key, intent);
  }

  /** Makes an operation's call. If the call throws, ends the operation accordingly. */
  static <T> T attempt(Operation<String> operation, Supplier<T> call) {
    try {
      return call.get();
    } catch (NotWrittenException e) {
      operation.refused();
      throw e;
    } catch (RuntimeException e) {
      operation.unknown();
      throw e;
    }
  }

  int size() {
    return keys.size();
  }

  /** Adds a read of every key to the history, and checks it. All calls must have ended. */
  void check(Map<String, String> stored, Violations violations) {
    for (String key : keys) {
      Operation<String> read = history.begin(CHECKING_CLIENT, key, Intent.read(Level.LINEARIZABLE));
      String value = stored.get(key);
      if (value == null) {
        read.foundNothing();
      } else if (value.matches("[1-9]\\d*")) {
        read.found(Long.parseLong(value), 0);
      } else {
        read.unknown();
        violations.found(Violation.NEVER_WRITTEN, key + " is " + value);
      }
    }
    new HistoryCheck<>(history, violations, UNKNOWN_LIFETIME).run();
  }
}
