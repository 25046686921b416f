package io.byssus.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.ports.FreePorts;
import io.byssus.proto.internal.v1.BackupFile;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.StoredBackup;
import io.byssus.runtime.DataDirectory;
import io.byssus.snapshots.BackupStore;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalRestoreTest {
  @TempDir Path data;
  @TempDir Path root;
  private ObjectStore store;
  private BackupStore backups;
  private DataDirectory directory;

  @BeforeEach
  void open() throws IOException {
    store = StoreConfig.of(root.toUri().toString()).open();
    backups = new BackupStore(store, "00000000-0000-0000-0000-000000000001");
    directory = DataDirectory.open(data);
    write(1);
    write(2);
  }

  @AfterEach
  void close() throws IOException {
    directory.close();
    store.close();
  }

  @Test
  void anInterruptedRestoreContinuesWithTheSameBackupAndRequest() throws IOException {
    LocalRestore first = LocalRestore.settle(directory, from(store.url())).orElseThrow();
    assertEquals(backups.url(2), first.url());
    assertEquals(2, first.shards());
    assertEquals(
        "backup "
            + backups.url(2)
            + " is restored. Writes and administrative changes since that backup are not restored.",
        first.report());
    write(3);

    assertEquals(Optional.of(first), LocalRestore.settle(directory, from(store.url() + "/")));
    assertEquals(
        Optional.of(first),
        LocalRestore.settle(
            directory, new LocalClusterConfig(data, OptionalInt.empty(), OptionalInt.empty(), 0)));
    assertRefused(from(backups.url(1)), "holds an unfinished restore of " + backups.url(2));
  }

  @Test
  @Tag("integration")
  void aRefusedRestoreLeavesNothingToContinue() throws IOException {
    assertRefused(from(store.url()).withShards(7), "omit --shards");
    try (FreePorts ports = new FreePorts()) {
      LocalShape.settle(
          directory,
          new LocalClusterConfig(data, OptionalInt.empty(), OptionalInt.empty(), 0),
          ports);
    }
    assertRefused(from(store.url()), "already holds one");
    assertEquals(
        Optional.empty(),
        LocalRestore.settle(
            directory, new LocalClusterConfig(data, OptionalInt.empty(), OptionalInt.empty(), 0)));
  }

  private void assertRefused(LocalClusterConfig asked, String reason) {
    String message =
        assertThrows(ClusterFailure.class, () -> LocalRestore.settle(directory, asked))
            .getMessage();
    assertTrue(message.contains(reason), message);
  }

  private LocalClusterConfig from(String url) {
    return new LocalClusterConfig(data, OptionalInt.empty(), OptionalInt.empty(), 0)
        .withBackups(
            new LocalBackupConfig(
                Optional.empty(), false, Optional.empty(), Optional.empty(), Optional.of(url)));
  }

  private void write(long number) throws IOException {
    StoredBackup.Builder backup =
        StoredBackup.newBuilder()
            .setNumber(number)
            .addSnapshots(ShardSnapshot.newBuilder())
            .addSnapshots(ShardSnapshot.newBuilder().setShard(1));
    backups.write(BackupFile.newBuilder().setBackup(backup).build());
  }
}
