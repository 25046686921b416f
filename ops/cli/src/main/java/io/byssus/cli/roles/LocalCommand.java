package io.byssus.cli.roles;

import io.byssus.cli.core.ClusterContext;
import io.byssus.cli.core.ContextFile;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.LocalClusters;
import io.byssus.cli.core.Logging;
import io.byssus.cli.core.SamplePlugin;
import io.byssus.cli.core.Subcommand;
import io.byssus.cli.definitions.FrozenText;
import io.byssus.cluster.ClusterSecurity;
import io.byssus.cluster.LocalBackupConfig;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import io.byssus.cluster.NodeRole;
import io.byssus.clustermap.health.HaltAdvice;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.runtime.ProcessLifecycle;
import io.byssus.runtime.SecurityMode;
import io.byssus.runtime.config.HostPort;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.ServiceLoader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code byssus local}: a cluster in one process. */
@Command(
    name = "local",
    description = {
      "Runs a cluster in one process on this machine, until Ctrl-C.",
      "It runs Kafka, a control plane, servers, a dispatcher and a replayer, all on loopback. When"
          + " the cluster is usable, it prints the web console's address, then a 'ready' line with"
          + " the dispatcher and Kafka addresses. All data is stored in the data directory and"
          + " survives restarts and crashes. That directory also holds the log file byssus.log, the"
          + " passwords and other secrets that definitions refer to (in secrets/), and third-party"
          + " connectors (in plugins/).",
      "The cluster takes backups into an object store, by default store/ in the data directory, and"
          + " trims its log. For backups that survive a disk failure, use --store."
    },
    footer = {
      "",
      "Examples:",
      "  byssus local",
      "  byssus local --sample",
      "  byssus local --secure",
      "  byssus local --data /tmp/try --port 7500 --shards 4 --servers 2",
      "  byssus local --store /mnt/backups/byssus --backup-every 1h",
      "  byssus local --data /tmp/restored --from-backup /mnt/backups/byssus"
    })
public final class LocalCommand extends Subcommand {
  private static final int MAX_HALTED_SHOWN = 5;
  private static final int SAMPLE_PORT_OFFSET = 6;
  private static final String CONTEXT = "local";

  @Option(
      names = "--servers",
      paramLabel = "N",
      description =
          "The number of servers; can be increased at a later start. Default: the"
              + " previous value, initially 3")
  private Integer servers;

  @Option(
      names = "--shards",
      paramLabel = "N",
      description =
          "The number of shards, fixed at the first start. With --from-backup, it must be a"
              + " multiple of the backup's shard count. Default: the previous value, initially 16")
  private Integer shards;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      defaultValue = "${sys:user.home}/.byssus/local",
      description = "The data directory. Default: ${DEFAULT-VALUE}")
  private Path data;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      defaultValue = "7400",
      description = "The dispatcher's port; 0: any free one. Default: ${DEFAULT-VALUE}")
  private int port;

  @Option(
      names = "--kafka-port",
      paramLabel = "PORT",
      description =
          "The port of the embedded Kafka broker, to which your own producers can connect. Default:"
              + " any free one")
  private int kafkaPort;

  @Option(
      names = "--http-port",
      paramLabel = "PORT",
      description =
          "The port of the console and the HTTP API; 0: any free one. Default: --port plus 5 (7405)"
              + " if that is free, otherwise any free one")
  private Integer httpPort;

  @Option(names = "--no-http", description = "Do not serve the console and the HTTP API.")
  private boolean noHttp;

  @Option(
      names = "--secure",
      description =
          "Require TLS and permissions. Creates certificates in tls/ in the data directory, and a"
              + " context 'local' with the admin certificate. Stays in effect until tls/ is"
              + " deleted. The embedded Kafka broker stays unsecured on loopback.")
  private boolean secure;

  @Option(
      names = "--sample",
      description =
          "Also run a MariaDB server with the tutorial's tables, on --port plus 6 (7406), and write"
              + " sample events to the topic shop-clicks. Every user of this machine can log in to"
              + " that server as root.")
  private boolean sample;

  @Mixin private LocalBackupOptions backups;

  @Option(
      names = "--exit-with-stdin",
      hidden = true,
      description =
          "Exit when standard input is closed, for example because the parent process exited.")
  private boolean exitWithStdin;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (noHttp && httpPort != null) {
      throw ByssusException.invalid("--http-port", "cannot be combined with --no-http");
    }
    if (!hasKafkaBroker()) {
      throw new ByssusException(
          ErrorCode.NOT_SUPPORTED,
          "the container image has no Kafka broker; run 'byssus local' from the distribution");
    }
    LocalBackupConfig backupConfig = backups.config();
    Files.createDirectories(data);
    Logging.toFile(data.resolve("byssus.log"));
    ProcessLifecycle lifecycle = ProcessLifecycle.ofProcess(exitWithStdin);
    secure |= ClusterSecurity.certificatesIn(data).exists();
    LocalCluster cluster = start(lifecycle, backupConfig);
    if (secure) {
      saveContext(cluster);
    } else {
      warnOfSecureContext();
    }
    reportHalted(cluster);
    if (cluster.restoreReport().isPresent()) {
      streams.report(cluster.restoreReport().get() + " Omit --from-backup at the next start.");
      streams.report(FrozenText.AFTER_RESTORE);
    }
    if (!noHttp) {
      // Scripts parse the single line on standard output.
      streams.report("the console and the HTTP API are at " + cluster.httpUrl());
    }
    String kafka = cluster.addresses(NodeRole.KAFKA).get(0);
    register(HostPort.parse(cluster.endpoint()).orElseThrow(), lifecycle);
    streams
        .out()
        .println("ready " + cluster.endpoint() + " (data in " + data + ") Kafka at " + kafka);
    lifecycle.awaitStopped();
    return ExitCodes.OK;
  }

  /** Whether the embedded broker is installed; the container image omits it. */
  public static boolean hasKafkaBroker() {
    return LocalCommand.class.getResource("/io/byssus/kafka/EmbeddedKafka.class") != null;
  }

  private LocalCluster start(ProcessLifecycle lifecycle, LocalBackupConfig backupConfig)
      throws IOException, InterruptedException {
    LocalClusterConfig config =
        new LocalClusterConfig(
                data, optional(servers), optional(shards), port, kafkaPort, backupConfig)
            .withSecurity(secure ? SecurityMode.ENFORCE : SecurityMode.OFF);
    if (!noHttp) {
      config = httpPort == null ? config.withUsualHttpPort() : config.withHttpPort(httpPort);
    }
    try {
      LocalCluster cluster =
          lifecycle.closeAtStop(
              "local cluster",
              LocalCluster.start(
                  config, step -> streams.report("waiting for " + step + " ..."), this::endAtOnce));
      if (sample) {
        lifecycle.closeAtStop("sample database", startSample(cluster));
      }
      return cluster;
    } catch (IOException | InterruptedException | RuntimeException e) {
      // Nothing is left to be stopped, so the exit code is this failure's.
      lifecycle.stop();
      throw e;
    }
  }

  private AutoCloseable startSample(LocalCluster cluster) throws IOException {
    return ServiceLoader.load(SamplePlugin.class)
        .findFirst()
        .orElseThrow(() -> usage("--sample needs the demos, which this installation lacks"))
        .start(
            data.resolve("sample").toAbsolutePath(),
            port == 0 ? 0 : port + SAMPLE_PORT_OFFSET,
            cluster.addresses(NodeRole.KAFKA).get(0),
            streams::report);
  }

  private void register(HostPort endpoint, ProcessLifecycle lifecycle) {
    try {
      LocalClusters.register(endpoint, data);
      lifecycle.closeAtStop(
          "registration", (AutoCloseable) () -> LocalClusters.unregister(endpoint));
    } catch (IOException e) {
      streams.report("'byssus suggest' will not find this cluster's secrets directory: " + e);
    }
  }

  /** An earlier start with {@code --secure} has left a context that this cluster rejects. */
  private void warnOfSecureContext() {
    try {
      ContextFile.Content file = ContextFile.ofUser().read();
      if (file.current()
          .filter(CONTEXT::equals)
          .map(file.contexts()::get)
          .flatMap(ClusterContext::tls)
          .isPresent()) {
        streams.report(
            "the current context, 'local', uses TLS, but this cluster does not; run"
                + " 'byssus context remove local'");
      }
    } catch (ByssusException e) {
      streams.report(e.getMessage());
    }
  }

  /** The cluster is usable without the context, so a failure is only reported. */
  private void saveContext(LocalCluster cluster) {
    HostPort endpoint = HostPort.parse(cluster.endpoint()).orElseThrow();
    String usage;
    try {
      ContextFile file = ContextFile.ofUser();
      file.put(CONTEXT, ClusterContext.of(List.of(endpoint), cluster.adminDirectory()));
      usage =
          file.read().current().equals(Optional.of(CONTEXT))
              ? "commands use it through the current context, 'local'"
              : "select it with 'byssus context use local'";
    } catch (ByssusException e) {
      usage =
          "use it with --endpoint and --tls, because the context was not saved: " + e.getMessage();
    }
    streams.report(
        "TLS is required. The administrator's certificate is in "
            + cluster.adminDirectory()
            + "; "
            + usage);
  }

  private void reportHalted(LocalCluster cluster) {
    List<String> halted = cluster.halted();
    if (halted.isEmpty()) {
      return;
    }
    PrintStream err = streams.err();
    halted.stream().limit(MAX_HALTED_SHOWN).forEach(replica -> err.println("byssus: " + replica));
    err.println(
        "byssus: "
            + halted.size()
            + " of the replicas halted. Nothing was deleted, and any other replicas keep working."
            + " Leave this process running, and continue in another terminal:");
    cluster.haltReasons().stream()
        .map(HaltAdvice::of)
        .distinct()
        .forEach(advice -> err.println("  " + advice));
  }

  /** Kafka's own end of the process, with the reason on the terminal. */
  private void endAtOnce(Throwable fault) {
    streams.report(fault.getMessage() + "; " + freeSpace());
    streams.report("the cluster has stopped; " + data.resolve("byssus.log") + " may have details");
    streams.err().flush();
    Runtime.getRuntime().halt(ExitCodes.FAILED);
  }

  private String freeSpace() {
    try {
      long free = Files.getFileStore(data).getUsableSpace();
      return "the data directory's disk has " + free / (1 << 20) + " MiB free";
    } catch (IOException e) {
      return "the free disk space cannot be determined: " + e.getMessage();
    }
  }

  private static OptionalInt optional(Integer number) {
    return number == null ? OptionalInt.empty() : OptionalInt.of(number);
  }
}
