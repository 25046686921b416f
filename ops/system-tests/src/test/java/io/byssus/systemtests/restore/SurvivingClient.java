package io.byssus.systemtests.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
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
import io.byssus.model.StampTimes;
import io.byssus.proto.kv.v1.KvServiceGrpc;
import io.byssus.proto.kv.v1.PutRequest;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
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
        .atMost(Duration.ofMinutes(1))
        .until(
            () ->
                assertThrows(RefusedException.class, () -> changes.position(0)).code()
                    == ErrorCode.NAMESPACE_CHANGED);
  }

  /**
   * A released client keeps its writer id, so a shard can receive a sequence for a second write.
   */
  void checkReusedSequences(ByssusClient fresh, String dispatcher) {
    ManagedChannel channel = ManagedChannelBuilder.forTarget(dispatcher).usePlaintext().build();
    try {
      var kv = KvServiceGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
      PutRequest.Builder put = PutRequest.newBuilder().setNamespace(name);
      put.getKeyBuilder().setPartitionKey(ByteString.copyFromUtf8("reused"));
      var stamp =
          put.getOptionsBuilder()
              .setNamespaceId(fresh.admin().describeNamespace(name).id())
              .getStampBuilder();
      stamp
          .setWriterId(ByteString.copyFromUtf8("sixteen bytes id"))
          .setSequence(5)
          .setLowestOpen(5)
          .setAcceptUntilMs(System.currentTimeMillis() + StampTimes.ACCEPTED_FOR_MILLIS);
      assertEquals(kv.put(put.build()).getVersion(), kv.put(put.build()).getVersion(), "a retry");
      for (int sequence : List.of(1, 5)) {
        stamp
            .setSequence(sequence)
            .setLowestOpen(sequence)
            .setAcceptUntilMs(stamp.getAcceptUntilMs() + 1);
        String error =
            assertThrows(StatusRuntimeException.class, () -> kv.put(put.build())).getMessage();
        assertTrue(error.contains("restart this client"), error);
      }
    } finally {
      channel.shutdownNow();
    }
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
