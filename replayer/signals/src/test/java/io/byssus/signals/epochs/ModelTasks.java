package io.byssus.signals.epochs;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Longs;
import io.byssus.tables.flow.DueTimes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * A topology that sums amounts by group, as transactional tasks that take one small step at a time.
 * A row's value is {@code GROUP AMOUNT}. The first stage defers the deletions of a truncation, and
 * the second can defer any result.
 */
final class ModelTasks {
  static final String TRUNCATE = "*";

  /** The committed offsets. */
  final Map<TopicPartition, Long> processed = new HashMap<>();

  private final EpochPlan plan;
  private final ModelLog log;
  private final Random random;

  ModelTasks(EpochPlan plan, ModelLog log, Random random) {
    this.plan = plan;
    this.log = log;
    this.random = random;
  }

  static byte[] bytes(String text) {
    return text == null ? null : text.getBytes(UTF_8);
  }

  static String text(byte[] bytes) {
    return bytes == null ? null : new String(bytes, UTF_8);
  }

  static int partition(String key) {
    return Math.floorMod(key.hashCode(), 2);
  }

  /** A task's store: rows, and the keys that have deferred work. */
  record State(Map<String, String> rows, Map<String, String> deferred) {
    State copy() {
      return new State(new TreeMap<>(rows), new TreeMap<>(deferred));
    }
  }

  abstract class Task implements Runnable {
    final Deque<ProducerRecord<byte[], byte[]>> unsent = new ArrayDeque<>();
    State state = new State(new TreeMap<>(), new TreeMap<>());
    private final TopicPartition input;
    private final Predicate<ConsumerRecord<byte[], byte[]>> gate;
    private final String dueKey;
    private State committed = state.copy();
    private ModelLog.Transaction transaction;
    private long position;
    private boolean published;

    Task(TopicPartition input, Predicate<ConsumerRecord<byte[], byte[]>> gate, String dueKey) {
      this.input = input;
      this.gate = gate;
      this.dueKey = dueKey;
    }

    abstract void process(String key, String value);

    abstract void resume(String key);

    @Override
    public void run() {
      if (transaction == null) {
        work();
      } else if (random.nextInt(30) == 0) {
        transaction.finish(false);
        transaction = null;
        unsent.clear();
        state = committed.copy();
        position = processed.getOrDefault(input, 0L);
      } else if (!unsent.isEmpty()) {
        // Only the records of one partition arrive in order.
        String topic = random.nextBoolean() ? unsent.getFirst().topic() : unsent.getLast().topic();
        var next =
            unsent.stream().filter(one -> one.topic().equals(topic)).findFirst().orElseThrow();
        unsent.remove(next);
        transaction.send(next);
      } else {
        transaction.finish(true);
        transaction = null;
        committed = state.copy();
        published = true;
        processed.put(input, position);
      }
    }

    private void work() {
      Optional<ConsumerRecord<byte[], byte[]>> next =
          log.records(input, position, log.stableEnd(input)).findFirst().filter(gate);
      if (!state.deferred.isEmpty() && (next.isEmpty() || random.nextBoolean())) {
        resume(state.deferred.keySet().iterator().next());
      } else if (next.isPresent()) {
        position = next.get().offset() + 1;
        process(text(next.get().key()), text(next.get().value()));
      } else if (published) {
        return;
      }
      if (!published || state.deferred.isEmpty() != committed.deferred.isEmpty()) {
        byte[] due = Longs.toByteArray(state.deferred.isEmpty() ? Long.MAX_VALUE : 0);
        unsent.add(new ProducerRecord<>(DueTimes.topic(plan.application()), 0, bytes(dueKey), due));
      }
      transaction = log.begin();
    }
  }

  Task tracker(TopicPartition input, Predicate<ConsumerRecord<byte[], byte[]>> gate) {
    return new Task(input, gate, input.toString()) {
      @Override
      void process(String key, String value) {
        if (key.equals(TRUNCATE)) {
          state.deferred.putAll(state.rows);
          return;
        }
        state.deferred.remove(key);
        String old = value == null ? state.rows.remove(key) : state.rows.put(key, value);
        if (old != null) {
          send(old, "-");
        }
        if (value != null) {
          send(value, "");
        }
      }

      private void send(String row, String sign) {
        String[] fields = row.split(" ", 2);
        unsent.add(
            new ProducerRecord<>(
                plan.repartition(),
                partition(fields[0]),
                bytes(fields[0]),
                bytes(sign + fields[1])));
      }

      @Override
      void resume(String key) {
        process(key, null);
      }
    };
  }

  Task folder(int partition) {
    var input = new TopicPartition(plan.repartition(), partition);
    return new Task(input, record -> true, DueTimes.dueKey(input)) {
      @Override
      void process(String group, String amount) {
        int sum = Integer.parseInt(state.rows.getOrDefault(group, "0")) + Integer.parseInt(amount);
        state.rows.put(group, Integer.toString(sum));
        state.deferred.put(group, "");
        if (!plan.defersResults() || random.nextInt(4) > 0) {
          resume(group);
        }
      }

      @Override
      void resume(String group) {
        state.deferred.remove(group);
        byte[] sum = state.rows.get(group).equals("0") ? null : bytes(state.rows.get(group));
        unsent.add(plan.toDraft(new ProducerRecord<>(plan.marked(), partition, bytes(group), sum)));
      }
    };
  }
}
