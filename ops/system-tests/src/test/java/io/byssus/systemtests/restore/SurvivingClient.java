package io.byssus.systemtests.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.IndeterminateException;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.NamespaceChanges;
import io.byssus.client.PageToken;
import io.byssus.client.ReadOptions;
import io.byssus.client.RefusedException;
import io.byssus.client.Scan;
import io.byssus.client.Session;
import io.byssus.client.SessionLostException;
import io.byssus.client.StoredRecord;
import io.byssus.model.ErrorCode;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;

/** A client, a session token and a page token that outlive a restore into more shards. */
final class SurvivingClient {
  private static final int KEYS = 60;

  private final Namespace namespace;
  private final String name;
  private final String session;
  private final PageToken page;
  private final NamespaceChanges changes;

  /** Writes to every shard of the original cluster. */
  SurvivingClient(ByssusClient client, String name) {
    this.name = name;
    namespace = client.namespace(name);
    for (int i = 0; i < KEYS; i++) {
      namespace.put(key(i), "before");
    }
    namespace.put(Key.of("s0", "second"), "before");
    session = client.session().export();
    changes = namespace.changes();
    page =
        namespace
            .scanPage(
                Scan.of("s0").limit(1), ReadOptions.defaults().withConsistency(Consistency.SESSION))
            .nextPage()
            .orElseThrow();
  }

  void checkAfterSplit(ByssusClient fresh) {
    Namespace restored = fresh.namespace(name);
    for (int i = 0; i < KEYS; i++) {
      Key key = key(i);
      ReadOptions old =
          ReadOptions.defaults()
              .withConsistency(Consistency.SESSION)
              .withSession(Session.parse(session));
      assertThrows(SessionLostException.class, () -> restored.get(key, old));
      assertEquals("before", restored.get(key, old).orElseThrow().valueUtf8());
    }
    assertThrows(
        SessionLostException.class, () -> restored.scanPage(Scan.of("s0").limit(1).after(page)));

    // The first acknowledgement from an unexpected shard makes the client resolve the name again.
    assertThrows(IndeterminateException.class, this::overwrite);
    overwrite();
    Map<Key, StoredRecord> records = NamespaceHistory.scan(restored);
    for (int i = 0; i < KEYS; i++) {
      assertEquals("after", records.get(key(i)).valueUtf8(), key(i).toString());
    }

    fresh
        .admin()
        .updateNamespace(
            fresh
                .admin()
                .describeNamespace(name)
                .settings()
                .withChangeRetention(Duration.ofHours(1)));
    Awaitility.await()
        .dontCatchUncaughtExceptions()
        .atMost(Duration.ofMinutes(1))
        .until(
            () ->
                assertThrows(RefusedException.class, () -> changes.position(0)).code()
                    == ErrorCode.NAMESPACE_CHANGED);
  }

  private void overwrite() {
    for (int i = 0; i < KEYS; i++) {
      namespace.put(key(i), "after");
    }
  }

  private static Key key(int number) {
    return Key.of("s" + number);
  }
}
