package io.byssus.snapshots;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.common.reflect.Reflection;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.testkit.FakeS3;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
@Timeout(120)
final class BackupCopyTest {
  @TempDir Path scratch;
  private FakeS3 s3;
  private ObjectStore store;

  @BeforeEach
  void start() throws IOException {
    s3 = new FakeS3();
    store =
        new StoreConfig(
                FakeS3.URL,
                Optional.of(s3.endpoint()),
                Optional.empty(),
                Optional.of(FakeS3.credentialsFile(scratch)),
                1)
            .open();
  }

  @AfterEach
  void stop() {
    store.close();
    s3.close();
  }

  @Test
  void shardsAreCopiedAtTheSameTimeAndAThrottledUploadRepeatsNoDownload() throws Exception {
    var retries = new CountDownLatch(BackupCopy.PARALLEL_SHARDS);
    ObjectStore retrying =
        RetryingStore.whileThrottled(
            store,
            (cause, attempts) -> {
              if (attempts == 1) {
                retries.countDown();
              }
            });
    var source = new BackupStore(retrying, Fixtures.CLUSTER);
    var target = new BackupStore(retrying, Fixtures.OTHER_CLUSTER);
    List<ShardSnapshot> snapshots = new ArrayList<>();
    for (int shard = 0; shard <= BackupCopy.PARALLEL_SHARDS; shard++) {
      var upload = new SnapshotUpload(source.shard(shard), 1);
      snapshots.add(
          Fixtures.upload(upload, scratch, Map.of("1.sst", "data " + shard))
              .finish()
              .setShard(shard)
              .build());
    }
    var downloads = new AtomicInteger();
    s3.intercept(
        (exchange, key) -> {
          if (exchange.getRequestMethod().equals("PUT") && retries.getCount() > 0) {
            FakeS3.reject(exchange, 503, "SlowDown");
          } else if (key.startsWith(Fixtures.CLUSTER) && key.endsWith(".sst")) {
            downloads.incrementAndGet();
          }
        });
    var copied = new AtomicLong();

    BackupCopy.run(
        source,
        new BackupSplit(target, 1),
        snapshots,
        scratch.resolve("buffers"),
        copied::addAndGet);

    assertEquals(snapshots.size(), downloads.get());
    assertEquals(snapshots.stream().mapToLong(ShardSnapshot::getBytes).sum(), copied.get());
    assertFalse(Files.exists(scratch.resolve("buffers")));
    for (ShardSnapshot snapshot : snapshots) {
      target.shard(snapshot.getShard()).verify(snapshot, true, Progress.NONE);
    }
  }

  @Test
  void aDownloadThatIsCutOffContinues() throws IOException {
    byte[] content = new byte[1 << 20];
    new Random(1).nextBytes(content);
    store.put("a/x", content);
    var retries = new AtomicInteger();
    s3.intercept(
        (exchange, key) -> {
          if (retries.get() < 2) {
            // The second cut is within the bytes that are skipped.
            exchange.sendResponseHeaders(200, content.length);
            exchange.getResponseBody().write(content, 0, retries.get() == 0 ? 600_000 : 300_000);
            exchange.getResponseBody().flush();
            throw new IOException("the server closes the connection");
          }
        });
    ObjectStore retrying =
        RetryingStore.whileUnavailable(store, (cause, attempts) -> retries.incrementAndGet());

    assertArrayEquals(content, Fixtures.read(retrying, "a/x"));
    assertEquals(2, retries.get());
  }

  /** The JDK's own message, which is the only sign of a full disk. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void aRealFullDeviceIsNotRetried() {
    IOException full =
        assertThrows(IOException.class, () -> Files.write(Path.of("/dev/full"), new byte[1]));
    aFullDiskIsNotRetried(full.getMessage());
  }

  @ParameterizedTest
  @ValueSource(strings = {"No space left on device", "Disk quota exceeded"})
  void aFullDiskIsNotRetried(String reason) {
    IOException failure =
        StoreFailure.of("file:///full", "write a/x", reason, new IOException(reason));
    var full =
        Reflection.newProxy(
            ObjectStore.class,
            (proxy, method, arguments) -> {
              throw failure;
            });
    ObjectStore retrying =
        RetryingStore.whileUnavailable(
            full,
            (cause, attempts) -> {
              throw new AssertionError(cause);
            });

    assertEquals(failure, assertThrows(IOException.class, () -> retrying.put("a/x", new byte[1])));
  }

  @Test
  void rejectionsAndWrongAddressesAreNotRetried() {
    RetryingStore.Listener never =
        (cause, attempts) -> {
          throw new AssertionError(cause);
        };
    ObjectStore retrying = RetryingStore.whileUnavailable(store, never);
    assertThrows(NoSuchFileException.class, () -> retrying.get("a/x"));
    s3.intercept((exchange, key) -> FakeS3.reject(exchange, 403, "AccessDenied"));
    Fixtures.assertUnavailable(retrying, retrying::folders);

    ObjectStore missing = StoreConfig.of(scratch.resolve("missing").toUri().toString()).open();
    Fixtures.assertUnavailable(missing, RetryingStore.whileThrottled(missing, never)::folders);
  }
}
