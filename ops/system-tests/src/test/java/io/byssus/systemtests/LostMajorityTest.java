package io.byssus.systemtests;

import static io.byssus.cluster.NodeRole.CONTROL_PLANE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.admin.MemberDescription;
import io.byssus.client.backups.BackupDescription;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.runtime.SecurityMode;
import io.byssus.systemtests.backup.ClusterOperator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The procedures of the manual's page on members, in a cluster that enforces TLS and roles. */
@Tag("slow")
final class LostMajorityTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String FIRST = "control-plane-1";
  private static final String SECOND = "control-plane-2";
  private static final String SURVIVOR = "control-plane-3";
  private static final Key KEY = Key.of("key");

  private TestCluster cluster;
  private ClusterProcesses processes;
  private ClusterOperator operator;
  private ByssusClient client;

  @Test
  void aSurvivorThatLagsKeepsNamespacesRevocationsAndBackups() throws Exception {
    TestCluster.with(
        "lost-majority",
        2,
        LostMajorityTest::shape,
        started -> {
          try (ClusterOperator connected = new ClusterOperator(started)) {
            cluster = started;
            processes = started.processes();
            operator = connected;
            client = connected.client();
            recover();
            regrow();
          }
        });
  }

  private static ProcessesConfig shape(ProcessesConfig config) {
    try {
      return config
          .withNodes(3, 1, 1)
          .withEmbedded(NodeRole.KAFKA, NodeRole.DISPATCHER)
          .withSecurity(SecurityMode.ENFORCE)
          .withStore(config.directory().resolve("store"))
          .withSetting(CONTROL_PLANE, "lease", "3s")
          .withBackups(Duration.ofSeconds(5), Duration.ofSeconds(1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void recover() throws Exception {
    client.admin().createNamespace("early");
    client.access().createToken("revoked");
    operator.awaitSuccess(client.backups().create());
    operator.kill(SURVIVOR);
    writeBackUpAndTrim("before");
    int lateId = client.admin().createNamespace("late").id();
    client.namespace("late").put(KEY, "late");
    client.access().revokeToken("revoked");
    List<Long> backups = backups();

    processes.configure(SURVIVOR, Map.of("force-new-group", SURVIVOR));
    processes.start(SURVIVOR);
    awaitLog(SURVIVOR, "the majority is not lost");
    operator.kill(FIRST);
    operator.kill(SECOND);
    operator.kill(SURVIVOR);
    // The first attempt is killed while it collects the state.
    processes.start(SURVIVOR);
    awaitLog(SURVIVOR, "recovering from a lost majority: it waits for");
    operator.kill(SURVIVOR);
    operator.start(SURVIVOR);

    assertEquals(List.of(SURVIVOR), members());
    assertEquals(lateId, client.admin().describeNamespace("late").id());
    assertEquals("late", client.namespace("late").get(KEY).orElseThrow().valueUtf8());
    assertEquals(List.of(), client.access().describe().tokens());
    assertTrue(client.admin().createNamespace("new").id() > lateId + 1);
    client.namespace("new").put(KEY, "new");
    writeBackUpAndTrim("after");
    assertTrue(backups().containsAll(backups), backups() + " after " + backups);
    for (long backup : backups) {
      operator.awaitSuccess(client.backups().verify(backup, true));
    }
    operator.loseDisk("server-1");
    operator.startEmbedded("server-1");
    Awaitility.await("the replicas are rebuilt from the store")
        .atMost(TIMEOUT)
        .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
        .until(() -> client.namespace("early").get(KEY).orElseThrow().valueUtf8(), "after"::equals);
  }

  private void regrow() throws Exception {
    // The old majority returns with its data.
    processes.start(FIRST);
    processes.start(SECOND);
    for (String member : List.of(FIRST, SECOND)) {
      awaitLog(member, "member has halted");
      operator.kill(member);
    }
    // A former member cannot found a second group while the survivor is down.
    operator.kill(SURVIVOR);
    processes.configure(FIRST, Map.of("force-new-group", FIRST));
    processes.start(FIRST);
    awaitLog(FIRST, "the group has continued without this data directory, with " + SURVIVOR);
    processes.destroy(FIRST);
    processes.destroy(SECOND);
    processes.configure(FIRST, Map.of());
    operator.start(SURVIVOR);
    // The first has no 'join', and finds out from the survivor.
    processes.configure(SECOND, Map.of("join", true));
    processes.start(FIRST);
    processes.start(SECOND);
    for (String member : List.of(FIRST, SECOND)) {
      awaitLog(member, "byssus admin members add");
    }
    cli("was added; the control plane has 2 voting", "add", processes.address(FIRST));
    cli("was added; the control plane has 3 voting", "add", processes.address(SECOND));

    // The setting is still in the survivor's file.
    operator.kill(SURVIVOR);
    operator.startEmbedded(SURVIVOR);
    assertEquals(List.of(FIRST, SECOND, SURVIVOR), members());

    operator.kill(SECOND);
    // The leader considers a member up until it has missed its heartbeats.
    Awaitility.await(SECOND + " is listed as down")
        .atMost(TIMEOUT)
        .untilAsserted(() -> cli("down", "list"));
    cli(SECOND + " was removed; the control plane has 2 voting members", "remove", SECOND);
    assertEquals("late", client.namespace("late").get(KEY).orElseThrow().valueUtf8());
  }

  private void writeBackUpAndTrim(String value) throws Exception {
    client.namespace("early").put(KEY, value);
    for (int i = 0; i < 20; i++) {
      client.namespace("early").put(Key.of("key" + i), value);
    }
    operator.awaitSuccess(client.backups().create());
    operator.awaitTrimmed();
  }

  private List<String> members() {
    return client.members().list().stream().map(MemberDescription::id).toList();
  }

  private List<Long> backups() {
    return client.backups().list().stream()
        .filter(backup -> backup.completed().isPresent())
        .map(BackupDescription::number)
        .toList();
  }

  private void awaitLog(String node, String text) {
    Awaitility.await(node + " logs " + text)
        .atMost(TIMEOUT)
        .until(() -> Files.readString(processes.process(node).log()).contains(text));
  }

  private void cli(String expected, String... command) {
    List<String> words = new ArrayList<>(List.of("admin", "members"));
    words.addAll(List.of(command));
    words.addAll(List.of("--endpoint", processes.address("dispatcher-1"), "--timeout", "1m"));
    words.addAll(List.of("--tls", cluster.adminDirectory().toString()));
    CommandResult.run(words, "").expect(0, expected);
  }
}
