package io.byssus.distribution.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.byssus.cluster.ChildProcess;
import io.byssus.kafka.EmbeddedKafkaMain;
import io.byssus.runtime.Await;
import io.byssus.testkit.TestJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Builds the Dockerfile, and runs the chart's pods from that image with TLS. */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs namespaces")
final class ImageTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(6);
  private static final int USER = 10_001;
  private static final String IMAGE = "localhost/byssus";
  private static final String INIT = "shop-init-a";
  private static final String SERVER = "shop-server-0";
  private static final Map<String, String> KINDS =
      Map.of(
          "shop-control-plane-0",
          "StatefulSet",
          SERVER,
          "StatefulSet",
          "shop-dispatcher-a",
          "Deployment",
          "shop-replayer-0",
          "StatefulSet");

  private static final String VALUES =
      """
      image: localhost/byssus
      kafka: {bootstrap: "127.0.0.1:9092"}
      store: {claim: backups}
      init: {shards: 2, replicationFactor: 1}
      controlPlane: {replicas: 1}
      server: {replicas: 1}
      dispatcher: {replicas: 1}
      replayer: {replicas: 1}
      """;

  /** Kafka Streams loads RocksDB in the replayer. */
  private static final String SESSION =
      "{apiVersion: byssus/v1, kind: Session, metadata: {name: s},"
          + " spec: {topic: e, time: event.t, id: event.t, gap: 1s, partitions: 1}}";

  @TempDir private Path directory;
  private Workspace workspace;
  private ContainerHost host;

  @Test
  void theImageRunsEveryRoleAsTheChartStartsIt() throws Exception {
    workspace = new Workspace(directory);
    List<String> chart = List.of(Workspace.chart(), "-f", workspace.write("shop.yaml", VALUES));
    List<JsonNode> objects =
        Workspace.parse(workspace.helm("template shop -n data", chart).succeeded());
    try (var buildah = new Buildah(directory.resolve("buildah"));
        var kafka = new ChildProcess("kafka", directory.resolve("kafka.log"))) {
      build(buildah);
      startKafka(buildah, kafka);
      try (var pods = new ContainerHost(buildah, directory.resolve("pods"), objects, secrets())) {
        host = pods;
        for (var pod : KINDS.entrySet()) {
          host.start(pod.getValue(), pod.getKey());
        }
        awaitSuccess(host.start("Job", INIT));
        useEveryRole();
        for (String pod : KINDS.keySet()) {
          checkProcess(pod);
        }
        String jcmd = "jcmd " + host.jvm(SERVER).pid() + " Thread.print";
        assertTrue(workspace.run(host.exec(SERVER, jcmd)).succeeded().contains("Full thread dump"));

        terminate(SERVER);
        host.start(KINDS.get(SERVER), SERVER);
        awaitOutput("kv get t k", "kept");
        for (String pod : KINDS.keySet().stream().sorted().toList()) {
          terminate(pod);
        }
      }
    }
  }

  private static void build(Buildah buildah) throws Exception {
    buildah.requireBase();
    Path distribution = Workspace.distribution();
    buildah.run(
        buildah.command(
            "build",
            "--isolation=chroot",
            "--pull-never",
            "--build-arg=TEMURIN=" + Buildah.BASE,
            "--file=" + distribution.resolve("deploy/Dockerfile"),
            "--tag=" + IMAGE,
            distribution.toString()));
    JsonNode config =
        Workspace.JSON
            .readTree(buildah.run(buildah.command("inspect", "--type=image", IMAGE)))
            .at("/OCIv1/config");
    assertEquals(USER + ":" + USER, config.get("User").asText());
    assertEquals("byssus", config.at("/Entrypoint/0").asText());
  }

  /** The namespace is this test's own, so the port is free. */
  private void startKafka(Buildah buildah, ChildProcess kafka) throws Exception {
    List<String> command = TestJvm.command(256);
    command.addAll(List.of("-cp", Workspace.distribution().resolve("lib") + "/*"));
    command.addAll(List.of(EmbeddedKafkaMain.class.getName(), "--port", "9092", "--data"));
    command.addAll(List.of(directory.resolve("kafka").toString(), "--exit-with-stdin"));
    kafka.start(buildah.inside(command), Map.of());
  }

  private Map<String, Path> secrets() throws Exception {
    String byssus = Workspace.distribution().resolve("byssus").toString();
    workspace.run(List.of(byssus, "certs", "create", "--helm-release", "data/shop")).succeeded();
    Map<String, Path> secrets = new HashMap<>();
    for (String role : List.of("control-plane", "server", "dispatcher", "replayer")) {
      secrets.put("shop-" + role + "-tls", directory.resolve("tls/shop-" + role + "-"));
    }
    secrets.put("shop-admin-tls", directory.resolve("tls/admin"));
    return secrets;
  }

  private void useEveryRole() throws Exception {
    awaitOutput("admin namespaces create t", "");
    awaitOutput("kv put t k kept", "");
    byssus("apply -f -", SESSION).succeeded();
    byssus("signals send e -", "{\"user\": \"ada\", \"t\": 1700000000000}").succeeded();
    awaitOutput("signals query s ada", "ada");
    awaitOutput("backup create", "");
  }

  private void checkProcess(String pod) throws Exception {
    Path process = Path.of("/proc/" + host.jvm(pod).pid());
    String status = Files.readString(process.resolve("status"));
    assertTrue(
        status.contains("Uid:\t" + USER) && status.contains("CapEff:\t" + "0".repeat(16)), status);
    // A JVM that rejects the archive unmaps it, and starts without a message.
    assertTrue(
        Files.readString(process.resolve("maps")).contains("/opt/byssus/lib/.class-data-"),
        pod + " does not use the class-data archive");
  }

  private void terminate(String pod) throws Exception {
    host.jvm(pod).destroy();
    awaitSuccess(host.process(pod));
    assertEquals("", host.filesOutsideVolumes(pod, USER));
  }

  /** Runs the image's command in the init Job's container, which has the admin certificate. */
  private Workspace.Result byssus(String words, String input) throws Exception {
    List<String> command = host.exec(INIT, "sh -c");
    command.add(
        ("echo \"$0\" | byssus %s --timeout 1m --tls /etc/byssus/tls"
                + " --endpoint shop-dispatcher.data.svc:7400")
            .formatted(words));
    command.add(input);
    return workspace.run(command);
  }

  private void awaitOutput(String words, String text) throws Exception {
    Workspace.Result result =
        Await.value(
            TIMEOUT,
            Duration.ofSeconds(1),
            () -> byssus(words, ""),
            last -> last.exitCode() == 0 && last.output().contains(text));
    assertTrue(result.exitCode() == 0 && result.output().contains(text), result + host.logs());
  }

  private void awaitSuccess(ChildProcess process) throws InterruptedException {
    Await.until(TIMEOUT, Duration.ofMillis(200), () -> !process.isAlive());
    assertEquals(OptionalInt.of(0), process.exitCode(), () -> process.name() + host.logs());
  }
}
