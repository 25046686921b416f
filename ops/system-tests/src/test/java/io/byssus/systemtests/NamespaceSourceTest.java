package io.byssus.systemtests;

import static io.byssus.systemtests.LeastPrivilege.apply;
import static io.byssus.systemtests.LeastPrivilege.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.ChangeSubscription;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StreamedWriter;
import io.byssus.client.WriteOptions;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.client.changes.ChangeOptions;
import io.byssus.client.changes.DatabaseChange;
import io.byssus.client.operations.OperationDescription;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A change source of a namespace, run by the replayer of a cluster with security. */
@Tag("slow")
@Timeout(240)
@ResourceLock("change source local.plans")
final class NamespaceSourceTest {
  private static final int RECORDS = 2_500;

  @TempDir private static Path folder;
  @AutoClose private static SecureLocalCluster cluster;
  private static ByssusClient admin;

  @BeforeAll
  static void start() throws Exception {
    cluster = SecureLocalCluster.start(folder);
    admin = cluster.admin();
  }

  private static NamespaceSettings retained(String name) {
    return NamespaceSettings.of(name).withChangeRetention(Duration.ofHours(1));
  }

  private static void awaitStatus(String source, String text) {
    await(
        () -> {
          String status = admin.definitions().get("ChangeSource", source).toString();
          assertTrue(status.contains(text), status);
        });
  }

  private static Set<Key> keys(String namespace) {
    Set<Key> keys = new TreeSet<>();
    try (ScanAllCursor all = admin.namespace(namespace).scanAll(ScanAll.defaults())) {
      all.forEach(record -> keys.add(record.key()));
    }
    return keys;
  }

  private static String verify(String sink, boolean repair) {
    long id = admin.operations().start("verify", "Sink", sink, Map.of("repair", "" + repair)).id();
    OperationDescription ended = admin.operations().await(id, progress -> {});
    return ended.result() + ended.error();
  }

  @Test
  void aNamespaceIsMirroredSubscribedToVerifiedAndRepaired() throws Exception {
    admin.admin().createNamespace(retained("carts"));
    Namespace carts = admin.namespace("carts");
    try (StreamedWriter writer = carts.writer()) {
      for (int i = 0; i < RECORDS; i++) {
        writer.put(Key.of("user" + i % 7, "item" + i), "{\"count\":" + i + "}");
      }
      writer.put(Key.of("largest"), "x".repeat(1 << 20));
    }
    try (var user = new LeastPrivilege(cluster, "author")) {
      user.needs(
          apply("ChangeSource", "carts", "namespace: carts, partitions: 2"),
          "manage ChangeSource/carts",
          "read namespace/carts");
    }
    apply("Sink", "copy", "from: carts, namespaces: {}").accept(admin);
    await(() -> assertEquals(keys("carts"), keys("copy-carts")));
    assertTrue(
        admin
            .namespace("copy-carts")
            .get(Key.of("largest"))
            .orElseThrow()
            .valueUtf8()
            .contains("\"_value\":{\"byssus_error\":{\"code\":\"TOO_LARGE\""));

    carts.put(Key.of(new byte[] {(byte) 0xFF}), "tea");
    try (ChangeSubscription changes =
        admin.changes("carts").subscribe(ChangeOptions.fromBeginning().keyPrefix("base64:"))) {
      List<DatabaseChange> events = List.of();
      while (events.isEmpty()) {
        events = changes.next().changes().stream().filter(DatabaseChange::isEvent).toList();
      }
      assertEquals("{\"_partition_key\":\"base64:/w==\",\"_sort_key\":\"\"}", events.get(0).key());
      assertTrue(events.get(0).after().endsWith("\"_value\":\"tea\"}"), events::toString);
      assertTrue(events.get(0).beforeUnknown());
    }
    assertEquals(
        "2,502 rows are equal to their mirror",
        verify("copy", false).lines().findFirst().orElseThrow());

    String mirror = admin.admin().describeNamespace("copy-carts").name();
    admin
        .namespace(mirror)
        .put(Key.of("user3", "extra"), "{}", WriteOptions.defaults().withVersion(1));
    String repaired = verify("copy", true);
    assertTrue(repaired.contains("1 differed and were repaired"), repaired);
    assertEquals(RECORDS + 2, keys("copy-carts").size());

    apply("ChangeSource", "loop", "namespace: copy-carts").accept(admin);
    awaitStatus("loop", "'copy-carts' is written by a definition");
    admin.definitions().delete("ChangeSource", "loop");
  }

  @Test
  void aSourceWaitsForTheRetentionAndCopiesARecreatedNamespace() {
    admin.admin().createNamespace("plans");
    admin.namespace("plans").put(Key.of("old"), "1");
    apply("ChangeSource", "plans", "namespace: plans, partitions: 1").accept(admin);
    awaitStatus("plans", "byssus namespaces update plans --change-retention");
    admin.admin().updateNamespace(retained("plans"));
    apply("Sink", "backup", "from: plans, namespaces: {}").accept(admin);
    await(() -> assertEquals(Set.of(Key.of("old")), keys("backup-plans")));

    admin.admin().deleteNamespace("plans");
    admin.admin().createNamespace(retained("plans"));
    admin.namespace("plans").put(Key.of("new"), "2");
    await(() -> assertEquals(Set.of(Key.of("new")), keys("backup-plans")));
    awaitStatus("plans", "was replaced by another with the same name");
  }
}
