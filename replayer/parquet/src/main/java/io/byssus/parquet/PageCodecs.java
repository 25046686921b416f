package io.byssus.parquet;

import com.github.luben.zstd.RecyclingBufferPool;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import io.airlift.compress.MalformedInputException;
import io.airlift.compress.lz4.Lz4Decompressor;
import io.airlift.compress.snappy.SnappyDecompressor;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import org.apache.parquet.bytes.ByteBufferInputStream;
import org.apache.parquet.format.CompressionCodec;

/** Decompresses pages, in heap buffers or mapped buffers. */
final class PageCodecs {
  static final Set<CompressionCodec> SUPPORTED =
      Set.of(
          CompressionCodec.UNCOMPRESSED,
          CompressionCodec.SNAPPY,
          CompressionCodec.GZIP,
          CompressionCodec.ZSTD,
          CompressionCodec.LZ4,
          CompressionCodec.LZ4_RAW);

  private static final int GZIP_BUFFER_BYTES = 8_192;

  private PageCodecs() {}

  /**
   * Fills the remaining space of {@code out}.
   *
   * @throws IOException if the data is invalid or has another size
   */
  static void decompress(CompressionCodec codec, ByteBuffer in, ByteBuffer out) throws IOException {
    // A page that contains only nulls may have no data, which is invalid input for most codecs.
    if (!out.hasRemaining()) {
      return;
    }
    switch (codec) {
      case UNCOMPRESSED -> out.put(in);
      case SNAPPY -> new SnappyDecompressor().decompress(in, out);
      case GZIP -> fill(out, new GZIPInputStream(stream(in), GZIP_BUFFER_BYTES));
      case ZSTD ->
          fill(out, new ZstdInputStreamNoFinalizer(stream(in), RecyclingBufferPool.INSTANCE));
      case LZ4, LZ4_RAW -> {
        // Writers disagree about LZ4: Hadoop frames the blocks, and older Arrow versions do not.
        if (codec == CompressionCodec.LZ4 && hadoopLz4(in.slice(), out.slice())) {
          out.position(out.limit());
        } else {
          new Lz4Decompressor().decompress(in, out);
        }
      }
      default -> throw new IOException("unsupported codec " + codec);
    }
    if (out.hasRemaining()) {
      throw new IOException("a page is shorter than its header declares");
    }
  }

  private static InputStream stream(ByteBuffer in) {
    return ByteBufferInputStream.wrap(in);
  }

  private static void fill(ByteBuffer out, InputStream in) throws IOException {
    try (ReadableByteChannel channel = Channels.newChannel(in)) {
      int count = 0;
      while (out.hasRemaining() && count >= 0) {
        count = channel.read(out);
      }
      // Reading to the end also verifies the stream's checksum.
      if (in.read() >= 0) {
        throw new IOException("a page is longer than its header declares");
      }
    }
  }

  /**
   * Each frame has its uncompressed length, followed by blocks that each have their compressed
   * length. Returns false if the input has another layout.
   */
  private static boolean hadoopLz4(ByteBuffer in, ByteBuffer out) {
    while (in.remaining() >= Integer.BYTES) {
      int frame = in.getInt();
      if (frame < 0 || frame > out.remaining()) {
        return false;
      }
      int end = out.position() + frame;
      while (out.position() < end) {
        int block = in.remaining() < Integer.BYTES ? -1 : in.getInt();
        if (block <= 0 || block > in.remaining()) {
          return false;
        }
        try {
          new Lz4Decompressor().decompress(in.slice(in.position(), block), out);
        } catch (MalformedInputException e) {
          return false;
        }
        in.position(in.position() + block);
      }
    }
    return !in.hasRemaining() && !out.hasRemaining();
  }
}
