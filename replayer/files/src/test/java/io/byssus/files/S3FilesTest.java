package io.byssus.files;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ByssusException;
import io.byssus.parquet.ParquetFile;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.S3Reader;
import io.byssus.snapshots.StoreConfig;
import io.byssus.testkit.S3Process;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class S3FilesTest {
  @TempDir static Path directory;
  private static S3Process server;
  private static ObjectStore bucket;
  private static S3Files files;

  @BeforeAll
  static void start() throws IOException {
    server = S3Process.start(directory);
    var config =
        new StoreConfig(
            server.createBucket("lake"),
            Optional.of(server.endpoint()),
            Optional.of(S3Process.REGION),
            Optional.of(server.credentialsFile()),
            1);
    bucket = config.open();
    files = new S3Files(new S3Reader(config, new S3Reader.SettingNames("URL", "HOST", "REGION")));
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      files.close();
      bucket.close();
      server.close();
    }
  }

  private static void put(String... keys) throws IOException {
    for (String key : keys) {
      bucket.put(key, new byte[] {'x'});
    }
  }

  private static List<DataFile> find(String pattern) throws IOException {
    return DataFolder.find(files, "s3://lake/" + pattern).files();
  }

  private static List<String> keys(String pattern) throws IOException {
    return find(pattern).stream().map(file -> file.address().replace("s3://lake/", "")).toList();
  }

  private static void assertRefused(String pattern, String reason) {
    String message = assertThrows(ByssusException.class, () -> find(pattern)).getMessage();
    assertTrue(message.contains(reason), message);
  }

  @Test
  void anAddressSelectsAFileAFolderOrWhatItsStarsMatch() throws IOException {
    String first = "a/day=1 +%2F/p-1";
    put(first, "a/day=2/p-2", "a/day=2/_SUCCESS", "a/_logs/x", "a/manifest", "a_raw/p", "a/top");
    assertEquals(List.of(first, "a/day=2/p-2", "a/top"), keys("a"));
    assertEquals(keys("a"), keys("a/"));
    assertEquals(List.of("a/top"), keys("a/top"));
    assertEquals(List.of(first), keys("a/day=1*"));
    assertEquals(List.of("a/day=2/p-2"), keys("a/*/*-2"));
    assertEquals(List.of(), keys("a/to"));
    assertEquals(Map.of("day", "1 +/"), find("a").get(0).partition());
    assertEquals(Map.of(), find("a/day=2").get(0).partition());
    try (InputStream in = files.open(find("a").get(0).entry())) {
      assertArrayEquals(new byte[] {'x'}, in.readAllBytes());
    }
  }

  @Test
  void aListingHasAllPages() throws IOException {
    List<String> keys = IntStream.range(1_000, 2_010).mapToObj(i -> "many/" + i).toList();
    put(keys.toArray(String[]::new));
    assertEquals(keys, keys("many"));
  }

  @Test
  void tablesAndUnfinishedJobsAreRefusedFromAnyLevel() throws IOException {
    put("ice/metadata/v1.metadata.json", "ice/data/h=1/p", "delta/_delta_log/0", "delta/p-1");
    put("job/_temporary/0/p", "job/p-1");
    for (String pattern : List.of("ice", "ice/data/h=1", "ice/d*", "ic*/data")) {
      assertRefused(pattern, "s3://lake/ice is an Iceberg table");
    }
    assertRefused("delta/p-*", "is a Delta Lake table");
    assertRefused("job", "belongs to a job that is running");
    assertRefused("job/p-*", "belongs to a job that is running");
  }

  @Test
  void readsCrossBlocksAndNeverMixVersions() throws IOException {
    byte[] content = new byte[(9 << 20) + 7];
    new Random(1).nextBytes(content);
    bucket.put("large/p", content);
    FileStore.Entry file = find("large").get(0).entry();
    try (InputStream in = files.open(file);
        SeekableByteChannel channel = files.channel(file)) {
      assertArrayEquals(content, in.readAllBytes());
      int from = (3 << 20) - 5;
      assertArrayEquals(
          Arrays.copyOfRange(content, from, content.length),
          Channels.newInputStream(channel.position(from)).readAllBytes());
      assertEquals(-1, channel.read(ByteBuffer.allocate(1)));
    }
    try (InputStream in = files.open(file)) {
      in.skipNBytes(1);
      put("large/p");
      assertThrows(NoSuchFileException.class, in::readAllBytes);
    }
    bucket.delete("large/p");
    assertThrows(NoSuchFileException.class, () -> ParquetFile.open(files.channel(file)));
  }
}
