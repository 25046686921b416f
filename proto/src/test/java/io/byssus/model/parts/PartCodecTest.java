package io.byssus.model.parts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.model.Limits;
import io.byssus.proto.admin.v1.LoadRecord;
import io.byssus.proto.log.v1.Lifetime;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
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
