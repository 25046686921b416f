package io.byssus.parquet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.airlift.compress.lz4.Lz4Compressor;
import io.byssus.testkit.RandomRuns;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.random.RandomGenerator;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.NanoTime;
import org.apache.parquet.example.data.simple.SimpleGroup;
import org.apache.parquet.format.AesGcmV1;
import org.apache.parquet.format.CompressionCodec;
import org.apache.parquet.format.EncryptionAlgorithm;
import org.apache.parquet.format.FileMetaData;
import org.apache.parquet.format.Util;
import org.apache.parquet.hadoop.ParquetFileWriter;
import org.apache.parquet.hadoop.ParquetWriter;
import org.apache.parquet.hadoop.example.ExampleParquetWriter;
import org.apache.parquet.io.LocalOutputFile;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Layouts and damage that DuckDB, the writer of the import's differential test, cannot produce. */
class ParquetFileTest {
  @TempDir Path folder;

  @Test
  void olderListAndMapLayoutsAreRead() throws IOException {
    Path file =
        write(
            """
            repeated int32 bare;
            optional group primitives (LIST) { repeated int32 element; }
            optional group avro (LIST) { repeated group array { required int32 n; } }
            optional group thrift (LIST) { repeated group thrift_tuple { required int32 n; } }
            optional group hive (LIST) { repeated group bag { optional int32 array_element; } }
            optional group nested (LIST) { repeated group array (LIST) { repeated int32 array; } }
            optional group map (MAP_KEY_VALUE) { repeated group map { required int32 key; } }
            """,
            1,
            (row, i) -> {
              row.append("bare", 1).append("bare", 2);
              row.addGroup("primitives").append("element", 3);
              row.addGroup("avro").addGroup("array").append("n", 4);
              row.addGroup("thrift").addGroup("thrift_tuple").append("n", 5);
              row.addGroup("hive").addGroup("bag");
              row.addGroup("nested").addGroup("array").append("array", 6);
              row.addGroup("map").addGroup("map").append("key", 7);
            });
    assertEquals(
        "[{bare=[1, 2], primitives=[3], avro=[{n=4}], thrift=[{n=5}], hive=[null], nested=[[6]],"
            + " map=Entries[entries={7=null}]}]",
        read(file).toString());
  }

  @Test
  void int96KeepsNanosecondsOutsideTheRangeOf64Bits() throws IOException {
    Path file =
        write("required int96 t;", 1, (row, i) -> row.add("t", new NanoTime(5_373_484, 1_001)));
    assertEquals(List.of(Map.of("t", Instant.parse("9999-12-31T00:00:00.000001001Z"))), read(file));
  }

  @Test
  void halfPrecisionNumbersAreExact() throws IOException {
    int[] bits = {0x3C00, 0xC000, 0x7BFF, 0x0001, 0x8000, 0xFC00, 0x7E00};
    Path file =
        write(
            "required fixed_len_byte_array(2) h (FLOAT16);",
            bits.length,
            (row, i) ->
                row.add(
                    "h",
                    Binary.fromConstantByteArray(
                        new byte[] {(byte) bits[i], (byte) (bits[i] >> 8)})));
    assertEquals(
        List.of(1f, -2f, 65504f, 0x1p-24f, -0f, Float.NEGATIVE_INFINITY, Float.NaN),
        read(file).stream().map(row -> row.get("h")).toList());
  }

  @Test
  void lz4IsReadWithAndWithoutHadoopFrames() throws IOException {
    byte[] text = "a page of values ".repeat(20).getBytes(StandardCharsets.UTF_8);
    ByteBuffer raw = ByteBuffer.allocate(1_000);
    new Lz4Compressor().compress(ByteBuffer.wrap(text), raw);
    raw.flip();
    ByteBuffer framed = ByteBuffer.allocate(1_000);
    for (int frame = 0; frame < 2; frame++) {
      framed.putInt(text.length).putInt(raw.limit()).put(raw.duplicate());
    }
    ByteBuffer out = ByteBuffer.allocate(3 * text.length);
    PageCodecs.decompress(CompressionCodec.LZ4, raw, out.slice(0, text.length));
    PageCodecs.decompress(CompressionCodec.LZ4, framed.flip(), out.position(text.length).slice());
    assertEquals("a page of values ".repeat(60), new String(out.array(), StandardCharsets.UTF_8));
  }

  @Test
  void anUnreadableFileIsRefusedWithTheCause() throws IOException {
    byte[] valid = Files.readAllBytes(sample());
    refused("is empty (0 bytes)", new byte[0]);
    refused("is not a Parquet file", "id\n1\n".getBytes(StandardCharsets.UTF_8));
    refused("has no Parquet footer", Arrays.copyOf(valid, valid.length - 1));
    refused("has no Parquet footer", Arrays.copyOf(valid, 4));
    refused("is an encrypted", "PARE@\0\0\0".getBytes(StandardCharsets.UTF_8));
    var algorithm = EncryptionAlgorithm.AES_GCM_V1(new AesGcmV1());
    refused("is an encrypted", edit(valid, f -> f.setEncryption_algorithm(algorithm)));
    refused(
        "is compressed with BROTLI",
        edit(
            valid,
            f -> f.row_groups.get(0).columns.get(0).meta_data.setCodec(CompressionCodec.BROTLI)));
    refused("has two columns named id", edit(valid, f -> f.schema.get(2).setName("id")));
    refused("is damaged", edit(valid, f -> f.row_groups.get(0).num_rows++));
    refused("is damaged", edit(valid, f -> f.row_groups.get(0).num_rows--));
    valid[new String(valid, StandardCharsets.ISO_8859_1).indexOf("name 7")] ^= 1;
    refused("is damaged: cannot decode the data at row 1 (wrong checksum in a page of", valid);
  }

  @Test
  void textThatBeginsLikeParquetIsNotParquet() throws IOException {
    assertTrue(ParquetFile.isParquet(Arrays.copyOf(Files.readAllBytes(sample()), 8)));
    assertFalse(ParquetFile.isParquet("PARENT\ti".getBytes(StandardCharsets.UTF_8)));
  }

  /** Metadata has no checksum, so a damaged file may also be read. */
  @Test
  @Tag("random")
  void randomDamageCausesNoOtherException() throws IOException {
    byte[] valid = Files.readAllBytes(sample());
    int[] refusals = {0};
    RandomRuns.of("ParquetFileTest", 1, 100)
        .run(
            seed -> {
              RandomGenerator random = seed.random();
              for (int i = 0; i < 100; i++) {
                byte[] damaged = valid.clone();
                damaged[random.nextInt(damaged.length)] ^= (byte) random.nextInt(1, 256);
                try {
                  read(Files.write(folder.resolve("damaged"), damaged));
                } catch (UnreadableParquetException e) {
                  refusals[0]++;
                }
              }
            });
    assertTrue(refusals[0] > 0);
  }

  private Path sample() throws IOException {
    return write(
        "required int64 id; optional binary name (STRING); repeated int32 tags;",
        50,
        (row, i) -> row.append("id", (long) i).append("name", "name " + i).append("tags", i % 3));
  }

  private Path write(String fields, int rows, ObjIntConsumer<Group> content) throws IOException {
    MessageType schema = MessageTypeParser.parseMessageType("message m {" + fields + "}");
    Path file = folder.resolve("written.parquet");
    try (ParquetWriter<Group> writer =
        ExampleParquetWriter.builder(new LocalOutputFile(file))
            .withType(schema)
            .withWriteMode(ParquetFileWriter.Mode.OVERWRITE)
            .build()) {
      for (int i = 0; i < rows; i++) {
        Group row = new SimpleGroup(schema);
        content.accept(row, i);
        writer.write(row);
      }
    }
    return file;
  }

  private static byte[] edit(byte[] file, Consumer<FileMetaData> change) throws IOException {
    int length = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN).getInt(file.length - 8);
    int start = file.length - 8 - length;
    FileMetaData footer = Util.readFileMetaData(new ByteArrayInputStream(file, start, length));
    change.accept(footer);
    var out = new ByteArrayOutputStream();
    out.write(file, 0, start);
    Util.writeFileMetaData(footer, out);
    out.writeBytes(
        ByteBuffer.allocate(4).order(ByteOrder.LITTLE_ENDIAN).putInt(out.size() - start).array());
    out.write(file, 0, 4);
    return out.toByteArray();
  }

  private void refused(String message, byte[] content) throws IOException {
    Path file = Files.write(folder.resolve("refused"), content);
    String actual = assertThrows(UnreadableParquetException.class, () -> read(file)).getMessage();
    assertTrue(actual.startsWith(message), actual);
  }

  private static List<Map<String, Object>> read(Path path) throws IOException {
    List<Map<String, Object>> rows = new ArrayList<>();
    try (ParquetFile file = ParquetFile.open(Files.newByteChannel(path))) {
      for (Optional<Map<String, Object>> row = file.next(); row.isPresent(); row = file.next()) {
        rows.add(row.get());
      }
    }
    return rows;
  }
}
