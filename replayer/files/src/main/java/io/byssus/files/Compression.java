package io.byssus.files;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import io.airlift.compress.lz4.Lz4HadoopStreams;
import io.airlift.compress.snappy.SnappyHadoopStreams;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;

/** Decompresses text files. */
public final class Compression {
  private static final int BUFFER_BYTES = 1 << 16;
  private static final int SIGNATURE_BYTES = 4;

  private Compression() {}

  /**
   * Returns the content of a stream, with support for {@link InputStream#mark}. It detects gzip and
   * zstd from the first bytes. Hadoop's other codecs have no signature, so they are detected from
   * the end of the name: .deflate, .snappy and .lz4.
   */
  public static InputStream open(InputStream raw, String name) throws IOException {
    InputStream in = new BufferedInputStream(raw, BUFFER_BYTES);
    in.mark(SIGNATURE_BYTES);
    String start = HexFormat.of().formatHex(in.readNBytes(SIGNATURE_BYTES));
    in.reset();
    InputStream content;
    if (start.startsWith("1f8b")) {
      content = new WholeGzip(new Members(in));
    } else if (start.startsWith("28b52ffd")) {
      content = new ZstdInputStreamNoFinalizer(in);
    } else if (start.isEmpty()) {
      return in;
    } else if (name.endsWith(".deflate")) {
      content = new InflaterInputStream(in);
    } else if (name.endsWith(".snappy") && start.startsWith("00")) {
      content = new Checked(new SnappyHadoopStreams().createInputStream(in));
    } else if (name.endsWith(".lz4") && start.startsWith("00")) {
      content = new Checked(new Lz4HadoopStreams().createInputStream(in));
    } else if (name.endsWith(".snappy") || name.endsWith(".lz4")) {
      throw new IOException("it does not have Hadoop's framing; compress it with gzip or zstd");
    } else {
      return in;
    }
    return new BufferedInputStream(content, BUFFER_BYTES);
  }

  /**
   * A gzip file may have several members, and its reader looks for the next only if bytes are
   * available: a pipe that is empty for a moment would end the input.
   */
  private static final class Members extends FilterInputStream {
    private long bytesRead;

    Members(InputStream in) {
      super(in);
    }

    @Override
    public int read() throws IOException {
      int next = in.read();
      bytesRead += next < 0 ? 0 : 1;
      return next;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      int count = in.read(bytes, offset, length);
      bytesRead += Math.max(0, count);
      return count;
    }

    @Override
    public int available() throws IOException {
      in.mark(1);
      boolean more = in.read() >= 0;
      in.reset();
      return more ? 1 : 0;
    }
  }

  /** The JDK's reader ends without an error at a later member whose header it cannot read. */
  private static final class WholeGzip extends GZIPInputStream {
    private static final int TRAILER_BYTES = 8;

    private final Members members;
    private long filledUntil;

    WholeGzip(Members members) throws IOException {
      super(members, BUFFER_BYTES);
      this.members = members;
    }

    @Override
    protected void fill() throws IOException {
      super.fill();
      filledUntil = members.bytesRead;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      int count = super.read(bytes, offset, length);
      if (count < 0 && inf.getRemaining() + members.bytesRead - filledUntil > TRAILER_BYTES) {
        throw new IOException(
            "the compressed data is damaged: the bytes after a gzip member are not another member");
      }
      return count;
    }
  }

  /** Aircompressor reports invalid data with unchecked exceptions. */
  private static final class Checked extends FilterInputStream {
    Checked(InputStream in) {
      super(in);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      try {
        return in.read(bytes, offset, length);
      } catch (RuntimeException e) {
        throw new IOException("the compressed data is damaged: " + e.getMessage(), e);
      }
    }
  }
}
