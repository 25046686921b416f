package io.byssus.spark.namespaces;

import io.byssus.client.Key;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.spark.SparkEnv;
import org.apache.spark.serializer.SerializerManager;
import org.apache.spark.storage.BlockId;

/**
 * Holds a task's records in a file of Spark's local directories, compressed and encrypted as
 * Spark's own spill files are.
 */
final class RecordSpool implements Closeable {
  private final SerializerManager streams = SparkEnv.get().serializerManager();
  private final BlockId block;
  private final Path file;
  private final DataOutputStream out;
  private long count;

  /** Receives the records of a spool. */
  interface Receiver {
    void accept(Key key, byte[] value, long version) throws IOException;
  }

  RecordSpool() throws IOException {
    var created = SparkEnv.get().blockManager().diskBlockManager().createTempLocalBlock();
    block = created._1();
    file = created._2().toPath();
    out =
        new DataOutputStream(
            new BufferedOutputStream(streams.wrapStream(block, Files.newOutputStream(file))));
  }

  void add(Key key, byte[] value, long version) throws IOException {
    write(key.partitionKey());
    write(key.sortKey());
    write(value);
    out.writeLong(version);
    count++;
  }

  boolean isEmpty() {
    return count == 0;
  }

  /** Passes on the records in the order in which they were added. None can be added afterwards. */
  void drainTo(Receiver receiver) throws IOException {
    out.close();
    try (DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(streams.wrapStream(block, Files.newInputStream(file))))) {
      for (long i = 0; i < count; i++) {
        receiver.accept(Key.of(read(in), read(in)), read(in), in.readLong());
      }
    }
  }

  private void write(byte[] bytes) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  private static byte[] read(DataInputStream in) throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return bytes;
  }

  @Override
  public void close() throws IOException {
    try {
      out.close();
    } finally {
      Files.deleteIfExists(file);
    }
  }
}
