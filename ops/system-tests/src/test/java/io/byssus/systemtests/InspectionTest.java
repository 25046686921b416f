package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.NamespaceChanges;
import io.byssus.client.admin.NamespaceDescription;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.client.admin.NamespaceSizes;
import io.byssus.cluster.NodeRole;
import io.byssus.model.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The calls with which the console and the command line inspect a cluster. */
@Tag("integration")
@Order(TestClusterExtension.SHARED)
final class InspectionTest {
  @RegisterExtension static final TestClusterExtension EXTENSION = TestClusterExtension.shared();

  @AutoClose
  private final ByssusClient client =
      EXTENSION.cluster().client().readDeadline(Duration.ofSeconds(30)).build();

  @Test
  @Timeout(120)
  void aTailShowsTheNewChangesOfAllShardsThatMatchItsPrefix() {
    client
        .admin()
        .createNamespace(NamespaceSettings.of("tailed").withChangeRetention(Duration.ofHours(1)));
    Namespace namespace = client.namespace("tailed");
    namespace.put(Key.of("user-before"), "not shown");
    Set<String> expected = new TreeSet<>();
    Set<String> shown = new TreeSet<>();
    namespace
        .changes()
        .tail(
            "user-".getBytes(StandardCharsets.UTF_8),
            changes -> {
              if (changes.isEmpty()) {
                namespace.put(Key.of("other"), "not shown");
                IntStream.range(0, 40).forEach(i -> expected.add("user-" + i));
                expected.stream()
                    .map(key -> namespace.putAsync(Key.of(key), "v"))
                    .toList()
                    .forEach(CompletableFuture::join);
              }
              changes.forEach(change -> assertTrue(shown.add(change.key().partitionKeyUtf8())));
              return shown.size() < expected.size();
            });
    assertEquals(expected, shown);
  }

  @Test
  void aNamespaceWithoutChangeRetentionHasSizesButNoTail() {
    client.admin().createNamespace("untailed");
    NamespaceChanges changes = client.namespace("untailed").changes();
    assertEquals(
        ErrorCode.CHANGES_NOT_RETAINED,
        assertThrows(ByssusClientException.class, () -> changes.tail(new byte[0], any -> false))
            .code());
    NamespaceSizes sizes =
        client.status().namespaceSizes().stream()
            .filter(each -> each.name().equals("untailed"))
            .findFirst()
            .flatMap(NamespaceDescription::sizes)
            .orElseThrow();
    assertEquals(EXTENSION.cluster().shards(), sizes.shardsCounted());
  }

  @Test
  void aDispatcherAndTheSdkFindTheSameProblems() {
    List<String> members = EXTENSION.cluster().processes().addresses(NodeRole.CONTROL_PLANE);
    try (ByssusClient withoutDispatcher = ByssusClient.builder().endpoints(members).build()) {
      // The cluster can change between the two checks. Only a dispatcher checks definitions, and
      // those of earlier tests are reported once they have failed for long enough.
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .pollDelay(Duration.ZERO)
          .untilAsserted(
              () ->
                  assertEquals(
                      withoutDispatcher.status().health().findings(),
                      client.status().health().findings().stream()
                          .filter(finding -> !finding.remedy().contains("'byssus describe"))
                          .toList()));
    }
    assertTrue(client.status().health().backups().isPresent());
  }
}
