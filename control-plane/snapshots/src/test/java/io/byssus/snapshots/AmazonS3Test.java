package io.byssus.snapshots;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.runtime.Await;
import io.byssus.testkit.FakeS3;
import io.byssus.testkit.FakeSts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The behaviour of Amazon S3 that MinIO lacks: regions, archives and IAM roles. */
@Tag("integration")
@Isolated
@Timeout(120)
final class AmazonS3Test {
  @TempDir Path scratch;
  private final List<String> accessKeys = new CopyOnWriteArrayList<>();
  @AutoClose private FakeSts sts;
  @AutoClose private FakeS3 s3;
  @AutoClose private ObjectStore store;

  @BeforeEach
  void start() throws IOException {
    sts = new FakeSts(scratch);
    s3 = new FakeS3();
    s3.intercept((exchange, key) -> accessKeys.add(FakeSts.accessKey(exchange)));
    store =
        new StoreConfig(
                FakeS3.URL,
                Optional.of(s3.endpoint()),
                Optional.of("eu-west-1"),
                Optional.empty(),
                1)
            .open();
  }

  @Test
  void aWebIdentityIsRenewedWithTheCurrentToken() throws Exception {
    sts.useWebIdentity("first");
    store.folders();
    sts.useWebIdentity("second");

    assertTrue(
        Await.until(
            Duration.ofMinutes(1),
            Duration.ofMillis(100),
            () -> {
              store.folders();
              return accessKeys.contains("role-of-second");
            }));
    assertEquals("role-of-first", accessKeys.get(0));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noOtherIdentityReplacesARoleThatIsDenied(boolean web) throws IOException {
    if (web) {
      sts.useWebIdentity("pod");
    } else {
      sts.useRoleProfile();
    }
    sts.deny(true);
    Fixtures.assertContains(
        "cannot assume role " + FakeSts.ROLE + " (STS responded with HTTP 403 AccessDenied)",
        Fixtures.assertUnavailable(store, store::folders));

    sts.deny(false);
    // The AWS SDK remembers a denial for up to five seconds.
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(store::folders);

    assertEquals(List.of(web ? "role-of-pod" : "role-of-machine"), accessKeys);
  }

  @Test
  void aBucketInAnotherRegionIsFollowed() throws IOException {
    store.put("a/x", Fixtures.bytes("x"));
    store.put("a/empty", new byte[0]);
    s3.intercept(
        (exchange, key) -> {
          if (!exchange.getRequestHeaders().getFirst("Authorization").contains("/us-west-2/")) {
            exchange.getResponseHeaders().add("x-amz-bucket-region", "us-west-2");
            FakeS3.reject(exchange, 301, "PermanentRedirect");
          }
        });

    assertEquals(Set.of("a"), store.folders());
    assertArrayEquals(Fixtures.bytes("x"), Fixtures.read(store, "a/x"));
  }

  @ParameterizedTest
  @CsvSource({
    "GLACIER, , false",
    "DEEP_ARCHIVE, <IsRestoreInProgress>true</IsRestoreInProgress>, false",
    "GLACIER, <RestoreExpiryDate>2100-01-01T00:00:00.000Z</RestoreExpiryDate>, true",
    "GLACIER_IR, , true"
  })
  void aListingRevealsAnArchivedObject(String storageClass, String status, boolean readable)
      throws IOException {
    var shard = new SnapshotStore(store, Fixtures.CLUSTER, 0);
    ShardSnapshot snapshot = upload(shard);
    s3.intercept(
        (exchange, key) -> {
          boolean withStatus =
              status != null
                  && exchange.getRequestHeaders().containsKey("x-amz-optional-object-attributes");
          if (key.isEmpty()) {
            FakeS3.respond(
                exchange,
                200,
                """
                <ListBucketResult><IsTruncated>false</IsTruncated><Contents>
                  <Key>%s/shards/0/%s/1.sst</Key><Size>3</Size><StorageClass>%s</StorageClass>%s
                </Contents></ListBucketResult>
                """
                    .formatted(
                        Fixtures.CLUSTER,
                        snapshot.getFolder(),
                        storageClass,
                        withStatus ? "<RestoreStatus>" + status + "</RestoreStatus>" : ""));
          }
        });

    if (readable) {
      shard.verify(snapshot, false, Progress.NONE);
    } else {
      assertFalse(
          assertArchived("1.sst", () -> shard.verify(snapshot, false, Progress.NONE)).isCorrupt());
    }
  }

  @Test
  void aReadNamesAnArchivedObjectAndIsNotRetried() throws IOException {
    var backups =
        new BackupStore(
            RetryingStore.whileUnavailable(
                store,
                (cause, attempts) -> {
                  throw new AssertionError(cause);
                }),
            Fixtures.CLUSTER);
    ShardSnapshot snapshot = upload(backups.shard(0));
    s3.intercept(
        (exchange, key) -> {
          if (!key.isEmpty() && !key.endsWith("manifest")) {
            FakeS3.reject(exchange, 403, "InvalidObjectState");
          }
        });

    assertFalse(
        assertArchived("1.sst", () -> backups.shard(0).verify(snapshot, true, Progress.NONE))
            .isCorrupt());
    assertTrue(assertArchived("backups/1", () -> backups.read(1)).isCorrupt());
  }

  private ShardSnapshot upload(SnapshotStore shard) throws IOException {
    return Fixtures.upload(new SnapshotUpload(shard, 1), scratch, Map.of("1.sst", "one"))
        .finish()
        .build();
  }

  private static DamagedObjectException assertArchived(String object, Executable call) {
    DamagedObjectException failure = assertThrows(DamagedObjectException.class, call);
    Fixtures.assertContains(object + " is archived", failure.getMessage());
    return failure;
  }
}
