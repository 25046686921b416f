package io.byssus.snapshots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.TailRecord;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TailUploadTest {
  @TempDir Path directory;

  @Test
  void aTailOfManyFilesIsDownloadedInOrderWithItsSnapshot() throws IOException {
    String url = Files.createDirectory(directory.resolve("store")).toUri().toString();
    try (ObjectStore objects = StoreConfig.of(url).open()) {
      SnapshotStore store = new SnapshotStore(objects, "cluster", 0);
      Path data = Files.writeString(directory.resolve("1.sst"), "data");
      SnapshotUpload upload = new SnapshotUpload(store, 7);
      upload.add(data, SnapshotUpload.hash(data, Progress.NONE), true);
      ShardSnapshot base = upload.finish().build();

      ShardSnapshot extended = extend(store, base, 35);
      assertNotEquals(extended.getFolder(), extend(store, base, 36).getFolder());

      Path copy = Files.createDirectory(directory.resolve("copy"));
      store.download(extended, copy, Progress.NONE);
      assertEquals("data", Files.readString(copy.resolve("1.sst")));
      assertEquals(12, TailUpload.filesIn(copy).size());
      assertEquals(LongStream.rangeClosed(1, 35).boxed().toList(), offsets(copy));
      assertEquals(4 + 35 * 3, extended.getBytes());
      assertEquals(1, store.manifest(base).getFilesCount());
    }
  }

  /** Each record takes 3 bytes. */
  private ShardSnapshot extend(SnapshotStore store, ShardSnapshot base, int records)
      throws IOException {
    try (TailUpload tail = new TailUpload(store, base, directory.resolve("buffer"), 9)) {
      for (int offset = 1; offset <= records; offset++) {
        tail.add(TailRecord.newBuilder().setOffset(offset).build());
      }
      return tail.finish().build();
    }
  }

  private static List<Long> offsets(Path copy) throws IOException {
    List<Long> offsets = new ArrayList<>();
    for (Path file : TailUpload.filesIn(copy)) {
      try (InputStream in = Files.newInputStream(file)) {
        while (in.available() > 0) {
          offsets.add(TailRecord.parseDelimitedFrom(in).getOffset());
        }
      }
    }
    return offsets;
  }
}
