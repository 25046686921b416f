package io.byssus.systemtests.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClientException;
import io.byssus.client.ChangePage;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.NamespaceChanges;
import io.byssus.client.RecordChange;
import io.byssus.client.StreamedWriter;
import io.byssus.client.WriteOptions;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.client.admin.ReplicaDescription;
import io.byssus.client.backups.RecoveryPreference;
import io.byssus.cluster.NodeRole;
import io.byssus.model.ErrorCode;
import io.byssus.model.Position;
import io.byssus.systemtests.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The only replica of a shard serves the same changes after it has moved or was rebuilt. */
@Tag("slow")
final class RetainedChangesSurviveTest {
  private static final int RECORDS = 3_000;
  private static final Duration PERIOD = Duration.ofSeconds(1);
  private static final NamespaceSettings SETTINGS =
      NamespaceSettings.of("records").withChangeRetention(Duration.ofHours(1));

  private ClusterOperator operator;
  private Namespace namespace;
  private NamespaceChanges changes;

  @Test
  void changesSurviveAMoveAndALostDiskButNotALogRecovery() throws Exception {
    TestCluster.with(
        "retained-changes",
        1,
        config ->
            ClusterOperator.withSchedule(
                ClusterOperator.withDirectoryStore(
                    config
                        .withNodes(1, 2, 1)
                        .withEmbedded(NodeRole.KAFKA, NodeRole.CONTROL_PLANE, NodeRole.DISPATCHER)),
                PERIOD,
                PERIOD),
        cluster -> {
          try (ClusterOperator connected = new ClusterOperator(cluster)) {
            operator = connected;
            check();
          }
        });
  }

  private void check() throws Exception {
    operator.awaitSuccess(operator.client().admin().setReplicas(1));
    operator.awaitSettled();
    operator.client().admin().createNamespace(SETTINGS);
    namespace = operator.client().namespace(SETTINGS.name());
    changes = namespace.changes();
    Position start = changes.position(0);
    write();
    List<RecordChange> expected =
        ClusterOperator.await("half of the records have expired")
            .until(() -> readAll(start), all -> all.size() == RECORDS + RECORDS / 2);
    operator.awaitTrimmed();

    String source = holder();
    String target = source.equals("server-1") ? "server-2" : "server-1";
    operator.awaitSuccess(operator.client().admin().moveShard(0, source, target));
    operator.awaitSettled();
    assertEquals(target, holder());
    assertTrue(operator.downloads(target) > 0);
    operator.kill(source);
    assertEquals(expected, readAll(start));

    operator.loseDisk(target);
    operator.startEmbedded(source, target);
    operator.awaitSettled();
    assertEquals(expected, readAll(start));

    Position old = changes.position(0);
    operator.awaitSuccess(operator.client().backups().recoverLog(RecoveryPreference.NONE, false));
    operator.awaitSettled();
    assertEquals(
        ErrorCode.CHANGES_LOST,
        assertThrows(ByssusClientException.class, () -> readAll(old)).code());
    Position recovered = changes.position(0);
    namespace.delete(Key.of("k0"));
    assertEquals(
        List.of(RecordChange.Kind.DELETE),
        readAll(recovered).stream().map(RecordChange::kind).toList());
  }

  private void write() {
    WriteOptions expiring = WriteOptions.defaults().withTtl(PERIOD);
    try (StreamedWriter writer = namespace.writer()) {
      for (int i = 0; i < RECORDS; i += 2) {
        writer.put(Key.of("k" + i), "v" + i);
      }
    }
    for (int i = 1; i < RECORDS; i += 2) {
      namespace.put(Key.of("k" + i), "v" + i, expiring);
    }
  }

  private String holder() {
    List<ReplicaDescription> replicas = operator.client().admin().listShards().get(0).replicas();
    assertEquals(1, replicas.size());
    return replicas.get(0).nodeId();
  }

  private List<RecordChange> readAll(Position start) {
    Position end = changes.position(0);
    List<RecordChange> all = new ArrayList<>();
    Position after = start;
    do {
      ChangePage page = changes.read(0, after, Duration.ZERO);
      all.addAll(page.changes());
      after = page.position();
    } while (after.compareTo(end) < 0);
    return all;
  }
}
