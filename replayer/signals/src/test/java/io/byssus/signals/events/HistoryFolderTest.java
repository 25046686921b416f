package io.byssus.signals.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.SimpleGroupFactory;
import org.apache.parquet.hadoop.ParquetWriter;
import org.apache.parquet.hadoop.example.ExampleParquetWriter;
import org.apache.parquet.hadoop.metadata.CompressionCodecName;
import org.apache.parquet.io.LocalOutputFile;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HistoryFolderTest {
  private static final MessageType SCHEMA =
      MessageTypeParser.parseMessageType(
          """
          message event {
            required binary user (UTF8);
            required int64 time (TIMESTAMP(MICROS,true));
            optional int96 old;
            optional int32 price (DECIMAL(9,2));
            optional group tags (LIST) { repeated group list { optional binary element (UTF8); } }
            optional group counts (MAP) {
              repeated group key_value { required binary key (UTF8); optional int64 value; }
            }
          }
          """);

  @TempDir private Path folder;

  private List<String> read(String file) throws IOException {
    List<String> events = new ArrayList<>();
    try (HistoryFile open = new HistoryFolder(Optional.of(folder)).open(file)) {
      for (byte[] event = open.next(); event != null; event = open.next()) {
        events.add(new String(event, StandardCharsets.UTF_8));
      }
    }
    return events;
  }

  @Test
  void starsStandForAnyLettersWithinAFolder() throws Exception {
    for (String file : List.of("a-2.jsonl", "a-1.jsonl", "old/a-3.jsonl", "{b}.jsonl")) {
      Files.createDirectories(folder.resolve(file).getParent());
      Files.createFile(folder.resolve(file));
    }
    HistoryFolder history = new HistoryFolder(Optional.of(folder));
    assertEquals(List.of("a-1.jsonl", "a-2.jsonl"), history.find(List.of("a-*", "a-1.jsonl")));
    assertEquals(List.of("old/a-3.jsonl", "{b}.jsonl"), history.find(List.of("{b}*", "old/*")));
    assertThrows(IllegalArgumentException.class, () -> history.find(List.of("a-*", "c-*")));
    assertThrows(
        IllegalArgumentException.class,
        () -> new HistoryFolder(Optional.empty()).find(List.of("a-*")));
  }

  @Test
  void linesAreEvents() throws Exception {
    try (OutputStream out =
        new GZIPOutputStream(Files.newOutputStream(folder.resolve("a.jsonl.gz")))) {
      out.write("{\"a\":1}\r\n\n{\"a\":\"ü\"}".getBytes(StandardCharsets.UTF_8));
    }
    assertEquals(List.of("{\"a\":1}", "{\"a\":\"ü\"}"), read("a.jsonl.gz"));
    Files.write(folder.resolve("b"), new byte[3 << 20]);
    assertEquals(HistoryFile.MOST_EVENT_BYTES, read("b").get(0).length());
  }

  @Test
  void rowsOfParquetAreEvents() throws Exception {
    var rows = new SimpleGroupFactory(SCHEMA);
    Group full = rows.newGroup().append("user", "ada").append("time", 1_700_000_000_500_000L);
    byte[] midnight = {0, 0, 0, 0, 0, 0, 0, 0, (byte) 0x8c, 0x3d, 0x25, 0};
    full.append("old", Binary.fromConstantByteArray(midnight)).append("price", 1_250);
    Group tags = full.addGroup("tags");
    tags.addGroup("list").append("element", "new");
    tags.addGroup("list");
    full.addGroup("counts").addGroup("key_value").append("key", "x").append("value", 7L);
    try (ParquetWriter<Group> writer =
        ExampleParquetWriter.builder(new LocalOutputFile(folder.resolve("a.parquet")))
            .withType(SCHEMA)
            .withCompressionCodec(CompressionCodecName.ZSTD)
            .build()) {
      writer.write(full);
      writer.write(rows.newGroup().append("user", "bob").append("time", 0L));
    }
    assertEquals(
        List.of(
            "{\"user\":\"ada\",\"time\":\"2023-11-14T22:13:20.500Z\",\"old\":\"1970-01-01T00:00:00Z\","
                + "\"price\":12.5,\"tags\":[\"new\",null],\"counts\":{\"x\":7}}",
            "{\"user\":\"bob\",\"time\":\"1970-01-01T00:00:00Z\"}"),
        read("a.parquet"));
  }
}
