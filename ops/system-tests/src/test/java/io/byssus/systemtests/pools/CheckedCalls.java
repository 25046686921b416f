package io.byssus.systemtests.pools;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.ReadOptions;
import io.byssus.client.Session;
import io.byssus.client.StoredRecord;
import io.byssus.client.WriteOptions;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.KvServiceGrpc;
import io.byssus.proto.kv.v1.PutRequest;
import io.byssus.runtime.Await;
import io.byssus.systemtests.TestCluster;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;

/**
 * Callers that write a number and read it back: in their session, and linearizably through another
 * client. One client reads through a dispatcher and one directly. Plain gRPC calls show the errors
 * that the SDK would retry.
 */
final class CheckedCalls implements AutoCloseable {
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  private final List<ByssusClient> clients = new ArrayList<>();
  private final ExecutorService threads = Executors.newFixedThreadPool(2);
  private final List<Future<?>> callers = new ArrayList<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicLong rounds = new AtomicLong();
  private final ManagedChannel channel;
  private final String namespace;
  private volatile boolean stopped;

  CheckedCalls(TestCluster cluster, String dispatcher, String namespace) {
    this.namespace = namespace;
    this.channel =
        NettyChannelBuilder.forTarget(cluster.processes().address(dispatcher))
            .usePlaintext()
            .build();
    for (boolean direct : List.of(false, true)) {
      clients.add(
          cluster
              .client()
              .endpoints(cluster.processes().address(dispatcher))
              .directReads(direct)
              .readDeadline(DEADLINE)
              .writeDeadline(DEADLINE)
              .build());
    }
    for (int i = 0; i < 2; i++) {
      Namespace own = clients.get(i).namespace(namespace);
      Namespace other = clients.get(1 - i).namespace(namespace);
      String id = "caller-" + i;
      callers.add(threads.submit(() -> call(id, own, other)));
    }
  }

  private Void call(String id, Namespace own, Namespace other) throws InterruptedException {
    ReadOptions linearizable =
        ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE).withSession(new Session());
    for (int i = 0; !stopped; i++) {
      Key key = Key.of(id + "-" + i % 50);
      String value = Integer.toString(i);
      try {
        own.put(key, value);
        check(value, own.get(key), "session");
        check(value, other.get(key, linearizable), "linearizable");
        own.put(
            Key.of(id + "-expiring-" + i),
            value.getBytes(StandardCharsets.UTF_8),
            WriteOptions.defaults().withTtl(Duration.ofMillis(300)));
        callWithoutRetries(id + "-plain", ByteString.copyFromUtf8(value));
        rounds.incrementAndGet();
      } catch (ByssusClientException | StatusRuntimeException e) {
        failures.add(e.toString());
      }
      Await.pause(Duration.ofMillis(10));
    }
    return null;
  }

  private void callWithoutRetries(String id, ByteString value) {
    var kv = KvServiceGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
    PutRequest.Builder put = PutRequest.newBuilder().setNamespace(namespace).setValue(value);
    put.getKeyBuilder().setPartitionKey(ByteString.copyFromUtf8(id));
    kv.put(put.build());
    GetRequest.Builder get = GetRequest.newBuilder().setNamespace(namespace).setKey(put.getKey());
    get.getOptionsBuilder().setConsistency(io.byssus.proto.kv.v1.Consistency.LINEARIZABLE);
    if (!kv.get(get.build()).getRecord().getValue().equals(value)) {
      failures.add("a plain read missed the write of " + value.toStringUtf8());
    }
  }

  private void check(String expected, Optional<StoredRecord> found, String level) {
    Optional<String> value =
        found.map(record -> new String(record.value(), StandardCharsets.UTF_8));
    if (!value.equals(Optional.of(expected))) {
      failures.add("a " + level + " read returned " + value + " instead of " + expected);
    }
  }

  /** Waits for more rounds of calls, and fails if any call has failed so far. */
  void awaitRounds(int more) {
    long target = rounds.get() + more;
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> rounds.get() >= target || !failures.isEmpty());
    assertEquals(List.of(), List.copyOf(failures));
  }

  @Override
  public void close() throws InterruptedException, ExecutionException {
    stopped = true;
    threads.shutdown();
    for (Future<?> caller : callers) {
      caller.get();
    }
    channel.shutdownNow();
    clients.forEach(ByssusClient::close);
    System.out.println("pools: " + 6 * rounds.get() + " calls, " + failures.size() + " failed");
    assertEquals(List.of(), List.copyOf(failures));
  }
}
