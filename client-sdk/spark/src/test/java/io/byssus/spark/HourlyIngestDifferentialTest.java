package io.byssus.spark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.spark.EventGenerator.Sent;
import io.byssus.spark.IngestOracle.Written;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the tables with SQL in DuckDB, for generated records and generated disturbances.
 *
 * <p>A Spark run costs seconds however few records it reads, so many seeds share a job: its topics,
 * tables and runs. Each seed generates its own records; the job's first seed also decides which
 * runs are interrupted, and what users delete, expire and lose between runs.
 */
@Tag("random")
@Tag("slow")
class HourlyIngestDifferentialTest {
  private static final int SEEDS_PER_JOB = Integer.getInteger("seedsPerJob", 500);
  private static final Duration GRACE = Duration.ofMinutes(10);

  @Test
  void theTablesEqualWhatSqlComputes() throws Exception {
    List<Seed> seeds = new ArrayList<>();
    RandomRuns.of("hourly ingest", 8, 2_000).run(seeds::add);
    for (int from = 0; from < seeds.size(); from += SEEDS_PER_JOB) {
      Seed first = new Seed(seeds.get(0).value() + from);
      int count = Math.min(SEEDS_PER_JOB, seeds.size() - from);
      String replay = "-Dseed=" + first.value() + " -Druns=" + count + " -DseedsPerJob=" + count;
      try (Job job = new Job(first, count)) {
        job.run();
        System.out.println("hourly ingest, " + replay + ": " + job.steps);
        assertTrue(job.differences.isEmpty(), () -> String.join("\n", job.differences));
      } catch (Exception | AssertionError e) {
        throw new AssertionError("replay with " + replay + ": " + e.getMessage(), e);
      }
    }
  }

  private static final class Job implements AutoCloseable {
    private final IngestOracle oracle = new IngestOracle();
    private final List<String> steps = new ArrayList<>();
    private final List<String> differences = new ArrayList<>();
    private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
    private final RandomGenerator random;
    private final String name;
    private final int tables;
    private final int rounds;
    private final List<EventGenerator> generators;
    private final Map<String, String> options;

    private boolean rawWasPruned;
    private boolean checkpointWasLost;

    Job(Seed first, int seeds) throws Exception {
      random = first.part(0).random();
      name = "diff" + first.value();
      boolean small = seeds < 100;
      tables = small ? 1 : 1 + random.nextInt(2);
      rounds = small ? 2 : 6;
      List<Instant> oldHours =
          Stream.generate(() -> EventGenerator.START.minusSeconds(3_600 * random.nextLong(1, 200)))
              .limit(small ? 6 : 60)
              .toList();
      generators =
          IntStream.range(0, seeds)
              .mapToObj(i -> new EventGenerator(new Seed(first.value() + i), tables, oldHours))
              .toList();
      options = HourlyIngestTest.options(name);
      options.put("numberOfSplits", Integer.toString(random.nextInt(1, 8)));
      if (!small && random.nextBoolean()) {
        options.put("maxOffsetsPerTrigger", Integer.toString(seeds * 15));
      }
      for (int table = 0; table < tables; table++) {
        Stage.topic(topic(table), EventGenerator.PARTITIONS, Map.of("retention.ms", "-1"));
      }
    }

    private String topic(int table) {
      return name + ".t" + table;
    }

    private String table(int table) {
      return "lake." + topic(table);
    }

    void run() throws Exception {
      producers.add(producer(Map.of()));
      for (int i = 0; i < 2; i++) {
        producers.add(producer(Map.of("transactional.id", name + "-" + i)));
        producers.get(i + 1).initTransactions();
      }
      for (int round = 0; round < rounds; round++) {
        send(round);
        boolean last = round == rounds - 1;
        Instant now = EventGenerator.end(last ? round + 4 : round);
        boolean complete = (last || random.nextBoolean()) ? runToEnd(now) : runInterrupted(now);
        if (complete) {
          compare(round, now);
        }
        if (!last) {
          disturb(round, complete, now);
        }
      }
    }

    private static KafkaProducer<byte[], byte[]> producer(Map<String, Object> more) {
      Map<String, Object> settings = new HashMap<>(more);
      // A batch that is retried while the last transaction ends must not be overtaken.
      settings.put("max.in.flight.requests.per.connection", 1);
      settings.put("batch.size", 256 << 10);
      settings.put("bootstrap.servers", Stage.kafkaAddress());
      return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** Two transactions are open at a time, beside plain writes; one of each pair is aborted. */
    private void send(int round) throws Exception {
      List<Sent> records = generators.stream().flatMap(one -> one.round(round).stream()).toList();
      List<Written> written = new ArrayList<>();
      for (int pair = 0; pair < EventGenerator.TRANSACTIONS / 2; pair++) {
        int aborted = 1 + random.nextInt(2);
        producers.subList(1, 3).forEach(KafkaProducer::beginTransaction);
        Map<Integer, Future<RecordMetadata>> places = new TreeMap<>();
        for (int i = 0; i < records.size(); i++) {
          Sent sent = records.get(i);
          if ((sent.transaction() < 0 ? i % 2 : sent.transaction() / 2) == pair) {
            places.put(i, producers.get(producerOf(sent)).send(record(sent)));
          }
        }
        for (Map.Entry<Integer, Future<RecordMetadata>> place : places.entrySet()) {
          Sent sent = records.get(place.getKey());
          written.add(new Written(sent, place.getValue().get(), producerOf(sent) != aborted));
        }
        producers.get(aborted).abortTransaction();
        producers.get(3 - aborted).commitTransaction();
      }
      for (int table = 0; table < tables; table++) {
        Stage.awaitTransactions(topic(table), EventGenerator.PARTITIONS);
      }
      oracle.add(written);
      steps.add(written.size() + " records");
    }

    private static int producerOf(Sent sent) {
      return sent.transaction() < 0 ? 0 : 1 + sent.transaction() % 2;
    }

    private ProducerRecord<byte[], byte[]> record(Sent sent) {
      return new ProducerRecord<>(
          topic(sent.table()),
          sent.partition(),
          sent.writtenAt(),
          sent.key().getBytes(UTF_8),
          sent.value() == null ? null : sent.value().getBytes(UTF_8));
    }

    private boolean runToEnd(Instant now) throws Exception {
      HourlyIngestTest.run(options, now);
      steps.add("run");
      return true;
    }

    /** Returns true if the run never reached the step. */
    private boolean runInterrupted(Instant now) throws Exception {
      List<Step> all = List.of(Step.values());
      Step step = all.get(random.nextInt(all.size()));
      try (Trap trap = Trap.set(step, () -> new IllegalStateException("dies at " + step))) {
        try {
          return runToEnd(now);
        } catch (Exception e) {
          if (!trap.wasSprung()) {
            throw e;
          }
          steps.add("interrupted at " + step);
          return false;
        }
      }
    }

    private void disturb(int round, boolean complete, Instant now) throws Exception {
      for (int table = 0; table < tables; table++) {
        String hourly = table(table);
        Stream.of(hourly, hourly + "_raw").forEach(Stage.session().catalog()::refreshTable);
        if (random.nextInt(4) > 0) {
          String user = "key like '%/user" + round + "'";
          oracle.deleted(
              table,
              Stage.session()
                  .table(hourly)
                  .where(user)
                  .selectExpr("event_id", "unix_seconds(event_time) div 3600")
                  .collectAsList());
          sql("delete from " + hourly + " where " + user);
        }
        if (complete && random.nextInt(4) == 0) {
          long closed = (now.minus(GRACE).getEpochSecond() / 3_600) * 3_600;
          sql(
              "delete from %s_raw where event_time < timestamp_seconds(%d)"
                  .formatted(hourly, closed));
          rawWasPruned = true;
        }
        for (String suffix : List.of("", "_raw")) {
          if (complete && random.nextInt(3) == 0) {
            Stage.expireSnapshots(hourly + suffix);
            steps.add("expire " + hourly + suffix);
          }
        }
      }
      if (random.nextInt(6) == 0) {
        options.put("checkpoint", Stage.folder(name + "-" + round));
        steps.add("checkpoint lost");
        checkpointWasLost = true;
      }
    }

    private void sql(String statement) {
      Stage.session().sql(statement);
      steps.add(statement);
    }

    private void compare(int round, Instant now) throws Exception {
      for (int table = 0; table < tables; table++) {
        String hourly = table(table);
        compare(round, hourly, oracle.hourly(table, now.minus(GRACE)), IngestOracle.actual(hourly));
        if (!rawWasPruned) {
          compare(
              round,
              hourly + "_raw",
              oracle.raw(table),
              once(IngestOracle.actual(hourly + "_raw")));
        }
        String unreadable = hourly + "_unreadable";
        compare(
            round,
            unreadable,
            oracle.unreadable(table),
            once(IngestOracle.actualUnreadable(unreadable)));
      }
    }

    /** A run without its checkpoint stores the records again. */
    private List<String> once(List<String> records) {
      return checkpointWasLost ? records.stream().distinct().toList() : records;
    }

    private void compare(int round, String table, List<String> expected, List<String> actual) {
      Map<String, Integer> surplus = new TreeMap<>();
      actual.forEach(row -> surplus.merge(row, 1, Integer::sum));
      expected.forEach(row -> surplus.merge(row, -1, Integer::sum));
      steps.add(expected.size() + " rows compared");
      surplus.values().removeIf(count -> count == 0);
      if (!surplus.isEmpty()) {
        differences.add(
            "round %d, %s: %d differences, %d rows expected"
                .formatted(round, table, surplus.size(), expected.size()));
        surplus.entrySet().stream()
            .limit(Integer.getInteger("differences", 10))
            .map(row -> (row.getValue() > 0 ? "  unexpected: " : "  missing: ") + row.getKey())
            .forEach(differences::add);
      }
    }

    @Override
    public void close() throws SQLException {
      producers.forEach(KafkaProducer::close);
      oracle.close();
    }
  }
}
