package io.byssus.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("integration")
final class IsolatedDispatcherTest {
  private static final Key KEY = Key.of("NL");

  /** An attempt that timed out on a loaded machine would count as a failed dispatcher. */
  private static final RetryPolicy PATIENT =
      RetryPolicy.defaults().withAttemptTimeout(Duration.ofMinutes(1));

  @Test
  void anIsolatedDispatcherIsUsedOnlyIfNoOtherResponds() throws Exception {
    try (var cluster = new FakeCluster(2, 2);
        ByssusClient client = cluster.client().retryPolicy(PATIENT).build()) {
      FakeDispatcher isolated = cluster.dispatchers.get(0);
      isolated.isolated = true;
      Namespace places = client.namespace("places");
      for (int i = 0; i < 10; i++) {
        places.put(KEY, "v" + i);
        assertEquals("v" + i, places.get(KEY).orElseThrow().valueUtf8());
      }
      assertFalse(isolated.requestIds.isEmpty());
      assertEquals(0, isolated.gets.size() + isolated.multiGets.size() + isolated.streams.get());

      cluster.dispatchers.get(1).close();
      assertEquals("v9", places.get(KEY).orElseThrow().valueUtf8());
    }
  }

  @Test
  void callsSucceedIfAllDispatchersAreIsolated() throws Exception {
    try (var cluster = new FakeCluster(3, 2);
        ByssusClient client = cluster.client().build()) {
      cluster.dispatchers.forEach(each -> each.isolated = true);
      Namespace places = client.namespace("places");
      for (int i = 0; i < 10; i++) {
        places.put(KEY, "v" + i);
        assertEquals("v" + i, places.get(KEY).orElseThrow().valueUtf8());
      }
    }
  }
}
