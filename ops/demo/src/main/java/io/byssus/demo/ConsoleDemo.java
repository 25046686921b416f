package io.byssus.demo;

import io.byssus.client.ByssusClient;
import io.byssus.client.admin.NodeDescription;
import io.byssus.client.admin.ShardDescription;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.ExitCleanUp;
import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.cluster.ThrowAwayFolder;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.runtime.Await;
import io.byssus.runtime.ProcessLifecycle;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.ServiceLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;

/** A cluster that stays up with load on every feature, to be explored in the web console. */
final class ConsoleDemo {
  static final int STEPS = 4;

  private static final int SERVERS = 3;
  private static final int PLACES = 5_000;
  private static final String QUEUE = "project";
  private static final Duration MOVE_INTERVAL = Duration.ofSeconds(45);

  private final DemoScreen screen;
  private final String main;
  private final SplittableRandom random = new SplittableRandom(4);
  private final AtomicBoolean interrupted = new AtomicBoolean();

  /** Closes everything that was started, in reverse order. */
  private final ProcessLifecycle parts = new ProcessLifecycle(new Readiness());

  /**
   * Prepares a run.
   *
   * @param main the main class that runs the roles
   */
  ConsoleDemo(DemoScreen screen, String main) {
    this.screen = screen;
    this.main = main;
  }

  /** Runs until the JVM is asked to end, and then removes its processes and files. */
  void run(Path temporary) throws IOException, InterruptedException {
    try (ThrowAwayFolder folder = ThrowAwayFolder.create(temporary, "byssus-demo-");
        ExitCleanUp untilDone = new ExitCleanUp(this::interrupt, folder)) {
      ClusterProcesses cluster =
          parts.closeAtStop("cluster", new ClusterProcesses(configure(folder.path())));
      try {
        start(cluster, folder.path());
        new CountDownLatch(1).await();
      } catch (RuntimeException | IOException e) {
        // Ctrl-C has closed the parts that the start was using.
        if (!interrupted.get()) {
          screen.print(cluster.logTails(DemoCluster.LOG_LINES));
          throw e;
        }
      } finally {
        parts.stop();
      }
    }
  }

  private void interrupt() {
    interrupted.set(true);
    parts.stop();
  }

  private void start(ClusterProcesses cluster, Path folder)
      throws IOException, InterruptedException {
    screen.step("Start a cluster with 3 servers, a replayer and a directory for backups");
    new StartStep(screen).start(cluster, SERVERS);
    List<String> dispatchers = cluster.addresses(NodeRole.DISPATCHER);
    ByssusClient client = parts.closeAtStop("client", Patience.client(dispatchers));
    String console = cluster.httpUrl(cluster.nodes(NodeRole.DISPATCHER).get(0));
    screen.line("the console is at " + console + "/ and fills during the next steps");

    // The snapshot takes longest, so it runs before the other loads compete with it.
    screen.step("Capture the Sakila database from MariaDB into views and a sink");
    EmbeddedMariaDb database =
        parts.closeAtStop("MariaDB", EmbeddedMariaDb.start(folder.resolve("mariadb")));
    Sakila.load(database, folder);
    DatabaseLoad rows = new DatabaseLoad(client, database);
    awaitServing(client, "View", "films");
    repeat("demo-rows", Duration.ofMillis(500), rows::step);

    screen.step("Load cities (GeoNames, CC BY 4.0), and start reads, writes and clicks");
    client.admin().createNamespace("places");
    new LoadStep(screen)
        .load(Places.load().inFileOrder().subList(0, PLACES), client.namespace("places"));
    repeat("demo-store", Duration.ofMillis(250), new StoreLoad(client)::step);
    repeat("demo-events", Duration.ofSeconds(1), new EventLoad(client, Duration.ofHours(2))::step);

    screen.step("Start a merge queue with a worker, change a view, and take a backup");
    QueueLoad queue = new QueueLoad(client, QUEUE, folder.resolve("project.git"));
    QueueWorkers workers =
        parts.closeAtStop(
            "workers", new QueueWorkers(main, dispatchers.get(0), QUEUE, folder, 1, 3));
    // A worker exits if no replayer runs its queue yet.
    repeat("demo-workers", Duration.ofSeconds(5), workers::startAll);
    repeat("demo-queue", Duration.ofSeconds(4), queue::step);
    awaitServing(client, "Session", "visits");
    rows.changeView();
    Patience.awaitSuccess(client, client.backups().create());
    repeat("demo-moves", MOVE_INTERVAL, () -> moveShard(client));

    screen.print("");
    screen.print("Console:       " + console + "/");
    screen.print("Command line:  byssus status --endpoint " + dispatchers.get(0));
    screen.print("");
    screen.print("Look at the namespace carts, the view films and the user user-17.");
    screen.print("Press Ctrl-C to stop the cluster and remove its files.");
  }

  /** Has no timeout: a slow machine is not an error, and the console shows the progress. */
  private static void awaitServing(ByssusClient client, String kind, String name)
      throws InterruptedException {
    Await.until(
        Await.FOREVER,
        Duration.ofSeconds(1),
        () -> client.definitions().get(kind, name).serving().isPresent());
  }

  private ProcessesConfig configure(Path folder) throws IOException {
    return DemoCluster.withReplayers(ProcessesConfig.usual(folder, main), SERVERS, 1)
        .withHttp()
        .withStore(folder.resolve("store"))
        .withBackups(Duration.ofMinutes(10), Duration.ofMinutes(30))
        .withSetting(NodeRole.CONTROL_PLANE, "backup-keep", "1h");
  }

  private void repeat(String name, Duration interval, ServiceLoop.Step step) {
    parts.closeAtStop(name, ServiceLoop.named(name).interval(interval).build(step).start());
  }

  /** Moves a replica from the server with the most to the one with the fewest. */
  private void moveShard(ByssusClient client) {
    List<NodeDescription> servers =
        client.admin().listNodes().stream()
            .filter(node -> node.up() && node.role() == io.byssus.client.admin.NodeRole.SERVER)
            .sorted(Comparator.comparingInt(NodeDescription::replicas))
            .toList();
    String to = servers.get(0).id();
    String from = servers.get(servers.size() - 1).id();
    List<ShardDescription> movable =
        client.admin().listShards().stream()
            .filter(shard -> holds(from, shard) && !holds(to, shard))
            .toList();
    if (!movable.isEmpty()) {
      int shard = movable.get(random.nextInt(movable.size())).shard();
      Patience.awaitSuccess(client, client.admin().moveShard(shard, from, to));
    }
  }

  private static boolean holds(String server, ShardDescription shard) {
    return shard.replicas().stream().anyMatch(replica -> replica.nodeId().equals(server));
  }
}
