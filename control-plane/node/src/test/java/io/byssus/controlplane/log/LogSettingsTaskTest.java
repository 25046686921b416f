package io.byssus.controlplane.log;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.byssus.clustermap.ClusterImage;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.kafka.KafkaAdmin;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ClusterMap;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The looks at a log on a real broker, taken by the test. */
@Timeout(60)
@Tag("integration")
final class LogSettingsTaskTest {
  private static final String LOG = "kept.wal";
  private static final String DEAD_LETTERS = "kept.wal.dead-letter";

  @TempDir static Path directory;
  private static EmbeddedKafka kafka;
  private static KafkaAdmin connected;
  private static Admin admin;
  private static LogProvisioner provisioner;
  private static Cluster cluster;

  private final SimpleMeterRegistry metrics = new SimpleMeterRegistry();
  private final ListAppender<ILoggingEvent> warnings = new ListAppender<>();
  private Cluster led = cluster;
  private LogSettingsTask task;

  @BeforeAll
  static void makeLog() throws Exception {
    kafka = EmbeddedKafka.start(directory);
    connected = KafkaAdmin.connect(kafka.bootstrapServers());
    admin = connected.client();
    provisioner = new LogProvisioner(kafka.bootstrapServers(), Map.of(), Clock.systemUTC());
    Cluster wanted =
        Cluster.newBuilder()
            .setName("kept")
            .setClusterId("id")
            .setShardCount(2)
            .setLogReplicationFactor(3)
            .build();
    // One broker has one copy, and settings as for three.
    Cluster one = wanted.toBuilder().setLogReplicationFactor(1).build();
    cluster = wanted.toBuilder().setLog(provisioner.provision(one)).build();
  }

  @AfterAll
  static void stopKafka() {
    connected.close();
    kafka.close();
  }

  @BeforeEach
  void listen() throws Exception {
    set(LOG, Map.of("min.insync.replicas", "2"));
    set(DEAD_LETTERS, Map.of("min.insync.replicas", "2"));
    task = new LogSettingsTask(provisioner, LogSettingsTask.counter(metrics));
    warnings.start();
    logger().addAppender(warnings);
  }

  @AfterEach
  void close() throws Exception {
    logger().detachAppender(warnings);
  }

  private static Logger logger() {
    return (Logger) LoggerFactory.getLogger(LogSettingsTask.class);
  }

  private static void set(String topic, Map<String, String> settings) throws Exception {
    List<AlterConfigOp> changes = new ArrayList<>();
    settings.forEach(
        (name, value) ->
            changes.add(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)));
    admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), changes))
        .all()
        .get();
    settings.forEach((name, value) -> awaitSetting(topic, name, value));
  }

  /** The broker hears of a change a little after the controller has made it. */
  private static void awaitSetting(String topic, String name, String value) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    await(topic + " has " + name + "=" + value)
        .until(
            () -> {
              Config config = admin.describeConfigs(List.of(resource)).all().get().get(resource);
              return config.get(name).value().equals(value);
            });
  }

  private List<String> told() {
    return warnings.list.stream()
        .filter(event -> event.getLevel() == Level.WARN)
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }

  private void check() throws InterruptedException {
    task.check(ClusterImage.of(ClusterMap.newBuilder().setCluster(led).build()));
  }

  private double counted() {
    return metrics.get("byssus.control.log.settings.changed").counter().count();
  }

  @Test
  void whatWouldLoseDataIsSetBackAndToldByTopicSettingAndValue() throws Exception {
    check();
    assertEquals(List.of(), told(), "nothing was changed");
    Map<String, String> harmful =
        Map.of(
            "retention.ms", "604800000",
            "retention.bytes", "1000000000",
            "cleanup.policy", "compact",
            "message.timestamp.type", "CreateTime",
            "max.message.bytes", "1048588",
            "unclean.leader.election.enable", "true");
    set(LOG, harmful);
    set(DEAD_LETTERS, Map.of("retention.ms", "1"));
    check();
    awaitSetting(LOG, "retention.ms", "-1");
    awaitSetting(LOG, "retention.bytes", "-1");
    awaitSetting(LOG, "cleanup.policy", "delete");
    awaitSetting(LOG, "message.timestamp.type", "LogAppendTime");
    awaitSetting(LOG, "max.message.bytes", "6291456");
    awaitSetting(LOG, "unclean.leader.election.enable", "false");
    awaitSetting(DEAD_LETTERS, "retention.ms", "-1");
    assertEquals(7, counted());
    harmful.forEach(
        (name, value) -> {
          String named = "topic=" + LOG + " setting=" + name + " value=" + value + " ";
          assertTrue(told().stream().anyMatch(line -> line.contains(named)), told()::toString);
        });
    check();
    assertEquals(7, counted(), "all is well again");
  }

  @Test
  void whatSomebodyMayHaveMeantIsToldEveryTimeAndLeft() throws Exception {
    set(LOG, Map.of("min.insync.replicas", "1"));
    check();
    check();
    assertEquals(2, counted());
    assertTrue(
        told().get(1).contains("min.insync.replicas value=1 must-be=2 and was NOT restored"));
    awaitSetting(LOG, "min.insync.replicas", "1");
  }

  @Test
  void settingsThatLoseNothingAreTheOperators() throws Exception {
    set(LOG, Map.of("max.message.bytes", "8000000", "index.interval.bytes", "4096"));
    check();
    assertEquals(List.of(), told());
    awaitSetting(LOG, "max.message.bytes", "8000000");
  }

  @Test
  void aTopicThatIsNotTheLogIsLeftAlone() throws Exception {
    set(LOG, Map.of("retention.ms", "604800000"));
    led = cluster.toBuilder().setLog(cluster.getLog().toBuilder().setTopicId("another")).build();
    check();
    led = cluster.toBuilder().clearLog().build();
    check();
    assertEquals(0, counted());
    awaitSetting(LOG, "retention.ms", "604800000");
    led = cluster;
    check();
    awaitSetting(LOG, "retention.ms", "-1");
  }
}
