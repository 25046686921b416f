package io.byssus.systemtests.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.byssus.client.ByssusClient;
import io.byssus.client.InvalidRequestException;
import io.byssus.client.admin.ConflictRule;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationState;
import io.byssus.cluster.NodeRole;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.restore.NamespaceHistory.Moment;
import io.byssus.testkit.RandomRuns;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Restores namespaces at random times and from backups, and compares them with their history. */
@Tag("slow")
@Tag("random")
@Timeout(1_200)
final class RestoreDifferentialTest {
  private static final int SHARDS = 3;
  private static final int ROUNDS = 4;
  private static final int WRITES = 100;
  private static final int PARTITION_KEYS = 40;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** A restore must be requested within this time after the snapshot that follows its moment. */
  private static final Duration LOG_HISTORY = Duration.ofSeconds(20);

  private final Map<OperationDescription, Moment> restores = new LinkedHashMap<>();
  private ByssusClient client;
  private RandomGenerator random;
  private List<NamespaceHistory> histories;

  /** For each namespace, one random moment of a series of writes, and the moment after it. */
  private record Phase(List<Moment> within, List<Moment> atEnd) {}

  @Test
  void aRestoredNamespaceEqualsTheHistoryOfItsSource() {
    RandomRuns.of("RestoreDifferentialTest", 1, 3)
        .run(
            seed ->
                TestCluster.with(
                    "restore-differential",
                    SHARDS,
                    config ->
                        config
                            .withNodes(1, 2, 1)
                            .withEmbedded(
                                NodeRole.KAFKA,
                                NodeRole.CONTROL_PLANE,
                                NodeRole.SERVER,
                                NodeRole.DISPATCHER)
                            .withSetting(NodeRole.CONTROL_PLANE, "lease", "3s")
                            .withStore(Map.of("url", "file:" + config.directory().resolve("store")))
                            .withBackups(Duration.ofHours(1), LOG_HISTORY),
                    cluster -> {
                      try (ByssusClient opened =
                          cluster.client().readDeadline(TIMEOUT).writeDeadline(TIMEOUT).build()) {
                        client = opened;
                        random = seed.random();
                        run(cluster);
                      }
                    }));
  }

  private void run(TestCluster cluster) throws IOException {
    restores.clear();
    histories =
        List.of(
            create("ordered", ConflictRule.LOG_ORDER, true),
            create("versioned", ConflictRule.VERSION, random.nextBoolean()),
            create("deleted", ConflictRule.LOG_ORDER, false));

    // The store's directory does not exist yet, so these writes precede every snapshot.
    Phase beforeSnapshots = write();
    Files.createDirectory(cluster.directory().resolve("store"));
    long firstBackup = backUp();
    beforeSnapshots.within.forEach(this::restoreAt);

    Phase betweenSnapshots = write();
    long recordsInSnapshots = logRecords(cluster);
    long secondBackup = backUp();
    betweenSnapshots.within.forEach(this::restoreAt);

    Phase afterSnapshots = write();
    client.admin().deleteNamespace("deleted");
    create("deleted", ConflictRule.VERSION, false).write(WRITES, PARTITION_KEYS);
    Awaitility.await("the log is trimmed to the second backup")
        .atMost(Duration.ofMinutes(3))
        .until(() -> client.backups().status().trimmedRecords() >= recordsInSnapshots - SHARDS);
    assertThrows(InvalidRequestException.class, () -> restoreAt(betweenSnapshots.within.get(0)));
    afterSnapshots.within.forEach(this::restoreAt);
    restoreAt(afterSnapshots.atEnd.get(0));
    restoreFrom(firstBackup, beforeSnapshots.atEnd.get(random.nextInt(histories.size())));
    betweenSnapshots.atEnd.forEach(moment -> restoreFrom(secondBackup, moment));

    restores.forEach((restore, moment) -> moment.assertRestoredBy(client, restore));
  }

  private NamespaceHistory create(String name, ConflictRule rule, boolean defaultTtl) {
    NamespaceSettings settings =
        NamespaceSettings.of(name).withConflictRule(rule).withMaxVersions(random.nextInt(1, 4));
    return new NamespaceHistory(
        client, defaultTtl ? settings.withDefaultTtl(Duration.ofHours(2)) : settings, random);
  }

  private Phase write() {
    Phase phase = new Phase(new ArrayList<>(), new ArrayList<>());
    for (NamespaceHistory history : histories) {
      List<Moment> moments = new ArrayList<>();
      for (int round = 0; round < ROUNDS; round++) {
        moments.add(history.write(WRITES, PARTITION_KEYS));
      }
      phase.within.add(moments.get(random.nextInt(ROUNDS - 1)));
      phase.atEnd.add(moments.get(ROUNDS - 1));
    }
    return phase;
  }

  /** Fewer than the writes, because streamed writes share log records. */
  private static long logRecords(TestCluster cluster) {
    try (Topics topics = new KafkaClients(cluster.kafka()).topics("test")) {
      return topics.ends(topics.partitions(cluster.logTopic())).values().stream()
          .mapToLong(Long::longValue)
          .sum();
    }
  }

  private long backUp() {
    OperationDescription backup =
        client.operations().await(client.backups().create().id(), step -> {});
    assertEquals(OperationState.SUCCEEDED, backup.state(), backup::toString);
    return Long.parseLong(backup.arguments().get("number"));
  }

  private void restoreAt(Moment moment) {
    String into = "into-" + restores.size();
    restores.put(
        client.backups().restoreNamespace(moment.namespace(), moment.time(), into), moment);
  }

  private void restoreFrom(long backup, Moment moment) {
    String into = "into-" + restores.size();
    restores.put(client.backups().restoreNamespace(moment.namespace(), backup, into), moment);
  }
}
