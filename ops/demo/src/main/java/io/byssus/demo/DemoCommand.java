package io.byssus.demo;

import io.byssus.cli.ByssusMain;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code byssus demo}: real data through a real cluster, and every claim checked. */
@Command(
    name = "demo",
    description = {
      "Loads real data into a temporary cluster, kills a server, and verifies the results.",
      "It starts Kafka, 3 control-plane members, 3 servers (one in a separate process) and 1"
          + " dispatcher. It loads a file of 135,233 cities and towns, compares every stored record"
          + " with the file, and runs queries as scans. It kills a server under load, and shows"
          + " that no acknowledged write is lost and reads continue. It then restarts the server"
          + " and compares all replicas.",
      "",
      "The demo needs about 2 GB of memory and takes less than 2 minutes on two free"
          + " cores; it does not time out on a slow machine. It removes all its files"
          + " afterwards. Exit code 0 if every check passed; otherwise 1, with the"
          + " reason.",
      "",
      "With 'changes': starts MariaDB and mirrors its tables into namespaces with one YAML file. It"
          + " then changes rows with SQL, kills a replayer meanwhile, and compares every row with"
          + " its copy.",
      "",
      "With 'signals': sends a day of web server requests to Kafka, and kills a replayer meanwhile."
          + " It then checks each visitor's page views, sessions and segment membership against an"
          + " independent computation.",
      "",
      "With 'ingestion': reads a skewed topic with Spark, compares the byssus-kafka source with"
          + " Spark's own Kafka source, and writes the events to Iceberg tables. This demo runs"
          + " only in a checkout of the Byssus repository; on first use, Maven downloads Spark (300"
          + " MB).",
      "",
      "With 'merge-queue': submits 60 git changes from several authors to a merge queue, and kills"
          + " a worker meanwhile. The queue merges the changes that have no conflict and pass their"
          + " checks. The demo then verifies that every merged commit passed its checks.",
      "",
      "With 'views': builds documents from several MariaDB tables, changes rows"
          + " with SQL, and compares every document with the result of an SQL query.",
      "",
      "With 'planners': computes a user segment from searches in Kafka and bookings in MariaDB,"
          + " joins it to each customer's document, and sends each membership change to a webhook."
          + " It kills a replayer, rebuilds and rolls back the segment, and checks all results.",
      "",
      "With 'backup': overwrites city records until the log has been trimmed, and restores a"
          + " namespace as it was before a mistake. It then destroys Kafka and every data"
          + " directory, restores the cluster from a backup, and compares every record.",
      "",
      "With 'console': starts a cluster with continuous load on the store, change capture, views,"
          + " signals and a merge queue, and prints the address of its web console. It runs until"
          + " Ctrl-C."
    })
final class DemoCommand extends Subcommand {

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "WHAT",
      defaultValue = "store",
      description = "The demo to run: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}")
  private Subject subject;

  private enum Subject {
    store,
    changes,
    signals,
    ingestion,
    views,
    planners,
    backup,
    console,
    MERGE_QUEUE;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    String main = ByssusMain.class.getName();
    try {
      switch (subject) {
        case store -> Demo.run(screen(Demo.STEPS), main, temporary);
        case changes -> ChangesDemo.run(screen(ChangesDemo.STEPS), main, temporary);
        case ingestion -> new IngestionDemo(screen(IngestionDemo.STEPS), temporary).run();
        case signals -> SignalsDemo.run(screen(SignalsDemo.STEPS), main, temporary);
        case MERGE_QUEUE -> new MergeQueueDemo(screen(MergeQueueDemo.STEPS), main, temporary).run();
        case backup -> BackupDemo.run(screen(BackupDemo.STEPS), main, temporary);
        case console -> new ConsoleDemo(screen(ConsoleDemo.STEPS), main).run(temporary);
        case planners -> PlannersDemo.run(screen(PlannersDemo.STEPS), main, temporary);
        case views -> ViewsDemo.run(screen(ViewsDemo.STEPS), main, temporary);
      }
    } catch (CheckFailed e) {
      streams.report("the demo failed: " + e.getMessage());
      return ExitCodes.FAILED;
    }
    return ExitCodes.OK;
  }

  private DemoScreen screen(int steps) {
    return new DemoScreen(streams.out(), streams.terminal(), steps);
  }
}
