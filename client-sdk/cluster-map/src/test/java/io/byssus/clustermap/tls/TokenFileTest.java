package io.byssus.clustermap.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ByssusException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TokenFileTest {
  @TempDir Path directory;

  @Test
  void theFileIsReadEachTimeAndMustBeUtf8() throws IOException {
    Path file = Files.writeString(directory.resolve("token"), "\uFEFFone\r\n");
    TokenFile token = new TokenFile(file);
    assertEquals("one", token.get());

    Files.writeString(file, "two");
    assertEquals("two", token.get());

    Files.writeString(file, "\uFEFFtwo\r\n", StandardCharsets.UTF_16LE);
    assertTrue(problem(file).endsWith("save it as UTF-8"));
  }

  @Test
  void errorsNameTheFileButNeverAToken() throws IOException {
    Path file = directory.resolve("token");
    assertEquals("cannot use the token file " + file + ": it does not exist", problem(file));
    assertFalse(problem(Files.writeString(file, "token: hunter2")).contains("hunter2"));
    assertTrue(problem(Files.writeString(file, "x".repeat(70_000))).contains("larger than"));

    String token = "byssus_0123456789abcdef_" + "7".repeat(64);
    assertFalse(problem(directory.resolve(token)).contains("7777777777777777"));
  }

  private static String problem(Path file) {
    return assertThrows(ByssusException.class, new TokenFile(file)::get).getMessage();
  }
}
