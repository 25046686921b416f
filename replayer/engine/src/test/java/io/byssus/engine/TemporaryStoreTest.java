package io.byssus.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;

class TemporaryStoreTest {
  @TempDir Path parent;

  @Test
  void anAbandonedStoreIsDeletedAndAnOpenOneIsNot() throws Exception {
    try (var open = TemporaryStore.open(parent)) {
      open.put(new byte[1], new byte[1]);
      List<Path> before = directories();
      try (var options = new Options().setCreateIfMissing(true)) {
        RocksDB.open(options, parent.resolve(TemporaryStore.PREFIX + "killed").toString()).close();
      }
      for (Path directory : directories()) {
        Files.setLastModifiedTime(directory, FileTime.fromMillis(0));
      }
      TemporaryStore.open(parent).close();
      assertEquals(before, directories());
      assertTrue(Files.exists(before.get(0).resolve("CURRENT")));
    }
    assertEquals(List.of(), directories());
  }

  private List<Path> directories() throws IOException {
    try (Stream<Path> all = Files.list(parent)) {
      return all.toList();
    }
  }
}
