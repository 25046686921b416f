package io.byssus.snapshots;

import static io.byssus.snapshots.Fixtures.CLUSTER;
import static io.byssus.snapshots.Fixtures.assertContains;
import static io.byssus.snapshots.Fixtures.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.byssus.proto.internal.v1.LoadManifest;
import io.byssus.proto.internal.v1.LoadPart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoadStoreTest {
  @TempDir Path directory;
  private ObjectStore store;
  private LoadStore load;
  private LoadPart part;
  private Path file;

  @BeforeEach
  void storePart() throws IOException {
    store = Fixtures.directoryStore(directory.resolve("store"));
    load = new LoadStore(store, CLUSTER, 7);
    file = Files.writeString(directory.resolve("part"), "rows");
    part = LoadPart.newBuilder().setShard(3).setSha256(Hashes.of(bytes("rows"))).setSize(4).build();
    load.putPart(3, part.getSha256(), file);
    Files.delete(file);
  }

  @Test
  void partsAndManifestsAreReadByTheirHashes() throws IOException {
    LoadManifest manifest = LoadManifest.newBuilder().addParts(part).build();
    assertEquals(manifest, load.manifest(load.putManifest(manifest)));
    load.download(part, file, Progress.NONE);
    assertEquals("rows", Files.readString(file));
    assertEquals(4, load.list().get(LoadStore.partName(3, part.getSha256())));
  }

  @Test
  void aChangedOrMissingObjectIsNamed() throws IOException {
    store.put(CLUSTER + "/loads/7/" + LoadStore.partName(3, part.getSha256()), bytes("rows!"));
    assertContains(
        load.url(part) + " is damaged",
        assertThrows(DamagedObjectException.class, () -> load.download(part, file, Progress.NONE))
            .getMessage());
    assertContains(
        "/loads/7/manifest/78 is missing",
        assertThrows(
                DamagedObjectException.class, () -> load.manifest(ByteString.copyFromUtf8("x")))
            .getMessage());
  }

  @Test
  void onlyTheOwnerDeletesALoadAndOtherLoadsStay() throws IOException {
    new LoadStore(store, CLUSTER, 70).putManifest(LoadManifest.getDefaultInstance());
    StoreGuard displaced =
        () -> {
          throw new IOException("another cluster has claimed the folder");
        };
    assertThrows(IOException.class, () -> load.deleteAll(displaced));
    assertEquals(Set.of(7, 70), LoadStore.ids(store, CLUSTER));
    load.deleteAll(() -> {});
    assertEquals(Set.of(70), LoadStore.ids(store, CLUSTER));
  }
}
