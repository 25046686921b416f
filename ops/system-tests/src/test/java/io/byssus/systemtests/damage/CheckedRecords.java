package io.byssus.systemtests.damage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.ReadOptions;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StoredRecord;
import io.byssus.model.ShardHash;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.GetResponse;
import io.byssus.proto.kv.v1.KvServiceGrpc;
import io.byssus.runtime.Await;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.Seed;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Overwrites a fixed set of records and reads them: through a dispatcher, directly from servers,
 * and with plain gRPC calls, which no SDK retries. Every record must always exist with a value that
 * was written, and a linearizable read must return no older one than the last acknowledged.
 */
final class CheckedRecords implements AutoCloseable {
  static final String NAMESPACE = "records";
  private static final Duration DEADLINE = Duration.ofSeconds(60);
  private static final Duration PAUSE = Duration.ofMillis(30);

  /** More than the servers' block caches hold. */
  private static final int RECORDS = 1_000;

  private static final int VALUE_BYTES = 3_000;
  private static final int MULTI_GET_KEYS = 10;

  private final AtomicIntegerArray issued = new AtomicIntegerArray(RECORDS);
  private final AtomicIntegerArray acknowledged = new AtomicIntegerArray(RECORDS);
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicLong reads = new AtomicLong();
  private final AtomicLong writes = new AtomicLong();
  private final List<ByssusClient> clients = new ArrayList<>();
  private final ExecutorService threads = Executors.newFixedThreadPool(4);
  private final List<Future<?>> callers = new ArrayList<>();
  private final ManagedChannel channel;
  private final int shards;
  private final int namespaceId;
  private volatile boolean stopped;

  CheckedRecords(TestCluster cluster) {
    shards = cluster.shards();
    cluster.createNamespace(NAMESPACE);
    channel =
        NettyChannelBuilder.forTarget(cluster.processes().address("dispatcher-1"))
            .usePlaintext()
            .build();
    for (boolean direct : List.of(false, true)) {
      clients.add(
          cluster
              .client()
              .directReads(direct)
              .readDeadline(DEADLINE)
              .writeDeadline(DEADLINE)
              .build());
    }
    namespaceId = clients.get(0).admin().describeNamespace(NAMESPACE).id();
    Namespace records = clients.get(0).namespace(NAMESPACE);
    IntStream.range(0, RECORDS)
        .mapToObj(number -> records.putAsync(key(number), value(number, 0)))
        .toList()
        .forEach(CompletableFuture::join);
  }

  /** Starts the callers. Every replica must hold the first values by then. */
  void start(Seed seed) {
    repeat(seed.part(0), random -> write(random.nextInt(RECORDS)));
    repeat(seed.part(1), random -> read(clients.get(0).namespace(NAMESPACE), random));
    repeat(seed.part(2), random -> read(clients.get(1).namespace(NAMESPACE), random));
    repeat(seed.part(3), random -> readWithoutRetries(random.nextInt(RECORDS)));
  }

  private static Key key(int number) {
    return Key.of(Integer.toString(number));
  }

  private static byte[] value(int number, int version) {
    byte[] value = new byte[VALUE_BYTES];
    new SplittableRandom((long) number << 32 | version).nextBytes(value);
    return ByteBuffer.wrap(value).putInt(version).array();
  }

  private void repeat(Seed seed, Consumer<RandomGenerator> call) {
    RandomGenerator random = seed.random();
    callers.add(
        threads.submit(
            () -> {
              while (!stopped) {
                try {
                  call.accept(random);
                } catch (ByssusClientException | StatusRuntimeException e) {
                  failures.add("a call failed: " + e);
                }
                Await.pause(PAUSE);
              }
              return null;
            }));
  }

  private void write(int number) {
    int version = issued.incrementAndGet(number);
    clients.get(0).namespace(NAMESPACE).put(key(number), value(number, version));
    acknowledged.set(number, version);
    writes.incrementAndGet();
  }

  private void read(Namespace records, RandomGenerator random) {
    boolean fresh = random.nextBoolean();
    int[] least = fresh ? acknowledged() : new int[RECORDS];
    ReadOptions options =
        ReadOptions.defaults()
            .withConsistency(fresh ? Consistency.LINEARIZABLE : Consistency.EVENTUAL);
    int kind = random.nextInt(8);
    if (kind == 0) {
      int shard = random.nextInt(shards);
      checkScan(records, List.of(shard), options, least);
    } else if (kind < 4) {
      List<Integer> numbers = random.ints(MULTI_GET_KEYS, 0, RECORDS).distinct().boxed().toList();
      Map<Key, StoredRecord> found =
          records.multiGet(numbers.stream().map(CheckedRecords::key).toList(), options).records();
      numbers.forEach(number -> check(number, least[number], found.get(key(number))));
    } else {
      int number = random.nextInt(RECORDS);
      check(number, least[number], records.get(key(number), options).orElse(null));
    }
    reads.incrementAndGet();
  }

  private int[] acknowledged() {
    return IntStream.range(0, RECORDS).map(acknowledged::get).toArray();
  }

  private void checkScan(Namespace records, List<Integer> some, ReadOptions options, int[] least) {
    Map<Key, StoredRecord> found = new HashMap<>();
    try (ScanAllCursor scan = records.scanAll(ScanAll.defaults().withShards(some), options)) {
      scan.forEach(record -> found.put(record.key(), record));
    }
    for (int number = 0; number < RECORDS; number++) {
      if (some.contains(ShardHash.shard(namespaceId, key(number).partitionKey(), shards))) {
        check(number, least[number], found.get(key(number)));
      }
    }
  }

  private void readWithoutRetries(int number) {
    int least = acknowledged.get(number);
    GetRequest.Builder get = GetRequest.newBuilder().setNamespace(NAMESPACE);
    get.getKeyBuilder().setPartitionKey(ByteString.copyFrom(key(number).partitionKey()));
    get.getOptionsBuilder().setConsistency(io.byssus.proto.kv.v1.Consistency.LINEARIZABLE);
    GetResponse response =
        KvServiceGrpc.newBlockingStub(channel)
            .withDeadlineAfter(DEADLINE.toSeconds(), TimeUnit.SECONDS)
            .get(get.build());
    checkValue(
        number, least, response.hasRecord() ? response.getRecord().getValue().toByteArray() : null);
    reads.incrementAndGet();
  }

  private void check(int number, int least, StoredRecord record) {
    checkValue(number, least, record == null ? null : record.value());
  }

  private void checkValue(int number, int least, byte[] value) {
    if (value == null) {
      failures.add("record " + number + " is missing");
      return;
    }
    int version = ByteBuffer.wrap(value).getInt();
    if (version > issued.get(number) || !Arrays.equals(value, value(number, version))) {
      failures.add("record " + number + " is wrong: its value was never written");
    } else if (version < least) {
      failures.add("record " + number + " is wrong: version " + version + " after " + least);
    }
  }

  /** Fails if a call has failed, or returned a wrong record. */
  void assertNoFailure() {
    assertEquals(List.of(), failures.stream().limit(5).toList());
  }

  /** Stops the callers, reads every record, and returns the counts of calls. */
  String finish() throws InterruptedException, ExecutionException {
    stop();
    checkScan(
        clients.get(0).namespace(NAMESPACE),
        IntStream.range(0, shards).boxed().toList(),
        ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE),
        acknowledged());
    assertNoFailure();
    return reads + " reads and " + writes + " writes, none failed or wrong";
  }

  private void stop() throws InterruptedException, ExecutionException {
    stopped = true;
    threads.shutdown();
    for (Future<?> caller : callers) {
      caller.get();
    }
  }

  @Override
  public void close() throws InterruptedException, ExecutionException {
    try {
      stop();
    } finally {
      channel.shutdownNow();
      clients.forEach(ByssusClient::close);
    }
  }
}
