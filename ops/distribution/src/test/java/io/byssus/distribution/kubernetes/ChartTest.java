package io.byssus.distribution.kubernetes;

import static io.byssus.distribution.kubernetes.Workspace.find;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.byssus.controlplane.config.ControlPlaneConfig;
import io.byssus.dispatcher.DispatcherConfig;
import io.byssus.replayer.ReplayerConfig;
import io.byssus.runtime.config.ConfigReader;
import io.byssus.runtime.config.Section;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.server.ServerConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the Helm chart with Helm and with a real Kubernetes API server. */
@Tag("slow")
final class ChartTest {
  private static final String MANY_OPTIONS =
      """
      image: byssus:next
      imagePullSecrets: [pull]
      serviceAccountName: byssus
      init: {name: other}
      controlPlane: {replicas: 5, join: true, config: {backup-every: 1h}}
      server:
        replicas: 9
        nodeSelector: {disk: ssd}
        tolerations: [{key: storage, operator: Exists}]
        priorityClassName: high
        podAnnotations: {team: data}
        env: [{name: BYSSUS_LOG_LEVEL, value: DEBUG}]
      pools: {green: {replicas: 3, volume: {storageClass: fast}}, blue: {replicas: 0}}
      dispatcher: {http: true, service: {type: LoadBalancer}, config: {most-calls: 1000000}}
      replayer:
        secretsSecret: passwords
        config: {plugins: /plugins}
        volumes: [{name: plugins, persistentVolumeClaim: {claimName: plugins}}]
        volumeMounts: [{name: plugins, mountPath: /plugins}]
      monitoring: {podMonitor: true, rules: true, labels: {release: prometheus}}
      """;
  private static final String PLAINTEXT =
      """
      security: {mode: disabled}
      store: {url: "", region: "", credentialsSecret: "", claim: backups}
      replayer: {replicas: 0}
      init: {enabled: false}
      """;

  /** Registers a kind of the Prometheus Operator, without its schema. */
  private static final String MONITORING_KIND =
      """
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: %2$s.monitoring.coreos.com}
      spec:
        group: monitoring.coreos.com
        scope: Namespaced
        names: {kind: %1$s, plural: %2$s}
        versions:
          - name: v1
            served: true
            storage: true
            schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
      """;

  private Workspace workspace;

  @BeforeEach
  void useTemporaryDirectory(@TempDir Path directory) {
    workspace = new Workspace(directory);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "init: {shards: 0} | ''",
        "init: {shards: 1024} | --shards=1024",
        "init: {fromBackup: x, shards: 1024} | ''",
        "init: {fromBackup: x, restoreShards: 128} | --shards=128"
      })
  void theJobNamesTheShardsOnlyIfTheyAreSet(String values, String option) throws Exception {
    Matcher found = Pattern.compile("--shards=\\d+").matcher(workspace.render(values).toString());
    assertEquals(option, found.find() ? found.group() : "");
  }

  @ParameterizedTest(name = "{index}")
  @ValueSource(
      strings = {
        "{}",
        MANY_OPTIONS,
        PLAINTEXT,
        "{security: {mode: permissive}, init: {fromBackup: 's3://backups/old'}}",
        "controlPlane: {forceNewGroup: shop-control-plane-1}"
      })
  void theChartPassesLintAndEveryRoleAcceptsItsConfiguration(String values) throws Exception {
    workspace.helm("lint --strict", workspace.chartWith(values)).succeeded();
    List<JsonNode> objects = workspace.render(values);
    Map<String, Function<Section, ?>> readers =
        Map.of(
            "shop-control-plane", ControlPlaneConfig::read,
            "shop-server", ServerConfig::read,
            "shop-dispatcher", DispatcherConfig::read,
            "shop-replayer", ReplayerConfig::read);
    for (var role : readers.entrySet()) {
      read(objects, role.getKey(), role.getValue());
    }
  }

  @Test
  void theFailureTimeoutReachesEveryRoleThatAcceptsIt() throws Exception {
    List<JsonNode> objects = workspace.render("kafka: {failureTimeout: 30s}");
    for (KafkaClients kafka :
        List.of(
            read(objects, "shop-server", ServerConfig::read).kafka(),
            read(objects, "shop-dispatcher", DispatcherConfig::read).kafka(),
            read(objects, "shop-replayer", ReplayerConfig::read).kafka())) {
      assertEquals(Duration.ofSeconds(30), kafka.failureTimeout());
    }
    read(objects, "shop-control-plane", ControlPlaneConfig::read);
  }

  private <T> T read(List<JsonNode> objects, String role, Function<Section, T> reader)
      throws Exception {
    String text = find(objects, "ConfigMap", role).at("/data/byssus.yaml").asText();
    String file = workspace.write("byssus.yaml", text.replace("${env:POD_NAME}", role + "-0"));
    return ConfigReader.read(Path.of(file), reader);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          image: ""                                | set image to
          kafka: {bootstrap: ""}                   | set kafka.bootstrap
          kafka: {bootstrap: kafka}                | /kafka/bootstrap
          kafka: {failureTimeout: 5s}              | /kafka/failureTimeout
          kafka: {failureTimeout: 31s}             | /kafka/failureTimeout
          kafka: {properties: {acks: 1}}           | acks
          servers: {replicas: 3}                   | servers
          server: {replica: 3}                     | replica
          server: {replicas: 2}                    | at least init.replicationFactor, 3, got 2
          server: {config: {node-id: a}}           | the chart sets the key 'node-id'
          server: {volume: {size: 100GB}}          | /server/volume/size
          controlPlane: {replicas: 2}              | /controlPlane/replicas
          controlPlane: {forceNewGroup: shop-control-plane-4} | must name a control-plane pod
          security: {mode: off}                    | /security/mode
          pools: {default: {replicas: 1}}          | default
          pools: {green: {image: next}}            | replicas
          {init: {fromBackup: x}, controlPlane: {join: true}} | needs a new control plane
          store: {claim: backups}                  | store.claim cannot be combined
          store: {url: ""}                         | need store.url
          monitoring: {rules: true}                | needs monitoring.podMonitor
          """)
  void aMistakeInTheValuesIsNamed(String values, String error) throws Exception {
    workspace.helm("template shop", workspace.chartWith(values)).failedWith(error);
  }

  @Test
  void onlyAChangedConfigurationRestartsPods() throws Exception {
    List<JsonNode> before = workspace.render("{}");
    List<JsonNode> after =
        workspace.render(
            """
            controlPlane: {join: true, replicas: 5}
            server: {replicas: 7}
            pools: {green: {replicas: 0, config: {apply-threads: 4}}}
            replayer: {config: {history: /history}}
            """);
    assertEquals(pod(before, "shop-control-plane"), pod(after, "shop-control-plane"));
    assertEquals(pod(before, "shop-server"), pod(after, "shop-server"));
    assertNotEquals(pod(before, "shop-replayer"), pod(after, "shop-replayer"));
    assertEquals(0, find(after, "StatefulSet", "shop-server-green").at("/spec/replicas").asInt());
  }

  @Test
  void aStatefulPodIsReadyOnlyAfterItsProbesHaveSucceededForTenSeconds() throws Exception {
    List<JsonNode> objects = workspace.render("{}");
    for (String name : List.of("shop-control-plane", "shop-server", "shop-replayer")) {
      JsonNode probe = pod(objects, name).at("/spec/containers/0/readinessProbe");
      int periods = probe.path("successThreshold").asInt(1) - 1;
      assertEquals(10, periods * probe.path("periodSeconds").asInt(), name);
    }
  }

  @Test
  void theBaseImageIsAJdkThatIsPinnedByItsDigest() throws Exception {
    assertLinesMatch(
        List.of(
            "ARG TEMURIN=eclipse-temurin:25\\S*-jdk-\\w+@sha256:[0-9a-f]{64}",
            "ARG BASE=${TEMURIN}",
            "ARG JDK=${TEMURIN}",
            "FROM ${JDK} AS files",
            "FROM ${BASE}"),
        Files.readAllLines(Workspace.distribution().resolve("deploy/Dockerfile")).stream()
            .filter(line -> line.matches("(ARG|FROM) .*"))
            .toList());
  }

  private static JsonNode pod(List<JsonNode> objects, String name) {
    return find(objects, "StatefulSet", name).at("/spec/template");
  }

  @Test
  void anApiServerAcceptsTheInstallationAnUpgradeAndTheRollback() throws Exception {
    try (ApiServer api = new ApiServer(workspace)) {
      api.start();
      api.kubectl("create namespace data").succeeded();
      api.kubectl("label namespace data pod-security.kubernetes.io/warn=restricted").succeeded();
      workspace.write(
          "kinds.yaml",
          MONITORING_KIND.formatted("PodMonitor", "podmonitors")
              + "---\n"
              + MONITORING_KIND.formatted("PrometheusRule", "prometheusrules"));
      api.kubectl("create -f kinds.yaml").succeeded();
      api.kubectl("wait --for=condition=Established -f kinds.yaml").succeeded();

      for (String values : List.of("{}", MANY_OPTIONS, PLAINTEXT)) {
        validate(api, values).succeeded();
      }
      validate(api, "podSecurityContext: {runAsNonRoot: false}").failedWith("PodSecurity");
      validate(api, "server: {resources: {limit: {}}}").failedWith("unknown field");

      workspace.helm("install shop", workspace.chartWith("{}")).succeeded();
      String firstJob = api.kubectl("get jobs -o name").succeeded();
      workspace
          .helm("upgrade shop", workspace.chartWith("controlPlane: {replicas: 5}"))
          .failedWith("set controlPlane.join to true");
      workspace.helm("upgrade shop", workspace.chartWith(MANY_OPTIONS)).succeeded();
      String objects = api.kubectl("get sts,jobs,prometheusrules -o name").succeeded();
      assertTrue(objects.contains("statefulset.apps/shop-server-green\n"), objects);
      assertTrue(objects.contains("prometheusrule.monitoring.coreos.com/shop\n"), objects);
      assertFalse(objects.contains(firstJob), objects);
      workspace.helm("rollback shop", List.of()).succeeded();
      assertEquals(firstJob, api.kubectl("get jobs -o name").succeeded());
      workspace.helm("uninstall shop", List.of()).succeeded();
      assertEquals("", api.kubectl("get sts,deploy,jobs,svc,pdb,cm -o name").succeeded());
    }
  }

  /** Fails on unknown fields, and on pods that the Pod Security Standard "restricted" rejects. */
  private Workspace.Result validate(ApiServer api, String values) throws Exception {
    workspace.write(
        "objects.yaml", workspace.helm("template shop", workspace.chartWith(values)).succeeded());
    return api.kubectl(
        "create -f objects.yaml --dry-run=server --validate=strict --warnings-as-errors");
  }
}
