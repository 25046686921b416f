package io.byssus.systemtests.hosts;

import static io.byssus.systemtests.hosts.WriteHistory.attempt;

import io.byssus.client.Condition;
import io.byssus.client.Consistency;
import io.byssus.client.IncrementResult;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.ReadOptions;
import io.byssus.client.StoredRecord;
import io.byssus.client.WriteFailure;
import io.byssus.client.WriteOptions;
import io.byssus.client.WriteResult;
import io.byssus.testkit.history.Intent;
import io.byssus.testkit.history.Level;
import io.byssus.testkit.history.Operation;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Two clients that put and increment new keys, and that swap and read a few shared registers. Each
 * call returns its key.
 */
final class KeyValueLoad {
  static final int REGISTERS = 13;

  private final List<Namespace> clients;
  private final WriteHistory history;

  /** The highest value that a client has seen in each register. Values only grow. */
  private final AtomicLongArray known = new AtomicLongArray(REGISTERS);

  KeyValueLoad(HostCluster cluster, WriteHistory history) {
    this.clients =
        List.of(
            cluster.newClient().namespace(HostCluster.NAMESPACE),
            cluster.newClient().namespace(HostCluster.NAMESPACE));
    this.history = history;
  }

  void start(LoadSchedule schedule) {
    schedule.every(200, Function.PUT, this::put);
    schedule.every(300, Function.INCREMENT, this::increment);
    schedule.every(300, Function.CAS, this::swap);
    schedule.every(
        300, Function.LINEARIZABLE, n -> read(n, Level.LINEARIZABLE, Consistency.LINEARIZABLE));
    schedule.every(300, Function.SESSION, n -> read(n, Level.SESSION, Consistency.SESSION));
  }

  private String put(int number) {
    String key = "put" + number;
    Operation<String> put = history.begin(number % 2, key, Intent.put(1));
    end(put, attempt(put, () -> clients.get(number % 2).put(Key.of(key), "1")));
    return key;
  }

  /** The only increment of a key equals a put of 1. If it is applied twice, the check finds 2. */
  private String increment(int number) {
    String key = "increment" + number;
    Operation<String> put = history.begin(number % 2, key, Intent.put(1));
    IncrementResult result = attempt(put, () -> clients.get(number % 2).increment(Key.of(key), 1));
    end(put, result.write());
    // The returned sum is checked like the result of a read.
    history
        .begin(number % 2, key, Intent.read(Level.EVENTUAL))
        .found(result.sum().orElseThrow(), 0);
    return key;
  }

  private String swap(int number) {
    int register = number % REGISTERS;
    String key = "register" + register;
    long expected = known.get(register);
    long value = history.newValue();
    WriteOptions unchanged =
        WriteOptions.defaults()
            .withCondition(
                expected == 0
                    ? Condition.absent()
                    : Condition.valueEquals(Long.toString(expected)));
    Operation<String> swap = history.begin(number % 2, key, Intent.putIf(expected, value));
    WriteResult result =
        attempt(
            swap, () -> clients.get(number % 2).put(Key.of(key), Long.toString(value), unchanged));
    end(swap, result);
    if (result.tookEffect()) {
      known.accumulateAndGet(register, value, Math::max);
    }
    return key;
  }

  private String read(int number, Level level, Consistency consistency) {
    int register = number % REGISTERS;
    String key = "register" + register;
    ReadOptions options = ReadOptions.defaults().withConsistency(consistency);
    Operation<String> read = history.begin(number % 2, key, Intent.read(level));
    Optional<StoredRecord> found =
        attempt(read, () -> clients.get(number % 2).get(Key.of(key), options));
    if (found.isEmpty()) {
      read.foundNothing();
    } else {
      long value = Long.parseLong(found.get().valueUtf8());
      read.found(value, found.get().version());
      known.accumulateAndGet(register, value, Math::max);
    }
    return key;
  }

  private static void end(Operation<String> write, WriteResult result) {
    if (result.tookEffect()) {
      write.took(result.version().orElse(0));
    } else {
      WriteFailure failure = result.failure().orElseThrow();
      write.conditionFailed(failure.present(), failure.version().orElse(0));
    }
  }
}
