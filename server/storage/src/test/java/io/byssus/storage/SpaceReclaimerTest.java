package io.byssus.storage;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.proto.log.v1.ConflictRule;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.proto.log.v1.Operation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SpaceReclaimerTest {
  private static final int RECORDS = 100;
  private static final int VALUE_BYTES = 20_000;

  /** How the records stop using space. */
  enum Removal {
    DELETED,
    DELETED_WITH_VERSIONS,
    DELETED_BEFORE_A_FLUSH,
    OVERWRITTEN,
    EXPIRED
  }

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource
  void removedRecordsStopCounting(Removal removal) {
    boolean versions = removal == Removal.DELETED_WITH_VERSIONS;
    NamespaceRules.Builder rules =
        TestShard.rules()
            .setConflictRule(versions ? ConflictRule.VERSION : ConflictRule.LOG_ORDER)
            .setDefaultTtlMs(removal == Removal.EXPIRED ? 1_000 : 0);
    try (TestShard shard = new TestShard(directory, rules)) {
      for (int i = 0; i < RECORDS; i++) {
        byte[] value = new byte[VALUE_BYTES];
        new SplittableRandom(i).nextBytes(value);
        Operation.Builder put = Operation.newBuilder().setPut(ByteString.copyFrom(value));
        shard.write("k" + i, put.setVersion(versions ? 1 : 0).build());
      }
      if (removal != Removal.DELETED_BEFORE_A_FLUSH) {
        shard.shard().flush();
        assertTrue(bytes(shard) > RECORDS * VALUE_BYTES / 2, () -> bytes(shard) + " bytes");
      }
      if (removal == Removal.EXPIRED) {
        shard.tick(2_000);
        shard.removeAllEnded();
      } else {
        Operation last =
            removal == Removal.OVERWRITTEN ? LogBuilder.put("", "small") : LogBuilder.delete("");
        for (int i = 0; i < RECORDS; i++) {
          shard.write("k" + i, last.toBuilder().setVersion(versions ? 2 : 0).build());
        }
      }
      long digest = shard.digest();

      shard.shard().space().reclaim(LogBuilder.NAMESPACE);

      await().atMost(Duration.ofSeconds(30)).until(() -> bytes(shard) < VALUE_BYTES);
      assertEquals(digest, shard.digest());
      // Closing must cancel or wait for a compaction that is still queued or running.
      shard.shard().space().reclaim(LogBuilder.NAMESPACE);
    }
  }

  private static long bytes(TestShard shard) {
    return shard.shard().space().namespaceSize(LogBuilder.NAMESPACE).bytes();
  }
}
