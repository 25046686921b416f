package io.byssus.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.google.protobuf.ByteString;
import io.byssus.proto.log.v1.ConflictRule;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the model test cannot reach: a release that does not maintain the bounds. */
class VersionBoundsTest {
  @TempDir Path directory;

  @Test
  void boundsAreDiscardedAfterAnOlderReleaseAppliedWrites() {
    LogBuilder log = LogBuilder.started();
    log.under(TestShard.rules().setConflictRule(ConflictRule.VERSION).build());
    byte[] bounds = ShardKeys.bounds(LogBuilder.NAMESPACE);
    try (NodeStorage node = NodeStorage.withoutRemoval(StorageConfig.DEFAULT)) {
      assertEquals("first", put(node, log, 10, "first"));
      byte[] oldBounds;
      byte[] oldOffset;
      try (ShardStore store = new ShardStore(directory, node)) {
        oldBounds = store.get(bounds);
        oldOffset = store.get(ShardKeys.BOUNDS_OFFSET);
      }
      assertEquals("000000000000000a" + "00", HexFormat.of().formatHex(oldBounds));
      assertEquals("newest", put(node, log, 30, "newest"));
      try (ShardStore store = new ShardStore(directory, node)) {
        ShardBatch batch = new ShardBatch(store);
        batch.put(bounds, oldBounds);
        batch.put(ShardKeys.BOUNDS_OFFSET, oldOffset);
        batch.write();
        store.flush();
      }

      assertEquals("newest", put(node, log, 20, "late"));
      assertEquals("newest", put(node, log, 25, "late after another restart"));
      try (ShardStore store = new ShardStore(directory, node)) {
        assertNull(store.get(bounds));
      }
    }
  }

  /** Opens the shard, applies one put and returns the record's value. */
  private String put(NodeStorage node, LogBuilder log, long version, String value) {
    long sequence = log.entries().size();
    log.write(
        LogBuilder.stamp(1, sequence, sequence, log.nowMillis() + 1_000),
        false,
        "key",
        LogBuilder.put("", value).toBuilder().setVersion(version).build());
    try (Shard shard = Shard.open(directory, TestShard.IDENTITY, node)) {
      shard.apply(log.from(shard.nextOffset()));
      return shard
          .get(LogBuilder.NAMESPACE, LogBuilder.bytes("key"), ByteString.EMPTY)
          .orElseThrow()
          .value()
          .toStringUtf8();
    }
  }
}
