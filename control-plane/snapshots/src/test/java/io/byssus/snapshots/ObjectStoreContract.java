package io.byssus.snapshots;

import static io.byssus.snapshots.Fixtures.CLUSTER;
import static io.byssus.snapshots.Fixtures.OTHER_CLUSTER;
import static io.byssus.snapshots.Fixtures.assertContains;
import static io.byssus.snapshots.Fixtures.assertUnavailable;
import static io.byssus.snapshots.Fixtures.bytes;
import static io.byssus.snapshots.Fixtures.directoryStore;
import static io.byssus.snapshots.Fixtures.read;
import static io.byssus.snapshots.Fixtures.upload;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.proto.internal.v1.ShardSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The behaviour that every {@link ObjectStore} must have. */
@Timeout(120)
abstract class ObjectStoreContract {
  @TempDir Path scratch;
  ObjectStore store;

  /** Opens a store that exists and is empty. */
  abstract ObjectStore openEmpty() throws IOException;

  /** Opens a store whose directory or bucket does not exist. */
  abstract ObjectStore openMissing();

  @BeforeEach
  void open() throws IOException {
    store = openEmpty();
  }

  @AfterEach
  void close() {
    store.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 256 << 10, (3 << 20) + 17})
  void anObjectIsReadAsItWasWritten(int size) throws IOException {
    byte[] content = new byte[size];
    new Random(size).nextBytes(content);

    store.put("a/bytes", content);
    store.put("a/file", Files.write(scratch.resolve("source"), content));

    assertArrayEquals(content, read(store, "a/bytes"));
    assertArrayEquals(content, read(store, "a/file"));
    assertEquals(Map.of("bytes", (long) size, "file", (long) size), store.list("a/"));
  }

  @Test
  void aPutReplacesTheObject() throws IOException {
    store.put("a/x", bytes("the first content"));
    store.put("a/x", new byte[] {(byte) 200});

    try (InputStream in = store.get("a/x")) {
      assertEquals(200, in.read());
      assertEquals(-1, in.read());
    }
  }

  @Test
  void aListingHasEveryObjectBelowItsFolderAndNoOther() throws IOException {
    for (String key : List.of("c/1/x", "c/1/deep/a b+c%20", "c/10/x", "d/x", "top")) {
      store.put(key, bytes(key));
    }

    assertEquals(Map.of("x", 5L, "deep/a b+c%20", 17L), store.list("c/1/"));
    assertEquals(Map.of(), store.list("c/2/"));
    assertEquals(Set.of("c", "d"), store.folders());
  }

  @Test
  @Tag("slow")
  void aListingIsNotLimitedToAThousandObjects() throws IOException {
    Map<String, Long> expected = new TreeMap<>();
    for (int i = 0; i < 1_050; i++) {
      store.put("many/" + i, new byte[i]);
      expected.put(Integer.toString(i), (long) i);
    }

    assertEquals(expected, store.list("many/"));
  }

  @Test
  void aDeletedObjectIsMissingAndItsFolderToo() throws IOException {
    store.put("a/b/x", bytes("x"));
    store.put("c/y", bytes("y"));

    store.delete("a/b/x");
    store.delete("a/b/x");

    assertThrows(NoSuchFileException.class, () -> store.get("a/b/x"));
    assertEquals(Map.of(), store.list("a/"));
    assertEquals(Set.of("c"), store.folders());
  }

  @Test
  void aFolderIsNotAnObject() throws IOException {
    store.put("a/b/x", bytes("x"));

    assertThrows(NoSuchFileException.class, () -> store.get("a/b"));
    store.delete("a/b");

    assertEquals(Map.of("b/x", 1L), store.list("a/"));
  }

  @Test
  void aMissingStoreIsUnavailableAndIsNotCreated() throws IOException {
    Path file = Files.writeString(scratch.resolve("source"), "x");
    try (ObjectStore missing = openMissing()) {
      for (Executable call : everyCall(missing, file)) {
        assertContains("does not exist", assertUnavailable(missing, call));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "/x", "../x", "a/../../x", "a//x", "a/./x", "a/.x", "a\\x", "a\nx"})
  void aKeyThatCouldLeaveTheStoreIsRejected(String key) {
    assertThrows(IllegalArgumentException.class, () -> store.put(key, bytes("x")));
    assertThrows(IllegalArgumentException.class, () -> store.get(key));
    assertThrows(IllegalArgumentException.class, () -> store.delete(key));
    assertThrows(IllegalArgumentException.class, () -> store.list(key + "/"));
  }

  @Test
  void anInterruptedCallFailsAndLeavesTheStoreUsable() throws IOException {
    Path file = Files.writeString(scratch.resolve("source"), "x");
    for (Executable call : everyCall(store, file)) {
      Thread.currentThread().interrupt();
      try {
        assertThrows(InterruptedIOException.class, call);
      } finally {
        assertTrue(Thread.interrupted());
      }
    }

    store.put("a/y", file);
    assertEquals(Map.of("y", 1L), store.list("a/"));
  }

  @Test
  void aSnapshotIsCopiedIntoTheStoreAndDownloadedFromIt() throws IOException {
    var source = new SnapshotStore(directoryStore(scratch.resolve("other")), OTHER_CLUSTER, 7);
    ShardSnapshot snapshot =
        upload(new SnapshotUpload(source, 1), scratch, Map.of("1.sst", "one", "CURRENT", ""))
            .finish()
            .build();
    var target = new SnapshotStore(store, CLUSTER, 7);
    Path download = Files.createDirectory(scratch.resolve("download"));

    source.copyTo(target, snapshot, scratch.resolve("buffer"), Progress.NONE);
    target.verify(snapshot, true, Progress.NONE);
    target.download(snapshot, download, Progress.NONE);

    assertEquals(source.list(), target.list());
    assertEquals("one", Files.readString(download.resolve("1.sst")));
  }

  static List<Executable> everyCall(ObjectStore store, Path file) {
    return List.of(
        () -> store.put("a/x", bytes("x")),
        () -> store.put("a/x", file),
        () -> store.get("a/x"),
        () -> store.list("a/"),
        store::folders,
        () -> store.delete("a/x"));
  }
}
