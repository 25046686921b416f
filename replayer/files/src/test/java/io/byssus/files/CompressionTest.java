package io.byssus.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.github.luben.zstd.ZstdOutputStream;
import io.airlift.compress.lz4.Lz4HadoopStreams;
import io.airlift.compress.snappy.SnappyHadoopStreams;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CompressionTest {
  private static final byte[] TEXT =
      IntStream.range(0, 5_000)
          .mapToObj(i -> i + "\n")
          .collect(Collectors.joining())
          .getBytes(UTF_8);

  private static byte[] read(byte[] file, String name) throws IOException {
    try (InputStream in = Compression.open(new ByteArrayInputStream(file), name)) {
      return in.readAllBytes();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"gzip", "zstd", "a.deflate", "a.snappy", "a.lz4"})
  void aWholeFileIsReadAndATruncatedOneFails(String name) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (OutputStream out =
        switch (name) {
          case "gzip" -> new GZIPOutputStream(bytes);
          case "zstd" -> new ZstdOutputStream(bytes);
          case "a.deflate" -> new DeflaterOutputStream(bytes);
          case "a.snappy" -> new SnappyHadoopStreams().createOutputStream(bytes);
          default -> new Lz4HadoopStreams().createOutputStream(bytes);
        }) {
      out.write(TEXT);
    }
    byte[] file = bytes.toByteArray();
    assertArrayEquals(TEXT, read(file, name));
    assertThrows(IOException.class, () -> read(Arrays.copyOf(file, file.length / 2), name));
  }

  /** The sizes put the second member's header before, across and after the end of a buffer. */
  @Test
  void aGzipFileFailsIfTheHeaderOfALaterMemberIsDamagedOrTruncated() throws IOException {
    for (int size = 65_490; size < 65_530; size++) {
      byte[] text = new byte[size];
      new SplittableRandom(size).nextBytes(text);
      var bytes = new ByteArrayOutputStream();
      gzip(text, bytes);
      int second = bytes.size();
      gzip(TEXT, bytes);
      gzip(new byte[0], bytes);
      byte[] file = bytes.toByteArray();

      assertEquals(size + TEXT.length, read(file, "gzip").length);
      assertArrayEquals(text, read(Arrays.copyOf(file, second), "gzip"));
      for (int kept : new int[] {1, 5, 9}) {
        assertThrows(IOException.class, () -> read(Arrays.copyOf(file, second + kept), "gzip"));
      }
      file[second] = 0;
      assertThrows(IOException.class, () -> read(file, "gzip"));
    }
  }

  private static void gzip(byte[] text, ByteArrayOutputStream file) throws IOException {
    try (OutputStream out = new GZIPOutputStream(file)) {
      out.write(text);
    }
  }
}
