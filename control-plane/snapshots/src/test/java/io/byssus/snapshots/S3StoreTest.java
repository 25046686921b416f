package io.byssus.snapshots;

import static io.byssus.snapshots.Fixtures.assertContains;
import static io.byssus.snapshots.Fixtures.assertUnavailable;
import static io.byssus.snapshots.Fixtures.bytes;
import static io.byssus.snapshots.Fixtures.read;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.common.base.Throwables;
import io.byssus.testkit.S3Process;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Runs against a real S3 server. */
@Tag("slow")
final class S3StoreTest extends ObjectStoreContract {
  @TempDir static Path serverDirectory;
  private static S3Process server;

  @BeforeAll
  static void startServer() throws IOException {
    server = S3Process.start(serverDirectory);
  }

  @AfterAll
  static void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  @Override
  ObjectStore openEmpty() throws IOException {
    return openStore(newBucket() + "/some/prefix", server.credentialsFile());
  }

  @Override
  ObjectStore openMissing() {
    return openStore("s3://no-such-bucket/prefix", server.credentialsFile());
  }

  @Test
  void storesWithDifferentPrefixesShareABucket() throws IOException {
    String bucket = newBucket();
    try (ObjectStore whole = openStore(bucket, server.credentialsFile());
        ObjectStore one = openStore(bucket + "/p", server.credentialsFile());
        ObjectStore other = openStore(bucket + "/p2", server.credentialsFile())) {
      one.put("a/x", bytes("x"));
      other.put("b/y", bytes("y"));

      assertEquals(Set.of("a"), one.folders());
      assertEquals(Set.of("p", "p2"), whole.folders());
      assertArrayEquals(bytes("x"), read(whole, "p/a/x"));
    }
  }

  @Test
  void aLargePutThatIsRejectedEarlyNamesTheCause() {
    try (ObjectStore missing = openMissing()) {
      assertContains(
          "bucket no-such-bucket does not exist",
          assertUnavailable(missing, () -> missing.put("a/x", new byte[12 << 20])));
    }
  }

  @Test
  void changedCredentialsApplyAtOnceAndAppearInNoMessage() throws IOException {
    Path credentials = scratch.resolve("credentials");
    String valid = Files.readString(server.credentialsFile());
    try (ObjectStore own = openStore(store.url(), credentials)) {
      assertContains(credentials + " cannot be read", assertUnavailable(own, () -> own.get("a/x")));

      Files.writeString(credentials, valid.replace(S3Process.SECRET_KEY, "outdated-secret"));
      for (Executable call : everyCall(own, credentials)) {
        assertContains("access is denied", assertUnavailable(own, call));
        String trace = Throwables.getStackTraceAsString(assertThrows(IOException.class, call));
        assertFalse(trace.contains("outdated-secret"), trace);
      }

      Files.writeString(credentials, valid);
      own.put("a/x", bytes("x"));
    }
    assertArrayEquals(bytes("x"), read(store, "a/x"));
  }

  @Test
  void theStoreIsUnavailableWhileTheServerIsDownAndThenHasItsObjects() throws IOException {
    store.put("a/x", bytes("x"));

    server.stop();
    try {
      assertUnavailable(store, () -> store.get("a/x"));
    } finally {
      server.restart();
    }

    assertArrayEquals(bytes("x"), read(store, "a/x"));
  }

  private static String newBucket() throws IOException {
    return server.createBucket("test-" + UUID.randomUUID());
  }

  private static ObjectStore openStore(String url, Path credentials) {
    return new StoreConfig(
            url,
            Optional.of(server.endpoint()),
            Optional.of(S3Process.REGION),
            Optional.of(credentials),
            1 << 20)
        .open();
  }
}
