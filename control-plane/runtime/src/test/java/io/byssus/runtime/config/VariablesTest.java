package io.byssus.runtime.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VariablesTest {
  private static final String PASSWORD = "a: \"$1\" \\ #\n- ${env:POD}";
  private static final Map<String, String> ENVIRONMENT =
      Map.of("POD", "server-1", "PORT", "7401", "EMPTY", "", "PASSWORD", PASSWORD);

  @TempDir private Path directory;

  private <T> T read(String yaml, Function<Section, T> reader) throws IOException {
    Path file = Files.writeString(directory.resolve("node.yaml"), yaml);
    return ConfigReader.read(file, Optional.of(ENVIRONMENT), reader);
  }

  @Test
  void variablesAreReplacedInValuesOfEveryShape() throws IOException {
    assertEquals(
        List.of(new HostPort("server-1.svc", 7401)),
        read("a: ['${env:POD}.svc:${env:PORT}']", file -> file.addresses("a").required()));
    assertEquals(
        Optional.of(7401), read("a: ${env:PORT}", file -> file.integer("a", 1, 9999).optional()));
    assertEquals(Optional.empty(), read("a: ${env:EMPTY}", file -> file.string("a").optional()));
  }

  @Test
  void aVariablesTextIsNeitherParsedNorExpanded() throws IOException {
    assertEquals(
        Map.of("b", PASSWORD, "c", "${file:x}"),
        read("a:\n  b: ${env:PASSWORD}\n  c: ${file:x}", file -> file.properties("a").required()));
  }

  @Test
  void anUnsetVariableIsReportedOnceWithItsPlace() {
    Function<Section, ?> twice = file -> file.string("a").required() + file.string("a").required();
    assertEquals(
        List.of(new ConfigProblem(2, 4, "the environment variable PDO is not set")),
        assertThrows(ConfigException.class, () -> read("\na: ${env:PDO}", twice)).problems());
  }

  @Test
  void onlyTheFileOfAProcessCanReadTheEnvironment() throws IOException {
    Path file = Files.writeString(directory.resolve("any.yaml"), "a: ${env:PATH}");
    Function<Section, String> reader = root -> root.string("a").required();
    assertEquals(System.getenv("PATH"), new ConfigFile(file, Optional.empty()).read(reader));
    assertEquals("${env:PATH}", ConfigReader.read(file, reader));
  }
}
