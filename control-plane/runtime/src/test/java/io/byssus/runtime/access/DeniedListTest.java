package io.byssus.runtime.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeniedListTest {
  @Test
  void aFileFromWindowsIsReadOrRefused(@TempDir Path directory) throws IOException {
    String text = "\uFEFFtoken:app  # leaked\r\n\r\n# comment\r\n  oidc:a#b\r\nshop-app\r\n";
    Files.writeString(directory.resolve("denied"), text);

    assertEquals(
        new DeniedList(Set.of("token:app", "oidc:a#b"), Set.of(), List.of(5)),
        DeniedList.read(directory));

    Files.writeString(directory.resolve("denied"), text, StandardCharsets.UTF_16LE);
    String refusal = assertThrows(IOException.class, () -> DeniedList.read(directory)).getMessage();
    assertTrue(refusal.endsWith("save it as UTF-8"), refusal);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1a2b", "serial=1A2B", "serial:1a2b", "00:1a:2b", "0x1A2B"})
  void aSerialNumberIsReadInEachFormThatToolsPrint(String line) {
    assertEquals(Set.of(BigInteger.valueOf(0x1a2b)), DeniedList.parse(line).serials());
  }
}
