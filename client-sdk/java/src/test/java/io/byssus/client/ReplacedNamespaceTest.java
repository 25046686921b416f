package io.byssus.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads while a bulk replace gives a name to another namespace. */
@Tag("integration")
class ReplacedNamespaceTest {
  private static final List<Key> KEYS = List.of(Key.of("a"), Key.of("b"));

  @Test
  void aMultiGetStartsAgainIfAnotherCallHasResolvedTheNewId() throws Exception {
    try (FakeCluster cluster = new FakeCluster(1, 1);
        ByssusClient client = cluster.client().build()) {
      Namespace places = client.namespace("places");
      FakeDispatcher dispatcher = cluster.dispatchers.get(0);
      // The first response leaves the old namespace with one key unread.
      cluster.checksReads = false;
      dispatcher.multiGetKeys = 1;
      dispatcher.keyFaults =
          key -> {
            if (cluster.namespaces.replace("places", 7, 8)) {
              places.shardCount();
            }
            return null;
          };

      places.multiGet(KEYS);

      assertEquals(
          List.of("2 of 7", "2 of 8", "1 of 8"),
          dispatcher.multiGets.stream()
              .map(each -> each.getKeysCount() + " of " + each.getOptions().getNamespaceId())
              .toList());
    }
  }

  @Test
  void readsSucceedWhileTwoDispatchersDisagreeAboutTheName() throws Exception {
    try (FakeCluster behind = new FakeCluster(1, 1);
        FakeCluster ahead = new FakeCluster(1, 1);
        ByssusClient client =
            ByssusClient.connect(
                behind.dispatchers.get(0).address(), ahead.dispatchers.get(0).address())) {
      ahead.namespaces.put("places", 8);

      for (int i = 0; i < 4; i++) {
        assertTrue(client.namespace("places").multiGet(KEYS).failures().isEmpty());
      }
    }
  }
}
