package io.byssus.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.demo.planners.PlannersGraph;
import io.byssus.demo.planners.Travellers;
import io.byssus.demo.planners.WebhookReceiver;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Replication;
import io.byssus.runtime.kafka.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * The demo of a graph of definitions: searches in Kafka and bookings in MariaDB make a segment,
 * which a view joins and a webhook reports, across a kill, a rebuild and a rollback.
 */
final class PlannersDemo {
  static final int STEPS = 6;

  private static final int CUSTOMERS = 1_000;
  private static final int ADA = 1;
  private static final int SERVERS = 1;
  private static final String VICTIM = "replayer-1";
  private static final Duration POLL = Duration.ofMillis(500);

  /** A build takes seconds on free processors, but several minutes on a busy machine. */
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private final DemoScreen screen;
  private final ClusterProcesses cluster;
  private final EmbeddedMariaDb database;
  private final ByssusClient client;
  private final WebhookReceiver receiver;
  private final KafkaClients kafka;
  private final PlannersGraph graph;
  private final Travellers travellers = new Travellers(Clock.systemUTC());
  private Map<Integer, Instant> firstLoad = Map.of();
  private int transitions;

  private PlannersDemo(
      DemoScreen screen,
      ClusterProcesses cluster,
      EmbeddedMariaDb database,
      ByssusClient client,
      WebhookReceiver receiver) {
    this.screen = screen;
    this.cluster = cluster;
    this.database = database;
    this.client = client;
    this.receiver = receiver;
    this.kafka = new KafkaClients(String.join(",", cluster.addresses(NodeRole.KAFKA)));
    this.graph = new PlannersGraph(client);
  }

  /** Runs the demo; see {@link DatabaseCluster#run}. */
  static void run(DemoScreen screen, String main, Path temporary)
      throws IOException, InterruptedException {
    DatabaseCluster.run(
        screen,
        main,
        temporary,
        SERVERS,
        "customers and bookings",
        (cluster, database, client, folder) -> {
          Path secrets = folder.resolve("secrets");
          try (var receiver = new WebhookReceiver(secrets)) {
            Files.writeString(secrets.resolve("shop"), EmbeddedMariaDb.CAPTURE_PASSWORD);
            new PlannersDemo(screen, cluster, database, client, receiver).steps();
          }
        });
  }

  private void steps() throws IOException, InterruptedException {
    createHistory();

    screen.step("Define the active trip planners, a view that shows them, and a webhook");
    definitions(14).lines().forEach(screen::line);
    build("first load", () -> client.definitions().apply(definitions(14)));
    screen.line(firstLoad.size() + " customers have searched and not booked since");

    screen.step("Follow one customer");
    follow("Ada searches");
    follow("Ada books");

    screen.step("Let customers search and book, and kill a replayer meanwhile");
    enterOrExit(2);
    cluster.process(VICTIM).kill();
    screen.line("killed " + VICTIM);
    enterOrExit(3);
    awaitNotifications();
    screen.line("the receiver has all " + transitions + " entries and exits");

    screen.step("Change 'lasts' to 30 days, which rebuilds three definitions, and roll back");
    int before = receiver.counts().requests();
    int earlier = transitions;
    build("rebuild", () -> client.definitions().apply(definitions(30)));
    enterOrExit(10);
    awaitNotifications();
    build("rollback", () -> client.definitions().rollback("Segment", "planners"));
    enterOrExit(20);
    awaitNotifications();
    screen.line(
        "%d requests across both, for %d new entries and exits in a segment of %d members"
            .formatted(
                receiver.counts().requests() - before,
                transitions - earlier,
                travellers.members().size()));

    screen.step("Compare all results with an independent computation");
    compare();
  }

  private String definitions(int days) {
    String connection =
        "mariadb: {address: \"127.0.0.1:%d\", user: %s, passwordFile: shop}"
            .formatted(database.port(), EmbeddedMariaDb.CAPTURE_USER);
    return PlannersGraph.definitions(connection, days, receiver.url());
  }

  private void createHistory() throws InterruptedException {
    database.execute(PlannersGraph.TABLES.toArray(String[]::new));
    try (Topics topics = kafka.topics("demo")) {
      topics.create(PlannersGraph.TOPIC, 2, Map.of(), Replication.BROKER_DEFAULT);
    }
    travellers.name(ADA, "Ada");
    for (int customer = ADA + 1; customer <= CUSTOMERS; customer++) {
      travellers.name(customer, "Customer " + customer);
      if (customer % 7 < 5) {
        travellers.search(customer);
      }
      if (customer % 7 < 2) {
        travellers.book(customer);
      }
    }
    write();
    firstLoad = travellers.members();
  }

  /** Starts a build, and waits until every definition serves its current generation. */
  private void build(String what, Runnable start) throws InterruptedException {
    long begin = System.nanoTime();
    int before = receiver.counts().requests();
    start.run();
    await(
        "the " + what + " has finished",
        () ->
            graph.unfinished().stream()
                .map(
                    each ->
                        each.name()
                            + " is not built yet. "
                            + DocumentsStep.errors(each.generations()))
                .toList());
    screen.measured(what + ", until every definition serves", System.nanoTime() - begin);
    screen.line(
        what + ": the receiver got " + (receiver.counts().requests() - before) + " requests");
  }

  private void follow(String action) throws InterruptedException {
    travellers.enterOrExit(ADA);
    transitions++;
    write();
    awaitNotifications();
    awaitDocuments();
    screen.line(action);
    screen.line("  request:  " + receiver.lastBody());
    screen.line(
        "  document: "
            + client.namespace("customers").get(Key.of("" + ADA)).orElseThrow().valueUtf8());
  }

  /**
   * Changes the membership of every nth customer, except those whose last change the receiver
   * lacks: a search could overtake their booking, and the segment would then skip the exit.
   */
  private void enterOrExit(int nth) throws InterruptedException {
    Map<Integer, Instant> notified = receiver.members(firstLoad);
    Map<Integer, Instant> members = travellers.members();
    for (int customer = nth; customer <= CUSTOMERS; customer += nth) {
      if (notified.containsKey(customer) == members.containsKey(customer)) {
        travellers.enterOrExit(customer);
        transitions++;
      }
    }
    write();
  }

  private void write() throws InterruptedException {
    Travellers.Batch batch = travellers.take();
    database.execute(
        "SET time_zone = '+00:00'",
        "BEGIN; "
            + String.join("", batch.statements().stream().map(sql -> sql + "; ").toList())
            + "COMMIT");
    try (var producer = kafka.producer("demo-searches", Map.of())) {
      List<Future<?>> sent = new ArrayList<>();
      for (String search : batch.searches()) {
        sent.add(producer.send(new ProducerRecord<>(PlannersGraph.TOPIC, search.getBytes(UTF_8))));
      }
      Patience.join("writing a search to Kafka", sent);
    }
  }

  private void compare() throws InterruptedException {
    await(
        "the segment has the expected members",
        () -> PlannersGraph.differences(travellers.members(), graph.members()));
    screen.checked("members of the segment", travellers.members().size());
    awaitDocuments();
    screen.checked("documents of the view", CUSTOMERS);

    Differences wrong = new Differences();
    receiver.violations().forEach(wrong::add);
    int notified = 0;
    for (int customer = ADA; customer <= CUSTOMERS; customer++) {
      boolean member = firstLoad.containsKey(customer);
      for (var state : receiver.states(customer)) {
        notified += state.isPresent() == member ? 0 : 1;
        member = state.isPresent();
      }
    }
    WebhookReceiver.Counts counts = receiver.counts();
    if (notified != transitions) {
      wrong.add(notified + " entries and exits were notified, expected " + transitions);
    }
    // Only a change during a switch may arrive from both generations.
    int atSwitches = CUSTOMERS / 10 + CUSTOMERS / 20;
    if (counts.requests() - counts.repeats() > transitions + atSwitches) {
      wrong.add(counts + " for only " + transitions + " entries and exits");
    }
    wrong.mustBeNone("the receiver got each entry and exit, and nothing else");
    screen.checked("entries and exits at the receiver, in order", transitions);
    screen.checked("requests with a valid signature", counts.requests());
    screen.checked("repeated requests with the same id and body", counts.repeats());
  }

  private void awaitNotifications() throws InterruptedException {
    await(
        "the receiver got every entry and exit",
        () -> PlannersGraph.differences(travellers.members(), receiver.members(firstLoad)));
  }

  private void awaitDocuments() throws InterruptedException {
    await(
        "every document shows its customer's membership",
        () -> PlannersGraph.differences(travellers.documents(), graph.documents("customers")));
  }

  private static void await(String claim, Supplier<List<String>> differences)
      throws InterruptedException {
    Differences left = new Differences();
    Await.value(TIMEOUT, POLL, differences::get, List::isEmpty).forEach(left::add);
    left.mustBeNone(claim);
  }
}
