package io.byssus.demo;

import io.byssus.cli.ByssusMain;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Streams;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code byssus demo}: real data through a real cluster, and every claim checked. */
@Command(
    name = "demo",
    description = {
      "Loads real data into a throw-away cluster, kills a server, and checks every claim.",
      "It starts separate processes (Kafka, 3 control-plane members, 3 servers, 1 "
          + "dispatcher), loads 135,233 populated places of the world, reads every record back "
          + "and compares it with the file, answers questions by scans, kills a server under load "
          + "and shows that no acknowledged write is lost and that reads go on, starts it again "
          + "and compares all replicas.",
      "",
      "It takes about 2 GB of memory and, on two free cores, less than 2 minutes. A slow "
          + "machine gets the time it needs. Nothing is left behind. Exit code 0 if everything "
          + "held; 1, with the reason, if anything did not.",
      "",
      "With 'changes': starts a MariaDB, mirrors its tables into namespaces by one YAML file, "
          + "changes rows by SQL, kills a replayer in between, and compares every row.",
      "",
      "With 'signals': replays a day of a web server, kills a replayer in between, and compares"
          + " visitors' pages, sessions and segments with a plain computation.",
      "",
      "With 'ingestion': reads a skewed topic by Spark, beside Spark's own source, and brings its"
          + " events into Iceberg tables. In a checkout: Maven fetches Spark, 300 MB, the first"
          + " time.",
      "",
      "With 'merge-queue': lands 60 changes of several authors on a git repository, but for those"
          + " that do not fit or break it, kills a worker in between, and audits the branch.",
      "",
      "With 'views': makes documents of the rows of many tables of a MariaDB, changes rows by SQL,"
          + " and compares every document with the answer of one query."
    })
final class DemoCommand implements Callable<Integer> {
  private final Streams streams;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "WHAT",
      defaultValue = "store",
      description = "What is shown: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}")
  private Subject subject;

  private enum Subject {
    store,
    changes,
    signals,
    ingestion,
    views,
    MERGE_QUEUE;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  DemoCommand(Streams streams) {
    this.streams = streams;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    String main = ByssusMain.class.getName();
    try {
      switch (subject) {
        case store -> new Demo(screen(Demo.STEPS), main, temporary).run();
        case changes -> ChangesDemo.run(screen(ChangesDemo.STEPS), main, temporary);
        case ingestion -> new IngestionDemo(screen(IngestionDemo.STEPS), temporary).run();
        case signals -> new SignalsDemo(screen(SignalsDemo.STEPS), main, temporary).run();
        case MERGE_QUEUE -> new MergeQueueDemo(screen(MergeQueueDemo.STEPS), main, temporary).run();
        case views -> ViewsDemo.run(screen(ViewsDemo.STEPS), main, temporary);
      }
    } catch (CheckFailed e) {
      streams.err().println("byssus: the demo failed: " + e.getMessage());
      return ExitCodes.FAILED;
    }
    return ExitCodes.OK;
  }

  private DemoScreen screen(int steps) {
    return new DemoScreen(streams.out(), streams.terminal(), steps);
  }
}
