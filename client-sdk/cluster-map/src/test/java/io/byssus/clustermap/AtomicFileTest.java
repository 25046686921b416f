package io.byssus.clustermap;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AtomicFileTest {
  @TempDir Path directory;

  @Test
  void aWriteCreatesOrReplacesTheFileAndLeavesNoOther() throws IOException {
    Path file = directory.resolve("file");
    AtomicFile.write(file, "a long first content".getBytes(UTF_8));
    assertEquals("a long first content", Files.readString(file));
    AtomicFile.write(file, "second".getBytes(UTF_8));
    assertEquals("second", Files.readString(file));
    assertEquals(List.of(file), entries());
  }

  @Test
  void aFileHasTheDefaultPermissions() throws IOException {
    Path file = directory.resolve("file");
    AtomicFile.write(file, new byte[0]);
    assertEquals(permissions(Files.createFile(directory.resolve("plain"))), permissions(file));
  }

  @ParameterizedTest
  @ValueSource(strings = {"rw-------", "rw-r--r--", "rw-rw-rw-"})
  void givenPermissionsOverrideTheUmaskAndThoseOfTheOldFile(String wanted) throws IOException {
    Path file = Files.createFile(directory.resolve("file"));
    AtomicFile.write(file, new byte[1], wanted);
    assertEquals(wanted, permissions(file));
  }

  @Test
  void aFailedWriteKeepsTheTargetAndRemovesTheTemporaryFile() throws IOException {
    Path target = Files.createDirectory(directory.resolve("target"));
    Path kept = Files.writeString(target.resolve("kept"), "old");
    assertThrows(IOException.class, () -> AtomicFile.write(target, new byte[1]));
    assertEquals("old", Files.readString(kept));
    assertEquals(List.of(target), entries());
  }

  @Test
  void aMissingDirectoryIsReported() {
    Path missing = directory.resolve("missing");
    assertThrows(
        NoSuchFileException.class, () -> AtomicFile.write(missing.resolve("file"), new byte[1]));
    assertThrows(NoSuchFileException.class, () -> AtomicFile.syncDirectory(missing));
  }

  @Test
  void concurrentWritersSucceedAndReadersSeeOnlyCompleteContent() throws Exception {
    Path file = directory.resolve("file");
    List<String> contents = List.of("a".repeat(100_000), "b".repeat(50_000), "c");
    List<Callable<Void>> writers = new ArrayList<>();
    for (String content : contents) {
      writers.add(
          () -> {
            for (int i = 0; i < 20; i++) {
              AtomicFile.write(file, content.getBytes(UTF_8));
              assertTrue(contents.contains(Files.readString(file)), "partial or mixed content");
            }
            return null;
          });
    }
    ExecutorService threads = Executors.newFixedThreadPool(writers.size());
    try {
      for (Future<Void> writer : threads.invokeAll(writers)) {
        writer.get();
      }
    } finally {
      threads.shutdownNow();
    }
    assertEquals(List.of(file), entries());
  }

  private List<Path> entries() throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    }
  }

  private static String permissions(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }
}
