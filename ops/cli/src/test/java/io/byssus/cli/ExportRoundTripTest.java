package io.byssus.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.byssus.proto.kv.v1.Key;
import io.byssus.proto.kv.v1.Record;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;

/** Whatever is in a store, an import of its export puts it there again. */
@Tag("slow")
class ExportRoundTripTest {
  private static final CommandRun COMMAND = new CommandRun();
  private static FakeStore store;

  @BeforeContainer
  static void start() throws IOException {
    store = new FakeStore();
    COMMAND.expect(
        0, store.address(), "admin", "namespaces", "create", "t", "--conflict-rule", "version");
  }

  @AfterContainer
  static void stop() {
    store.close();
  }

  /** Bytes, text, and what spreadsheets and CSV take for something else. */
  private static Arbitrary<ByteString> content(int least) {
    Arbitrary<String> text =
        Arbitraries.oneOf(
            Arbitraries.strings().ofMinLength(least).ofMaxLength(20),
            Arbitraries.strings()
                .withChars("\",;=+-@0123456789\r\n\t &\u0000\uFEFF'\\{}")
                .ofMinLength(least)
                .ofMaxLength(12),
            Arbitraries.of(
                "=1+1",
                "+1",
                "-1",
                "@x",
                "0012",
                "12345678901234567890",
                "2024-01-02",
                "true",
                "Köln",
                "=\"0012\"",
                "=\"a\"&\"b\"",
                "partition_key",
                "\uFEFF",
                "sep=;",
                " "));
    return Arbitraries.oneOf(
        text.map(ByteString::copyFromUtf8).filter(bytes -> bytes.size() >= least),
        Arbitraries.bytes()
            .array(byte[].class)
            .ofMinSize(least)
            .ofMaxSize(9)
            .map(ByteString::copyFrom));
  }

  @Provide
  Arbitrary<Map<Key, Record>> records() {
    Arbitrary<Key> keys =
        Combinators.combine(content(1), content(0))
            .as((p, s) -> Key.newBuilder().setPartitionKey(p).setSortKey(s).build());
    Arbitrary<Record> records =
        Combinators.combine(
                content(0),
                Arbitraries.longs().filter(version -> version != 0),
                Arbitraries.longs().between(0, 4_000_000_000_000L))
            .as(
                (value, version, expires) ->
                    Record.newBuilder()
                        .setValue(value)
                        .setVersion(version)
                        .setExpiresMs(expires)
                        .build());
    return Arbitraries.maps(keys, records).ofMinSize(1).ofMaxSize(200);
  }

  @Property(tries = 10, edgeCases = EdgeCasesMode.NONE)
  void everyFormatIsReadBackToTheSameRecords(@ForAll("records") Map<Key, Record> records) {
    for (String format : List.of("jsonl", "csv", "spreadsheet")) {
      store.records.clear();
      store.records.putAll(records);
      Map<Key, Record> before = new TreeMap<>(store.records);
      COMMAND.expect(0, store.address(), "export", "--namespace", "t", "--format", format);
      COMMAND.input(COMMAND.bytes());
      store.records.clear();
      COMMAND.expect(0, store.address(), "import", "--namespace", "t");
      assertEquals(before, store.records, format);
    }
  }
}
