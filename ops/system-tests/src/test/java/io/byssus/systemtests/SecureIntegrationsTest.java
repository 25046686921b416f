package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.ReadOptions;
import io.byssus.client.access.AccessLevel;
import io.byssus.client.admin.ConflictRule;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.cluster.ChildProcess;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.clients.ClientTools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.connect.errors.NotFoundException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Spark, Kafka Connect and Node.js against a cluster that enforces security. The packed jars have
 * no native library, so they use the JDK's TLS.
 */
@Tag("slow")
final class SecureIntegrationsTest {
  private static final ReadOptions LATEST =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);

  @TempDir static Path directory;
  @AutoClose private static SecureLocalCluster secure;

  @BeforeAll
  static void start() throws Exception {
    secure = SecureLocalCluster.start(directory);
  }

  @Test
  void sparkWritesAndReadsWithOneGrantEach() throws Exception {
    secure.admin().admin().createNamespace("spark");
    try (ChildProcess job = new ChildProcess("spark", directory.resolve("spark.log"))) {
      SparkJobIT.start(
          job,
          directory,
          "src/test/resources/spark/SecureJob.java",
          secure.cluster().endpoint(),
          secure.trust().toString(),
          secure.token("loader", AccessLevel.WRITE, "namespace/spark").toString(),
          secure.token("analyst", AccessLevel.READ, "namespace/spark").toString());
      await(() -> !job.isAlive());

      assertEquals(
          List.of("result: 100 rows, 2 tasks", "result: denied true"),
          Files.readString(job.log()).lines().filter(line -> line.startsWith("result: ")).toList(),
          () -> job.logTail(60));
    }
  }

  @Test
  void theSinkWritesToExistingNamespacesAndFailsWhenItsTokenIsRevoked() throws Exception {
    secure
        .admin()
        .admin()
        .createNamespace(NamespaceSettings.of("lines").withConflictRule(ConflictRule.VERSION));
    secure.admin().admin().createNamespace("byssus-connect-partitions");
    String token =
        Files.readString(
            secure.token(
                "sink",
                AccessLevel.WRITE,
                "namespace/lines",
                "namespace/byssus-connect-partitions"));
    Path plugins = Files.createDirectory(directory.resolve("plugins"));
    ConnectPluginIT.install(plugins);
    String broker = secure.cluster().addresses(NodeRole.KAFKA).get(0);
    StringSerializer text = new StringSerializer();
    try (Topics topics = new Topics(broker);
        var producer =
            new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", broker), text, text);
        StandaloneConnect worker = new StandaloneConnect(broker, plugins)) {
      topics.create("lines", 1);
      producer.send(new ProducerRecord<>("lines", "a", "1")).get();
      worker.start(
          "sink",
          Map.of(
              "connector.class", "io.byssus.connect.ByssusSinkConnector",
              "topics", "lines",
              "key.converter", "org.apache.kafka.connect.storage.StringConverter",
              "value.converter", "org.apache.kafka.connect.storage.StringConverter",
              "byssus.endpoints", secure.cluster().endpoint(),
              "byssus.tls", secure.trust().toString(),
              "byssus.token", token));
      await(
          () ->
              secure.admin().namespace("lines").get(Key.of("a"), LATEST).isPresent()
                  || !trace(worker).isEmpty());
      assertEquals("", trace(worker));

      secure.admin().access().revokeToken("sink");
      // An open stream may accept writes for a few seconds after the revocation.
      await(
          () -> {
            producer.send(new ProducerRecord<>("lines", "b", "2")).get();
            return !trace(worker).isEmpty();
          });
      assertTrue(trace(worker).contains("unknown or revoked"), () -> trace(worker));
      assertFalse(trace(worker).contains(token.strip()));
    }
  }

  private static String trace(StandaloneConnect worker) {
    return worker.status("sink").tasks().stream()
        .filter(task -> task.trace() != null)
        .map(task -> task.trace())
        .findFirst()
        .orElse("");
  }

  @Test
  void theNodeClientPassesItsTestsWithAToken() throws Exception {
    Path token = secure.token("node", AccessLevel.MANAGE, "namespace/node-*");

    LocalModeTest.runNodeClient(
        directory,
        secure.cluster().endpoint(),
        secure.trust().resolve("ca.crt").toString(),
        token.toString());
  }

  @Test
  void plainRoutesAndPythonHaveThePermissionsOfTheirToken() throws Exception {
    Path token = secure.token("plain", AccessLevel.MANAGE, "namespace/plain");
    String script =
        """
        ca='%s' token=$(cat '%s') url=%s endpoint=%s
        status() { curl -s -o /dev/null -w '%%{http_code} ' --cacert "$ca" "$url/$1" "${@:2}"; }
        signed() { status "$@" -H "Authorization: Bearer $token"; }
        signed byssus.admin.v1.AdminService/CreateNamespace -H 'Content-Type: application/json' -d '{"spec": {"name": "plain"}}'
        signed v1/namespaces/plain/records/a -X PUT -d 1
        status v1/namespaces/plain/records/a
        for path in namespaces/other/records/a 'views/other/documents/a?after=now' changes/other 'signals?names=other&users=a'; do
          signed "v1/$path"
        done
        byssus-python -c "import byssus; print(byssus.Client('$endpoint', ca_file='$ca', token='$token', timeout=60).namespace('plain').increment('a'))"
        """
            .formatted(
                secure.trust().resolve("ca.crt"),
                token,
                secure.cluster().httpUrl(),
                secure.cluster().endpoint());
    assertEquals("200 204 401 403 403 403 403 2\n", ClientTools.run(directory, script));
  }

  @Test
  void connectEsPassesItsTestsOverHttpsWithAToken() throws Exception {
    Path token = secure.token("connect-es", AccessLevel.MANAGE, "namespace/node-*");

    LocalModeTest.runConnectClient(
        directory,
        secure.cluster().httpUrl(),
        secure.trust().resolve("ca.crt").toString(),
        token.toString());
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(5))
        .ignoreExceptionsMatching(
            e -> Retryable.isTransientOrAbsent(e) || e instanceof NotFoundException)
        .until(condition);
  }
}
