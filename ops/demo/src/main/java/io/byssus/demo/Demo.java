package io.byssus.demo;

import io.byssus.client.ByssusClient;
import io.byssus.client.Namespace;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.clustermap.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * The demo: a throw-away cluster, real data written through the log, and every claim checked. It
 * either runs to its end or throws what was not so.
 */
public final class Demo {
  /** How many steps it has. */
  public static final int STEPS = 10;

  private static final int SERVERS = 3;
  private static final String VICTIM = "server-2";
  private static final long SEED = 20_261_121;

  private Demo() {}

  /**
   * Runs it. All processes have ended and all files are removed when this returns, and also when
   * the JVM is told to end before.
   *
   * @param main the main class that runs the roles
   * @param temporary the directory for temporary files
   * @throws CheckFailed where something that the demo shows is not so
   */
  static void run(DemoScreen screen, String main, Path temporary)
      throws IOException, InterruptedException {
    // In one JVM, the nodes load and compile the code that they share only once.
    new DemoCluster(screen, main, temporary)
        .run(
            usual -> usual.withEmbeddedExcept(VICTIM),
            (cluster, folder) -> steps(screen, cluster, folder));
  }

  private static void steps(DemoScreen screen, ClusterProcesses cluster, Path folder)
      throws IOException, InterruptedException {
    SplittableRandom random = new SplittableRandom(SEED);

    screen.step("Start 8 nodes: Kafka, 3 control-plane members, 3 servers and 1 dispatcher");
    screen.line(VICTIM + " is a process of its own; the other nodes run in this one");
    CompletableFuture<Places> input =
        CompletableFuture.supplyAsync(Places::load, task -> Threads.start("demo-input", task));
    new StartStep(screen).start(cluster, SERVERS);
    Places places = input.join();

    try (ByssusClient client = Patience.client(cluster.addresses(NodeRole.DISPATCHER))) {
      List.of("places", "visits", "race").forEach(client.admin()::createNamespace);
      Namespace stored = client.namespace("places");
      Namespace visits = client.namespace("visits");

      screen.step("Load a file of the world's cities and towns (GeoNames, CC BY 4.0)");
      new LoadStep(screen).load(places.inFileOrder(), stored);

      screen.step("Read every record back and compare it with the file");
      ReadBackStep readBack = new ReadBackStep(screen);
      readBack.multiGetAll(places.inFileOrder(), stored);
      readBack.scanAll(places.byCountry(), stored);
      readBack.getSome(places.inFileOrder(), stored, random);

      screen.step("Query places by country and name prefix");
      new QuestionStep(screen).ask(places, stored);

      screen.step("Update one record concurrently: conditional writes and increments");
      new RaceStep(screen).run(cluster.addresses(NodeRole.DISPATCHER), "race");

      screen.step("Read earlier versions of a record");
      new VersionStep(screen).run(client.admin(), client, "prices");

      screen.step("Export everything and compare it with what was loaded");
      new ExportStep(screen).run(places.inFileOrder(), stored, folder.resolve("places.jsonl"));

      screen.step("Kill " + VICTIM + " while 48 clients write and read");
      WriteJournal journal =
          new KillStep(screen).run(cluster, VICTIM, places.inFileOrder(), stored, visits, random);
      JournalStep journalStep = new JournalStep(screen);
      journalStep.check(journal, visits, "with the server down");

      screen.step("Start " + VICTIM + " again and wait until it has caught up");
      RestartStep restart = new RestartStep(screen, cluster);
      restart.restart(VICTIM, client.admin(), client.session());
      journalStep.check(journal, visits, "after the server restarted");

      long others = (long) places.inFileOrder().size() + RaceStep.RECORDS + VersionStep.RECORDS;
      screen.step("Compare the replicas of every shard with each other");
      restart.compareReplicas(
          client.admin(),
          client.session(),
          others + journal.acknowledgedRecords(),
          others + journal.keys().size());
    }
  }
}
