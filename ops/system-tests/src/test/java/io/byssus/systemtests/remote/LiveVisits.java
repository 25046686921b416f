package io.byssus.systemtests.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.runtime.kafka.KafkaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Writes the visits of users who come and go, with the present time and in transactions, of which
 * some are aborted. Afterwards it is the oracle of their sessions.
 */
final class LiveVisits {
  static final String TOPIC = "visits";
  static final int PARTITIONS = 3;

  /** Odd, and times are even, so that no two visits are exactly a gap apart. */
  static final Duration GAP = Duration.ofMillis(4_001);

  private static final int ACTIVE_USERS = 20;
  private static final int USERS = 200;
  private static final int TRANSACTIONS_PER_SECOND = 5;

  private final Map<String, List<Visit>> users = new TreeMap<>();
  private final int[] active = new int[ACTIVE_USERS];
  private final RandomGenerator random;
  private final int perSecond;
  private volatile int committed;
  private volatile boolean stopped;

  /** The visit with a user's number {@code n}, and a time by which Kafka had committed it. */
  record Visit(String user, int n, long timeMs, long committedMs) {
    int partition() {
      return Math.floorMod(user.hashCode(), PARTITIONS);
    }

    String json() {
      return "{\"n\":" + n + "}";
    }
  }

  LiveVisits(RandomGenerator random, int perSecond) {
    this.random = random;
    this.perSecond = perSecond;
    Arrays.setAll(active, slot -> slot);
  }

  /** Writes until {@link #stop}. */
  Void write(KafkaClients kafka) throws InterruptedException {
    try (var producer = kafka.producer(TOPIC, Map.of("transactional.id", TOPIC))) {
      producer.initTransactions();
      while (!stopped) {
        transact(producer);
        TimeUnit.MILLISECONDS.sleep(1_000 / TRANSACTIONS_PER_SECOND);
      }
    }
    return null;
  }

  private void transact(Producer<byte[], byte[]> producer) {
    // A user stays for about 20 seconds.
    if (random.nextInt(TRANSACTIONS_PER_SECOND) == 0) {
      active[random.nextInt(ACTIVE_USERS)] = random.nextInt(USERS);
    }
    producer.beginTransaction();
    List<Visit> sent = new ArrayList<>();
    Map<String, Integer> next = new HashMap<>();
    for (int i = 0; i < perSecond / TRANSACTIONS_PER_SECOND; i++) {
      String user = "user-" + active[random.nextInt(ACTIVE_USERS)];
      int n = users.getOrDefault(user, List.of()).size() + next.merge(user, 1, Integer::sum) - 1;
      var visit = new Visit(user, n, System.currentTimeMillis() / 2 * 2, 0);
      var record =
          new ProducerRecord<>(
              TOPIC,
              visit.partition(),
              visit.timeMs,
              user.getBytes(UTF_8),
              visit.json().getBytes(UTF_8));
      record.headers().add("n", String.valueOf(n).getBytes(UTF_8));
      // If the send fails, so does the commit.
      var unused = producer.send(record);
      sent.add(visit);
    }
    if (random.nextInt(10) == 0) {
      producer.flush();
      producer.abortTransaction();
      return;
    }
    producer.commitTransaction();
    long nowMs = System.currentTimeMillis();
    for (Visit visit : sent) {
      users
          .computeIfAbsent(visit.user, first -> new ArrayList<>())
          .add(new Visit(visit.user, visit.n, visit.timeMs, nowMs));
    }
    committed += sent.size();
  }

  void stop() {
    stopped = true;
  }

  int committed() {
    return committed;
  }

  /** Each user's committed visits, in order. */
  Map<String, List<Visit>> users() {
    return users;
  }

  /** Each user's sessions, as the number of visits and the number of the last one. */
  Map<String, List<String>> sessions() {
    Map<String, List<String>> sessions = new TreeMap<>();
    users.forEach(
        (user, visits) -> {
          List<String> own = new ArrayList<>();
          int first = 0;
          for (Visit visit : visits) {
            if (continuation(visit).isEmpty()) {
              own.add((visit.n - first + 1) + " to " + visit.n);
              first = visit.n + 1;
            }
          }
          sessions.put(user, own);
        });
    return sessions;
  }

  private Optional<Visit> continuation(Visit visit) {
    return users.get(visit.user).stream()
        .skip(visit.n + 1L)
        .findFirst()
        .filter(next -> next.timeMs - visit.timeMs < GAP.toMillis());
  }

  /** Whether a session that ends with a visit has not waited for its gap, or for a visit in it. */
  boolean isTooEarly(String user, int last, long reportedMs) {
    Visit visit = users.get(user).get(last);
    long endMs = visit.timeMs + GAP.toMillis();
    return reportedMs < endMs
        || continuation(visit).filter(next -> next.committedMs < endMs).isPresent();
  }
}
