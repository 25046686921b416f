package io.byssus.controlplane.backups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.controlplane.log.LogProvisioner;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.RestoreClusterRequest;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.Progress;
import io.byssus.snapshots.SnapshotStore;
import io.byssus.snapshots.StoreConfig;
import io.byssus.testkit.FakeS3;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restores from a directory into a bucket that fails. The test runs the leader's turns. */
@Tag("slow")
@Timeout(180)
final class ResumedRestoreTest {
  @TempDir static Path kafkaDirectory;
  private static EmbeddedKafka kafka;

  @TempDir Path directory;
  private final List<String> uploads = new CopyOnWriteArrayList<>();
  private TestLeader original;
  private TestLeader group;
  private FakeS3 s3;
  private StoreConfig config;
  private ObjectStore store;
  private ClusterRestore restore;
  private int commonFormat = Formats.HIGHEST;

  @BeforeAll
  static void startKafka() throws Exception {
    kafka = EmbeddedKafka.start(kafkaDirectory);
  }

  @AfterAll
  static void stopKafka() {
    kafka.close();
  }

  @BeforeEach
  void start() throws IOException {
    original = new TestLeader(Files.createDirectory(directory.resolve("original")));
    original.round("a", "b");
    group = new TestLeader(Files.createDirectory(directory.resolve("restored")));
    group.state = ControlPlaneState.initial();
    s3 = new FakeS3();
    config =
        new StoreConfig(
            FakeS3.URL,
            Optional.of(s3.endpoint()),
            Optional.empty(),
            Optional.of(FakeS3.credentialsFile(directory)),
            1);
    store = config.open();
    restart();
  }

  @AfterEach
  void stop() {
    store.close();
    s3.close();
  }

  @Test
  void throttlingIsReportedAndOutlasted() throws Exception {
    RestoreClusterRequest request = request();
    String id = restore.poll(request).getClusterId();
    var reported = new AtomicBoolean();
    s3.intercept(
        (exchange, key) -> {
          if (restore.poll(request).getProgress().getStep().contains("HTTP 503 SlowDown")) {
            reported.set(true);
          } else if (!key.isEmpty() && !reported.get()) {
            FakeS3.reject(exchange, 503, "SlowDown");
          }
        });

    restore.turn(group.state);

    assertTrue(reported.get());
    assertRestored(id);
  }

  @Test
  void aNewLeaderFinishesTheSameBackupWithoutTheCallerOrTheFormerLeader() throws Exception {
    RestoreClusterRequest first = request();
    String id = restore.poll(first).getClusterId();
    assertFalse(restore.poll(request()).getAlreadyRestored());
    interruptAtManifests();
    original.requestBackup();
    original.round("later");
    commonFormat = Formats.FIRST;

    restart();
    restore.turn(group.state);

    assertOnlyManifestsWereUploaded();
    assertRestored(id);
    assertFalse(group.state.toBackup().hasRestore());
    restart();
    assertEquals(id, restore.poll(request()).getClusterId());
    assertTrue(restore.poll(request()).getAlreadyRestored());
    assertFalse(restore.poll(first).getAlreadyRestored());
    assertTrue(group.lineage().descendsFrom(TestLeader.CLUSTER));
    assertRefused(ErrorCode.CLUSTER_EXISTS, request().toBuilder().setClusterName("other").build());
  }

  @Test
  void aFailedRestoreWaitsForANewRequestWhichReusesTheCopy() throws Exception {
    RestoreClusterRequest first = request();
    String id = restore.poll(first).getClusterId();
    atManifests((exchange, key) -> FakeS3.reject(exchange, 403, "AccessDenied"));
    restore.turn(group.state);
    assertRefused(ErrorCode.STORE_UNAVAILABLE, first);
    recordUploads();

    restart();
    restore.turn(group.state);
    assertEquals(Optional.empty(), group.state.image().cluster());
    restore.poll(request());
    restore.turn(group.state);

    assertOnlyManifestsWereUploaded();
    assertRestored(id);
  }

  @Test
  void aNewCallerDoesNotReceiveAnEarlierFailure() throws Exception {
    commonFormat = Formats.FIRST;
    restore.poll(request());
    restore.turn(group.state);
    commonFormat = Formats.HIGHEST;

    String id = restore.poll(request()).getClusterId();
    restore.turn(group.state);

    assertRestored(id);
  }

  @Test
  void anotherRequestStopsTheRestoreEvenIfItFails() throws Exception {
    restore.poll(request());
    interruptAtManifests();
    var wrong = request().toBuilder().setBackupUrl(original.store.url() + "-missing").build();

    restore.poll(wrong);
    restore.turn(group.state);
    assertRefused(ErrorCode.STORE_UNAVAILABLE, wrong);
    restore.turn(group.state);

    assertEquals(Optional.empty(), group.state.image().cluster());
  }

  @Test
  void anOrdinaryInitialisationIsNotReportedAsTheRestore() throws Exception {
    RestoreClusterRequest request = request();
    restore.poll(request);
    interruptAtManifests();
    var settings = group.state.restore().orElseThrow().getCluster().toBuilder();

    group.leader.submit(
        ControlCommand.newBuilder().setInitCluster(settings.setClusterId(TestLeader.CLUSTER)));

    assertEquals(Optional.empty(), group.state.restore());
    assertRefused(ErrorCode.CLUSTER_EXISTS, request);
  }

  private RestoreClusterRequest request() {
    return RestoreClusterRequest.newBuilder()
        .setRequestId(UUID.randomUUID().toString())
        .setBackupUrl(original.store.url())
        .setLogReplicationFactor(1)
        .build();
  }

  private void restart() {
    group.state = ControlPlaneState.of(group.state.toSnapshot());
    group.newTerm();
    var log = new LogProvisioner(kafka.bootstrapServers(), Map.of(), Clock.systemUTC());
    restore =
        new ClusterRestore(
            group.leader, config, store, log, directory.resolve("buffer"), () -> commonFormat);
  }

  /** Injects a fault when both shards lack only their manifests. */
  private void atManifests(FakeS3.Interceptor fault) {
    var both = new CountDownLatch(2);
    s3.intercept(
        (exchange, key) -> {
          if (key.endsWith("/manifest")) {
            both.countDown();
            both.await();
            fault.intercept(exchange, key);
          }
        });
  }

  /** Runs a turn of a member that is stopped during the copy. */
  private void interruptAtManifests() {
    Thread leader = Thread.currentThread();
    var interrupted = new AtomicBoolean();
    atManifests(
        (exchange, key) -> {
          if (!interrupted.getAndSet(true)) {
            leader.interrupt();
          }
          new CountDownLatch(1).await();
        });
    assertThrows(InterruptedException.class, () -> restore.turn(group.state));
    recordUploads();
  }

  private void recordUploads() {
    s3.intercept(
        (exchange, key) -> {
          if (exchange.getRequestMethod().equals("PUT")) {
            uploads.add(key.substring(key.lastIndexOf('/') + 1));
          }
        });
  }

  private void assertOnlyManifestsWereUploaded() {
    assertEquals(Set.of("manifest"), Set.copyOf(uploads));
  }

  private void assertRefused(ErrorCode code, RestoreClusterRequest request) {
    assertEquals(code, assertThrows(ByssusException.class, () -> restore.poll(request)).code());
  }

  private void assertRestored(String id) throws IOException {
    assertEquals(id, group.state.image().clusterId());
    assertEquals(Set.of(id), store.folders());
    for (int shard = 0; shard < 2; shard++) {
      assertEquals(1, group.newest(shard).getSequence());
      new SnapshotStore(store, id, shard).verify(group.newest(shard), true, Progress.NONE);
    }
  }
}
