package io.byssus.controlplane.backups;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.snapshots.BackupStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterRestoreTest {
  @TempDir Path directory;

  @Test
  void aSecondRestoreSeesTheIncarnationOfTheFirstInItsOwnStore() throws IOException {
    var original = new TestLeader(Files.createDirectory(directory.resolve("original")));
    original.round("a");
    var own = new TestLeader(Files.createDirectory(directory.resolve("restored"))).store;
    assertEquals(1, ClusterRestore.lastIncarnation(original.files(), original.store, own));

    var firstRestore = original.files().read(1).toBuilder();
    firstRestore.getStateBuilder().getMapBuilder().getClusterBuilder().setIncarnation(2);
    new BackupStore(own, "00000000-0000-0000-0000-00000000000b").write(firstRestore.build());

    assertEquals(2, ClusterRestore.lastIncarnation(original.files(), original.store, own));
  }
}
