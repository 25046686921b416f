package io.byssus.cli.mq;

import io.byssus.cli.core.ClusterOptions;
import io.byssus.cli.core.EndpointText;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
import io.byssus.client.ByssusClient;
import io.byssus.mergequeue.github.PullRequestBridge;
import io.byssus.runtime.ProcessLifecycle;
import io.byssus.runtime.config.HostPort;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus mq github}: lands pull requests through a queue. */
@Command(
    name = "github",
    description = {
      "Lands GitHub pull requests through a merge queue, until Ctrl-C.",
      "When a user with write permission labels an open pull request that is not a draft, the pull"
          + " request's current head is enqueued. The pull request is removed from the queue if it"
          + " no longer meets these conditions. A pull request gets a commit status while it waits,"
          + " and a comment when it leaves the queue. If a check in the MergeQueue definition has"
          + " no command, its result is taken from the GitHub check run of the same name.",
      "On GitHub, add a webhook with a secret for the events 'Pull requests' and"
          + " 'Check runs'. The GitHub token must be allowed to write commit statuses, issues"
          + " and pull requests, and to read checks and contents."
    },
    footer = {
      "",
      "Example:",
      "  byssus mq github shop --repository acme/shop --listen 0.0.0.0:7480 \\",
      "      --token-file token --secret-file secret"
    })
final class MqGithubCommand extends Subcommand {

  @Mixin private Cluster connection;

  @Parameters(index = "0", paramLabel = "QUEUE", description = "The name of the MergeQueue.")
  private String queue;

  @Option(
      names = "--repository",
      paramLabel = "OWNER/NAME",
      required = true,
      description = "The GitHub repository.")
  private String repository;

  @Option(
      names = "--label",
      paramLabel = "NAME",
      defaultValue = "merge",
      description = "The label that enqueues a pull request. Default: ${DEFAULT-VALUE}")
  private String label;

  @Option(
      names = "--trust-labeller",
      paramLabel = "LOGIN",
      description =
          "An account, such as a bot, that may enqueue pull requests by labelling them, even"
              + " without write permission. Repeatable.")
  private List<String> trustedLabellers = new ArrayList<>();

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      converter = EndpointText.class,
      defaultValue = "127.0.0.1:7480",
      description = "The HTTP address on which to receive webhooks. Default: ${DEFAULT-VALUE}")
  private HostPort listen;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      required = true,
      description = "A file with a token for GitHub's API. It is read for every request.")
  private Path token;

  @Option(
      names = "--secret-file",
      paramLabel = "FILE",
      required = true,
      description = "A file with the webhook's secret.")
  private Path secret;

  @Option(
      names = "--api",
      paramLabel = "URL",
      defaultValue = "https://api.github.com",
      description =
          "The API URL; for GitHub Enterprise, https://HOST/api/v3. Default: ${DEFAULT-VALUE}")
  private URI api;

  /** In this command, {@code --token-file} names the token for GitHub. */
  static final class Cluster extends ClusterOptions {
    @Option(names = "--cluster-token-file", paramLabel = "FILE", description = TOKEN_FILE_HELP)
    private Path tokenFile;

    @Override
    protected Optional<Path> tokenFile() {
      return Optional.ofNullable(tokenFile);
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!repository.matches("[A-Za-z0-9._-]+/[A-Za-z0-9._-]+")) {
      throw usage("--repository must be OWNER/NAME");
    }
    if (api.getHost() == null
        || !List.of("http", "https").contains(String.valueOf(api.getScheme()))) {
      throw usage("--api must be an http or https URL");
    }
    read("--token-file", token);
    ProcessLifecycle lifecycle = ProcessLifecycle.ofProcess(false);
    try {
      start(lifecycle);
      lifecycle.awaitStopped();
      return ExitCodes.OK;
    } finally {
      // If the shutdown hook had to stop it, a failed start would exit with code 0.
      lifecycle.stop();
    }
  }

  private void start(ProcessLifecycle lifecycle) throws IOException {
    ByssusClient client = lifecycle.closeAtStop("client", connection.open());
    client.mergeQueue(queue).status();
    PullRequestBridge bridge =
        new PullRequestBridge(
            client,
            new PullRequestBridge.Settings(
                queue,
                repository,
                label,
                trustedLabellers,
                api,
                token,
                read("--secret-file", secret),
                PullRequestBridge.Timing.DEFAULT),
            streams.err()::println);
    lifecycle.closeAtStop("bridge", bridge);
    int port = bridge.start(listen);
    streams.out().println("receiving webhooks of " + repository + " on " + listen.withPort(port));
  }

  private String read(String option, Path file) throws IOException {
    String text = Files.readString(file).strip();
    if (text.isEmpty()) {
      throw usage(option + ": " + file + " is empty");
    }
    return text;
  }
}
