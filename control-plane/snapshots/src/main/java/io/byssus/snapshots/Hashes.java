package io.byssus.snapshots;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;

/** SHA-256 hashes of objects and files. */
final class Hashes {
  static final int BYTES = 32;

  private static final int CHUNK_BYTES = 256 << 10;

  private Hashes() {}

  static ByteString of(byte[] content) {
    return ByteString.copyFrom(Hashing.sha256().hashBytes(content).asBytes());
  }

  /** Copies a stream, and returns the hash of its content. */
  static ByteString copy(InputStream in, OutputStream out, Progress progress) throws IOException {
    Hasher hasher = Hashing.sha256().newHasher();
    byte[] chunk = new byte[CHUNK_BYTES];
    for (int read = in.readNBytes(chunk, 0, chunk.length);
        read > 0;
        read = in.readNBytes(chunk, 0, chunk.length)) {
      // Reading a local file does not react to an interrupt.
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException("the transfer was interrupted");
      }
      hasher.putBytes(chunk, 0, read);
      out.write(chunk, 0, read);
      progress.advance(read);
    }
    return ByteString.copyFrom(hasher.hash().asBytes());
  }
}
