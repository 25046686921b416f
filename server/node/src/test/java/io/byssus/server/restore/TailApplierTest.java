package io.byssus.server.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.proto.internal.v1.TailRecord;
import io.byssus.proto.log.v1.IncarnationStart;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.snapshots.Progress;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.Shard;
import io.byssus.storage.ShardCopy;
import io.byssus.storage.ShardIdentity;
import io.byssus.storage.StorageConfig;
import io.byssus.wal.ReplayHaltedException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TailApplierTest {
  private static final ShardIdentity OLD = new ShardIdentity("old", "kafka", "topic", 0);

  @TempDir Path directory;
  private final NodeStorage storage = new NodeStorage(StorageConfig.DEFAULT);

  @BeforeEach
  void createSnapshot() {
    Shard.open(directory, OLD, storage).close();
  }

  @AfterEach
  void close() {
    storage.close();
  }

  @Test
  void theFilesAreAppliedAsTheOldClustersLogAndDeleted() throws IOException {
    write("tail-0", 0, 1);
    write("tail-1", 2);

    TailApplier.apply(directory, storage, Progress.NONE);

    assertEquals(new ShardCopy(OLD, 1, 3, 4, 102), ShardCopy.read(directory, storage));
    assertEquals(0, TailApplier.bytes(directory));
  }

  @Test
  void aRecordThatHaltsTheShardFailsTheInstallation() throws IOException {
    write("tail-0", 0, 2);

    String message =
        assertThrows(
                ReplayHaltedException.class,
                () -> TailApplier.apply(directory, storage, Progress.NONE))
            .getMessage();

    assertTrue(message.contains("restore the backup's own URL"), message);
  }

  /** A repeated start of the log is applied only under the old cluster's id. */
  private void write(String name, long... offsets) throws IOException {
    LogRecord start =
        LogRecord.newBuilder()
            .setFormatVersion(1)
            .setWriterTimeMs(1_000)
            .setIncarnationStart(
                IncarnationStart.newBuilder().setClusterId("old").setIncarnation(1))
            .build();
    try (OutputStream out = Files.newOutputStream(directory.resolve(name))) {
      for (long offset : offsets) {
        TailRecord.newBuilder()
            .setOffset(offset)
            .setLeaderEpoch(4)
            .setAppendTimeMs(100 + offset)
            .setValue(start.toByteString())
            .build()
            .writeDelimitedTo(out);
      }
    }
  }
}
