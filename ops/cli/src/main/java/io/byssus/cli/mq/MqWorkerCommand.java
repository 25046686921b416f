package io.byssus.cli.mq;

import io.byssus.cli.core.Connection;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Streams;
import io.byssus.client.ByssusClient;
import io.byssus.cluster.ThrowAwayFolder;
import io.byssus.mergequeue.worker.GitException;
import io.byssus.mergequeue.worker.QueueWorker;
import io.byssus.runtime.DataDirectory;
import io.byssus.runtime.ExitWithStdin;
import io.byssus.runtime.ProcessLifecycle;
import io.byssus.runtime.Readiness;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code byssus mq worker}: works for a queue. */
@Command(
    name = "worker",
    description = {
      "Works for a merge queue, until Ctrl-C.",
      "It makes candidates, runs their checks and pushes what has passed. It needs git 2.38 or"
          + " newer, and a user of git who may push to the repository. Checks run as that user:"
          + " give workers a machine, or a container, of their own. Run several for one queue;"
          + " where one dies, others go on."
    },
    footer = {
      "",
      "Examples:",
      "  byssus mq worker shop",
      "  byssus mq worker shop --checks 4 --data /var/lib/mq-worker"
    })
final class MqWorkerCommand implements Callable<Integer> {
  private static final int MOST_CHECKS = 100;

  private final Streams streams;

  @Spec private CommandSpec spec;
  @Mixin private Connection connection;

  @Parameters(index = "0", paramLabel = "QUEUE", description = "The name of the MergeQueue.")
  private String queue;

  @Option(
      names = "--checks",
      paramLabel = "N",
      defaultValue = "1",
      description = "How many candidates it checks at the same time. Default: ${DEFAULT-VALUE}")
  private int checks;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "Its name, unique among the queue's workers. Default: the host and the process")
  private String name;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "For its copy of the repository, worktrees and logs of failed checks; no other worker may"
              + " use it. Default: a temporary folder")
  private Path data;

  @Option(
      names = "--exit-with-stdin",
      hidden = true,
      description = "End when standard input does, and so with the process that holds it.")
  private boolean exitWithStdin;

  MqWorkerCommand(Streams streams) {
    this.streams = streams;
  }

  @Override
  public Integer call() throws IOException, GitException, InterruptedException {
    if (checks < 1 || checks > MOST_CHECKS) {
      throw new ParameterException(spec.commandLine(), "--checks must be 1 to " + MOST_CHECKS);
    }
    ProcessLifecycle lifecycle = new ProcessLifecycle(new Readiness());
    lifecycle.stopOnSignals();
    if (exitWithStdin) {
      ExitWithStdin.watch(lifecycle);
    }
    if (data == null) {
      ThrowAwayFolder folder =
          ThrowAwayFolder.create(Path.of(System.getProperty("java.io.tmpdir")), "byssus-mq-");
      lifecycle.closeAtStop("folder", folder);
      data = folder.path();
    } else {
      lifecycle.closeAtStop("folder", DataDirectory.open(data));
    }
    ByssusClient client = lifecycle.closeAtStop("client", connection.open());
    String called =
        name == null
            ? InetAddress.getLocalHost().getHostName() + "-" + ProcessHandle.current().pid()
            : name;
    QueueWorker worker =
        new QueueWorker(client, queue, called, checks, data, streams.err()::println);
    lifecycle.closeAtStop("worker", worker);
    client.mergeQueue(queue).status();
    worker.start();
    streams.out().println(called + " works for " + queue);
    lifecycle.awaitStopped();
    return ExitCodes.OK;
  }
}
