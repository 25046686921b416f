package io.byssus.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Logging;
import io.byssus.cli.core.Streams;
import io.byssus.cli.roles.LocalCommand;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.proto.admin.v1.InitClusterRequest;
import io.byssus.runtime.SecurityMode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a small cluster in this JVM, so that the launcher can record its classes for the class-data
 * archive. The nodes enforce TLS, because other users of the machine can reach their ports. The
 * embedded broker cannot, so it starts only with the argument {@code --with-kafka}. The training
 * leaves its files in {@code java.io.tmpdir}, which the launcher removes.
 */
public final class ClusterTraining {
  /** The training runs at the lowest priority, so a step may wait long for the processor. */
  private static final Duration STEP_TIMEOUT = Duration.ofMinutes(10);

  private static final String DEFINITIONS =
      """
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: carts},
       spec: {namespace: carts, partitions: 1}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: totals},
       spec: {from: carts, table: namespace.carts, document: {total: row.count * 2}, partitions: 1}}
      ---
      {apiVersion: byssus/v1, kind: Signal, metadata: {name: bought},
       spec: {topic: purchases, value: event.item, partitions: 1}}
      """;
  private static final String EVENT = "{\"user\": \"ann\", \"time\": 1, \"item\": \"tea\"}\n";

  private final ClusterProcesses cluster;

  private ClusterTraining(ClusterProcesses cluster) {
    this.cluster = cluster;
  }

  /** Exits with a code other than 0 if a step fails. */
  public static void main(String[] arguments) {
    int code = ExitCodes.FAILED;
    try {
      train(Files.createTempDirectory("cluster"), List.of(arguments).contains("--with-kafka"));
      code = ExitCodes.OK;
    } catch (IOException | InterruptedException | RuntimeException e) {
      System.err.println("The training cluster failed: " + e);
    } finally {
      System.exit(code);
    }
  }

  private static void train(Path directory, boolean withKafka)
      throws IOException, InterruptedException {
    Logging.toFile(directory.resolve("byssus.log"));
    ProcessesConfig config =
        ProcessesConfig.usual(directory, ByssusMain.class.getName())
            .withNodes(1, 1, 1)
            .withReplayers(1)
            .withEmbedded(NodeRole.values())
            .withSecurity(SecurityMode.ENFORCE)
            .withStore(directory.resolve("store"))
            .withHttp();
    try (ClusterProcesses cluster = new ClusterProcesses(config)) {
      ClusterTraining training = new ClusterTraining(cluster);
      if (withKafka && LocalCommand.hasKafkaBroker()) {
        training.startAndUse();
      } else {
        training.startWithoutKafka();
      }
    }
  }

  private void startAndUse() throws IOException, InterruptedException {
    cluster.startAll();
    cluster.init(
        InitClusterRequest.newBuilder()
            .setClusterName("training")
            .setShardCount(1)
            .setReplicationFactor(1)
            .setExpectedServers(1)
            .setLogReplicationFactor(1)
            .build(),
        STEP_TIMEOUT);
    cluster.awaitReady(STEP_TIMEOUT);
    run("namespaces create carts --change-retention 1h", "");
    run("kv put carts ann {\"count\":1} --applied", "");
    run("kv get carts ann", "");
    run("kv scan carts ann", "");
    run("export --namespace carts", "");
    run("apply -f -", DEFINITIONS);
    run("signals send purchases -", EVENT);
    run("apply -f - --wait " + STEP_TIMEOUT.toSeconds() + "s", DEFINITIONS);
  }

  /** The nodes get only as far as waiting for the cluster. */
  private void startWithoutKafka() throws IOException, InterruptedException {
    for (NodeRole role : NodeRole.values()) {
      if (role != NodeRole.KAFKA) {
        cluster.start(cluster.nodes(role).get(0));
      }
    }
    cluster.awaitServing(cluster.nodes(NodeRole.CONTROL_PLANE).get(0), STEP_TIMEOUT);
  }

  private void run(String command, String input) throws IOException {
    List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
    words.addAll(List.of("--endpoint", cluster.addresses(NodeRole.DISPATCHER).get(0)));
    words.addAll(List.of("--tls", cluster.security().adminDirectory().toString()));
    words.addAll(List.of("--timeout", STEP_TIMEOUT.toSeconds() + "s"));
    Streams streams =
        new Streams(new ByteArrayInputStream(input.getBytes(UTF_8)), System.out, System.err, false);
    int code = ByssusCommand.execute(streams, words.toArray(String[]::new));
    if (code != ExitCodes.OK) {
      throw new IOException("'" + command + "' exited with code " + code);
    }
  }
}
