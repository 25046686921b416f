package io.byssus.cli.mq;

import io.byssus.cli.core.Connection;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
import io.byssus.client.ByssusClient;
import io.byssus.client.DeadlineExceededException;
import io.byssus.cluster.ThrowAwayFolder;
import io.byssus.mergequeue.worker.CheckIsolation;
import io.byssus.mergequeue.worker.GitException;
import io.byssus.mergequeue.worker.QueueWorker;
import io.byssus.runtime.DataDirectory;
import io.byssus.runtime.ProcessLifecycle;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code byssus mq worker}: works for a queue. */
@Command(
    name = "worker",
    description = {
      "Runs a merge queue worker, until Ctrl-C.",
      "The worker builds candidates (the commits that would land), runs their checks and pushes"
          + " those that pass. It needs git 2.38 or newer and permission to push to the repository."
          + " You can run several workers for one queue; if one fails, the others continue.",
      "Without --check-prefix, checks run as the worker's user, so a check can also push to the"
          + " repository."
    },
    footer = {
      "",
      "Examples:",
      "  byssus mq worker shop",
      "  byssus mq worker shop --checks 4 --data /var/lib/mq-worker",
      "  byssus mq worker shop --check-prefix 'runuser -u checks --' --check-env LANG,JAVA_HOME"
    })
final class MqWorkerCommand extends Subcommand {
  private static final int MOST_CHECKS = 100;

  @Mixin private Connection connection;

  @Parameters(index = "0", paramLabel = "QUEUE", description = "The name of the MergeQueue.")
  private String queue;

  @Option(
      names = "--checks",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "How many candidate commits the worker checks at the same time. Default:"
              + " ${DEFAULT-VALUE}")
  private int checks;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "The worker's name, unique within the queue. Default: the host name and process id")
  private String name;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "The directory for the worker's clone, worktrees and logs of failed checks;"
              + " no other worker may use it. Default: a temporary directory")
  private Path data;

  @Option(
      names = "--check-prefix",
      paramLabel = "COMMAND",
      defaultValue = "",
      description =
          "A shell command that is put in front of each check, to run the check as another user or"
              + " in a container. The command must keep the working directory and forward standard"
              + " input.")
  private String checkPrefix;

  @Option(
      names = "--check-env",
      paramLabel = "NAME[=VALUE]",
      description =
          "Pass only PATH and these variables to checks. Repeat the option, or separate names by"
              + " commas. Default: HOME and LANG if the worker uses TLS, otherwise its whole"
              + " environment")
  private List<String> checkEnv = new ArrayList<>();

  @Option(
      names = "--repository",
      paramLabel = "URL",
      description =
          "The only repository that the worker uses, exactly as the queue's definition names it."
              + " Required with TLS.")
  private String repository;

  @Option(
      names = "--exit-with-stdin",
      hidden = true,
      description =
          "Exit when standard input is closed, for example because the parent process exited.")
  private boolean exitWithStdin;

  @Override
  public Integer call() throws IOException, GitException, InterruptedException {
    if (checks < 1 || checks > MOST_CHECKS) {
      throw usage("--checks must be 1 to " + MOST_CHECKS);
    }
    if (connection.usesTls()) {
      if (repository == null) {
        throw usage(
            "a worker that connects with TLS needs --repository, so that a changed definition"
                + " cannot use its git credentials for another repository");
      }
      checkEnv = checkEnv.isEmpty() ? List.of("HOME", "LANG") : checkEnv;
    }
    CheckIsolation isolation = isolation();
    ProcessLifecycle lifecycle = ProcessLifecycle.ofProcess(exitWithStdin);
    try {
      start(lifecycle, isolation);
      lifecycle.awaitStopped();
      return ExitCodes.OK;
    } finally {
      // If the shutdown hook had to stop it, a failed start would exit with code 0.
      lifecycle.stop();
    }
  }

  private void start(ProcessLifecycle lifecycle, CheckIsolation isolation)
      throws IOException, GitException, InterruptedException {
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
        new QueueWorker(
            client,
            queue,
            called,
            checks,
            data,
            isolation,
            Optional.ofNullable(repository),
            streams.err()::println);
    lifecycle.closeAtStop("worker", worker);
    try {
      client.mergeQueue(queue).status();
    } catch (DeadlineExceededException e) {
      // On a busy machine the first call is the slowest. The worker's loops retry.
      streams.err().println("the queue has not answered yet; retrying: " + e.getMessage());
    }
    worker.start();
    streams.out().println(called + " works for " + queue);
  }

  private CheckIsolation isolation() {
    List<String> variables =
        checkEnv.stream()
            .map(each -> each.isEmpty() ? "PATH" : each)
            .flatMap(each -> each.contains("=") ? Stream.of(each) : Stream.of(each.split(",", -1)))
            .toList();
    try {
      return new CheckIsolation(checkPrefix, variables);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
  }
}
