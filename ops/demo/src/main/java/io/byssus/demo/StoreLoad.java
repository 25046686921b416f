package io.byssus.demo;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.client.admin.Quota;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** Reads and writes of a web shop, at a rate that rises and falls. */
public final class StoreLoad {
  private static final int USERS = 200;
  private static final double WAVE_MILLIS = 120_000;

  private final Namespace carts;
  private final Namespace counters;
  private final SplittableRandom random = new SplittableRandom(1);

  /** Creates the namespaces {@code carts} and {@code counters}. */
  public StoreLoad(ByssusClient client) {
    client
        .admin()
        .createNamespace(
            NamespaceSettings.of("carts")
                .withMaxVersions(10)
                .withChangeRetention(Duration.ofMinutes(10)));
    client.admin().setQuota("carts", new Quota(400, false, 64 << 20));
    client.admin().createNamespace("counters");
    carts = client.namespace("carts");
    counters = client.namespace("counters");
  }

  /** Makes 4 to 12 writes and three times as many reads, and waits for them. */
  public void step() {
    double wave = Math.sin(Clock.systemUTC().millis() * 2 * Math.PI / WAVE_MILLIS);
    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (long i = Math.round(4 + 2 * wave); i > 0; i--) {
      Key item = item();
      String value =
          "{\"days\": %d, \"store\": %d, \"gift\": %b}"
              .formatted(1 + random.nextInt(7), 1 + random.nextInt(2), random.nextInt(10) == 0);
      calls.add(random.nextInt(5) == 0 ? carts.deleteAsync(item) : carts.putAsync(item, value));
      calls.add(counters.incrementAsync(Key.of("cart-changes", item.sortKeyUtf8()), 1));
      for (int read = 0; read < 6; read++) {
        calls.add(carts.getAsync(item()));
      }
    }
    calls.forEach(CompletableFuture::join);
  }

  private Key item() {
    return Key.of("user-" + (1 + random.nextInt(USERS)), "film-" + (1 + random.nextInt(5)));
  }
}
