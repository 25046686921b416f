package io.byssus.model.parts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import io.byssus.model.Limits;
import io.byssus.proto.admin.v1.LoadBlock;
import io.byssus.proto.admin.v1.LoadRecord;
import io.byssus.proto.log.v1.Lifetime;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.zip.Deflater;
import org.junit.jupiter.api.Test;

class PartCodecTest {
  private static final PartRules RULES = new PartRules(7, 1, false);

  private record Part(byte[] bytes, ByteString hash) {}

  @Test
  void recordsOfEverySizeAndRepeatedKeysAreReadAsWritten() throws IOException {
    Random random = new Random(1);
    List<LoadRecord> records = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      byte[] value = new byte[i % 1_000 == 500 ? Limits.MAX_VALUE_BYTES : random.nextInt(300)];
      random.nextBytes(value);
      records.add(record("%05d".formatted(i / 2)).setValue(ByteString.copyFrom(value)).build());
    }
    assertEquals(records, read(write(records), RULES));
  }

  @Test
  void everyChangedByteAndEveryTruncationIsDetected() throws IOException {
    Part part = write(List.of(record("a").build(), record("b").build()));
    for (int i = 0; i < part.bytes.length; i++) {
      byte[] changed = part.bytes.clone();
      changed[i] ^= 0x10;
      for (byte[] damaged : List.of(changed, Arrays.copyOf(part.bytes, i))) {
        assertThrows(InvalidPartException.class, () -> read(new Part(damaged, part.hash), RULES));
      }
    }
  }

  @Test
  void recordsThatBreakARuleAreNamed() {
    assertRefused("record 2 is invalid: its key sorts before", RULES, record("é"), record("z"));
    assertRefused("partition_key is empty", RULES, record(""));
    assertRefused("key is 4097 bytes", RULES, record("k".repeat(4_097)));
    assertRefused("must not be set", RULES, record("a").setVersion(1));
    assertRefused("must be at least 1", new PartRules(7, 1, true), record("a"));
    assertRefused("lifetime", RULES, record("a").setLifetime(Lifetime.newBuilder().setTtlMs(0)));
    assertRefused("belongs to shard", new PartRules(7, 65_536, false), record("a"));
  }

  @Test
  void aBlockWithMoreOrFewerRecordsThanItsHeaderGivesIsRefused() throws IOException {
    assertEquals(3, read(oneBlock(3, 3), RULES).size());
    for (int claimed : new int[] {2, 4}) {
      var e = assertThrows(InvalidPartException.class, () -> read(oneBlock(3, claimed), RULES));
      assertEquals("a block does not match its header", e.getMessage());
    }
  }

  @Test
  void aReaderNeedsLittleMoreHeapThanItsBlockHoweverSmallTheRecordsAre() throws IOException {
    int records = BlockHeader.MAX_RAW_BYTES / PartWriter.sizeOf(record("a").build());
    Part part = oneBlock(records, records);
    assertEquals(1, read(oneBlock(1, 1), RULES).size());
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    try (var reader = new PartReader(new ByteArrayInputStream(part.bytes), RULES, 0, part.hash)) {
      long before = threads.getCurrentThreadAllocatedBytes();
      assertTrue(reader.next().isPresent());
      long bytes = threads.getCurrentThreadAllocatedBytes() - before;
      assertTrue(bytes < 2L * BlockHeader.MAX_RAW_BYTES, bytes + " bytes");
    }
  }

  /** A part as another loader may write it, with one block of any size. */
  private static Part oneBlock(int records, int claimed) {
    List<LoadRecord> all = Collections.nCopies(records, record("a").build());
    byte[] raw = LoadBlock.newBuilder().addAllRecords(all).build().toByteArray();
    byte[] stored = new byte[raw.length + 64];
    Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
    deflater.setInput(raw);
    deflater.finish();
    int size = deflater.deflate(stored);
    deflater.end();
    var out = new ByteArrayOutputStream();
    out.writeBytes(new BlockHeader(claimed, raw.length, size).encoded());
    out.write(stored, 0, size);
    byte[] bytes = out.toByteArray();
    return new Part(bytes, ByteString.copyFrom(PartRules.digest().digest(bytes)));
  }

  private static void assertRefused(String why, PartRules rules, LoadRecord.Builder... records) {
    List<LoadRecord> built = Arrays.stream(records).map(LoadRecord.Builder::build).toList();
    var e = assertThrows(InvalidPartException.class, () -> read(write(built), rules));
    assertTrue(e.getMessage().contains(why), e.getMessage());
  }

  private static LoadRecord.Builder record(String key) {
    return LoadRecord.newBuilder().setPartitionKey(ByteString.copyFromUtf8(key));
  }

  private static Part write(List<LoadRecord> records) throws IOException {
    var out = new ByteArrayOutputStream();
    try (PartWriter writer = new PartWriter(out)) {
      for (LoadRecord record : records) {
        writer.add(record);
      }
      ByteString hash = writer.finish();
      return new Part(out.toByteArray(), hash);
    }
  }

  private static List<LoadRecord> read(Part part, PartRules rules) throws IOException {
    List<LoadRecord> records = new ArrayList<>();
    try (var reader = new PartReader(new ByteArrayInputStream(part.bytes), rules, 0, part.hash)) {
      for (var next = reader.next(); next.isPresent(); next = reader.next()) {
        records.add(next.get());
      }
    }
    return records;
  }
}
