package io.byssus.systemtests.graph;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.databases.PostgresProcess;
import io.byssus.demo.planners.PlannersGraph;
import io.byssus.demo.planners.Travellers;
import io.byssus.demo.planners.WebhookReceiver;
import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Replication;
import io.byssus.runtime.kafka.Topics;
import io.byssus.testkit.Seed;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;

/**
 * Writes random searches to Kafka, and random changes of customers and bookings to PostgreSQL.
 *
 * <p>Searches can overtake bookings, so the segment may skip a short-lived state. A few
 * <em>watched</em> customers therefore keep each state until the receiver has it. All their
 * transitions must be notified.
 */
final class TravelWriter implements AutoCloseable {
  private static final int WATCHED = 50;
  private static final Duration OUTAGE_TIMEOUT = Duration.ofMinutes(5);

  private final Travellers travellers = new Travellers(Clock.systemUTC());
  private final Map<Integer, List<Optional<Instant>>> transitions = new TreeMap<>();
  private final List<Future<?>> sent = new ArrayList<>();
  private final AtomicLong changes = new AtomicLong();
  private final PostgresProcess database;
  private final Producer<byte[], byte[]> producer;
  private final WebhookReceiver receiver;
  private final RandomGenerator random;
  private final int customers;
  private int batches;
  private volatile int perSecond;
  private volatile boolean served;
  private volatile Map<Integer, Instant> firstLoad;
  private Connection connection;

  /** Creates the tables and the topic, and fills them. */
  TravelWriter(
      PostgresProcess database, String kafka, WebhookReceiver receiver, int customers, Seed seed)
      throws SQLException {
    this.database = database;
    this.receiver = receiver;
    this.customers = customers;
    this.random = seed.random();
    var clients = new KafkaClients(kafka);
    try (Topics topics = clients.topics("travel")) {
      topics.create(PlannersGraph.TOPIC, 2, Map.of(), Replication.BROKER_DEFAULT);
    }
    producer = clients.producer("travel", OUTAGE_TIMEOUT, Map.of());
    database.execute(PlannersGraph.TABLES.toArray(String[]::new));
    database.execute("CREATE TABLE public.batches (id INT PRIMARY KEY)");
    for (int customer = 1; customer <= WATCHED; customer++) {
      travellers.name(customer, "watched");
      transitions.put(customer, new ArrayList<>());
    }
    for (int i = 0; i < customers; i++) {
      travellers.name(anyCustomer(), "first");
      change();
    }
    write();
    changes.set(0);
  }

  /** Writes until there are enough changes, and returns once Kafka has all searches. */
  Void run(BooleanSupplier enough) throws Exception {
    while (!enough.getAsBoolean()) {
      long next = System.nanoTime() + Duration.ofSeconds(1).toNanos();
      if (served && firstLoad == null) {
        firstLoad = travellers.members();
      }
      for (int i = perSecond; i > 0; i--) {
        change();
      }
      if (firstLoad != null) {
        transitions.forEach(this::advance);
      }
      write();
      Await.pauseUntil(next);
    }
    for (Future<?> search : sent) {
      search.get();
    }
    return null;
  }

  /** Sets the number of changes in each second's batch. */
  void pace(int changesPerSecond) {
    perSecond = changesPerSecond;
  }

  private void change() {
    int kind = random.nextInt(100);
    int customer = anyCustomer();
    if (kind < 50) {
      travellers.search(customer);
    } else if (kind < 70) {
      travellers.book(customer);
    } else if (kind < 82) {
      travellers.name(customer, "name " + random.nextInt(1_000));
    } else if (kind < 90) {
      travellers.moveOrDelete(customer, anyCustomer());
    } else if (firstLoad == null || travellers.bookings() == 0) {
      // A booking that is deleted before the first snapshot never becomes an event.
      travellers.book(customer);
    } else if (kind < 95) {
      travellers.cancelBooking(random.nextInt(travellers.bookings()));
    } else {
      travellers.transferBooking(random.nextInt(travellers.bookings()), customer);
    }
  }

  private int anyCustomer() {
    return WATCHED + 1 + random.nextInt(customers);
  }

  private void advance(int customer, List<Optional<Instant>> states) {
    List<Optional<Instant>> notified = receiver.states(customer);
    boolean arrived =
        states.isEmpty()
            || (!notified.isEmpty()
                && notified.get(notified.size() - 1).equals(states.get(states.size() - 1)));
    if (arrived) {
      travellers.enterOrExit(customer);
      states.add(travellers.planningSince(customer));
    }
  }

  private void write() {
    Travellers.Batch batch = travellers.take();
    for (String search : batch.searches()) {
      sent.add(producer.send(new ProducerRecord<>(PlannersGraph.TOPIC, search.getBytes(UTF_8))));
    }
    batches++;
    Awaitility.await("PostgreSQL accepts a transaction")
        .atMost(OUTAGE_TIMEOUT)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsInstanceOf(SQLException.class)
        .untilAsserted(() -> commit(batch.statements()));
    changes.addAndGet(batch.searches().size() + batch.statements().size());
  }

  /** The table of batches shows whether a transaction was committed just before a crash. */
  private void commit(List<String> statements) throws SQLException {
    if (connection == null || !connection.isValid(0)) {
      connection = database.connect();
      connection.setAutoCommit(false);
    }
    try (Statement statement = connection.createStatement()) {
      String insert = "INSERT INTO public.batches VALUES (%d) ON CONFLICT DO NOTHING";
      if (statement.executeUpdate(insert.formatted(batches)) == 1) {
        for (String sql : statements) {
          statement.addBatch(sql);
        }
        statement.executeBatch();
      }
      connection.commit();
    }
  }

  /** Reports that all definitions serve, so that every later change must be notified. */
  void served() {
    served = true;
  }

  /** The expected members when the definitions began to serve. */
  Map<Integer, Instant> firstLoad() {
    return firstLoad;
  }

  long changes() {
    return changes.get();
  }

  /** The expected results. Call it after {@link #run} has returned. */
  Travellers travellers() {
    return travellers;
  }

  /** The states of each watched customer. Call it after {@link #run} has returned. */
  Map<Integer, List<Optional<Instant>>> transitions() {
    return transitions;
  }

  @Override
  public void close() throws SQLException {
    producer.close(Duration.ZERO);
    connection.close();
  }
}
