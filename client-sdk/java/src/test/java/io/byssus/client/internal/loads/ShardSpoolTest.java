package io.byssus.client.internal.loads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.model.Limits;
import io.byssus.model.parts.PartReader;
import io.byssus.model.parts.PartRules;
import io.byssus.proto.admin.v1.LoadRecord;
import io.byssus.testkit.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ShardSpoolTest {
  private static final byte[] ALPHABET = {0, 1, 0x12, (byte) 0xFF};

  @TempDir private Path directory;

  @Test
  void eachPartHoldsItsRecordsInStableKeyOrder() throws IOException {
    RandomGenerator random = Seed.of("ShardSpoolTest").random();
    PartRules rules = new PartRules(5, 3, true);
    List<List<LoadRecord>> spooled =
        List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    int parts = 0;
    try (ShardSpool spool = new ShardSpool(directory, 3, 2 * Limits.MAX_VALUE_BYTES)) {
      for (int i = 1; i <= 30_000; i++) {
        int valueBytes = i % 2_000 == 0 ? Limits.MAX_VALUE_BYTES : random.nextInt(3) * 20;
        LoadRecord record =
            LoadRecord.newBuilder()
                .setPartitionKey(key(random, 1))
                .setSortKey(key(random, 0))
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .setVersion(i)
                .build();
        int shard = rules.shard(record);
        if (!spool.fits(shard, record)) {
          assertPart(spool, rules, shard, spooled.get(shard));
          parts++;
        }
        spool.add(shard, record);
        spooled.get(shard).add(record);
      }
      for (int shard = 0; shard < 3; shard++) {
        assertPart(spool, rules, shard, spooled.get(shard));
      }
      try (Stream<Path> files = Files.list(directory)) {
        assertEquals(List.of(), files.toList(), "a killed loader would leave these files");
      }
    }
    assertTrue(parts >= 9, "only " + parts + " parts were full");
  }

  @Test
  void aPartOfTinyRecordsEndsAtTheSortersLimit() throws IOException {
    LoadRecord record =
        LoadRecord.newBuilder().setPartitionKey(ByteString.copyFromUtf8("k")).build();
    try (ShardSpool spool = new ShardSpool(directory, 1, 8 << 20)) {
      for (int i = 0; i < PartSorter.MAX_RECORDS; i++) {
        spool.add(0, record);
      }
      assertFalse(spool.fits(0, record));
      assertEquals(5 * PartSorter.MAX_RECORDS, spool.encode(0).rawBytes());
    }
  }

  /** Keys that are often equal, prefixes of each other, or alike for very long. */
  private static ByteString key(RandomGenerator random, int minBytes) {
    int same = random.nextInt(100) == 0 ? 2_000 : random.nextInt(3) * 4;
    byte[] key = new byte[same + random.nextInt(minBytes, 4)];
    for (int i = same; i < key.length; i++) {
      key[i] = ALPHABET[random.nextInt(ALPHABET.length)];
    }
    return ByteString.copyFrom(key);
  }

  private static void assertPart(
      ShardSpool spool, PartRules rules, int shard, List<LoadRecord> added) throws IOException {
    ShardSpool.Part part = spool.encode(shard);
    ByteString bytes = ByteString.EMPTY;
    while (bytes.size() < part.storedBytes()) {
      bytes = bytes.concat(spool.block(bytes.size()));
    }
    added.sort(PartRules::compare);
    try (PartReader reader = new PartReader(bytes.newInput(), rules, shard, part.sha256())) {
      for (LoadRecord expected : added) {
        assertEquals(expected, reader.next().orElseThrow());
      }
      assertTrue(reader.next().isEmpty() && spool.isEmpty(shard));
    }
    added.clear();
  }
}
