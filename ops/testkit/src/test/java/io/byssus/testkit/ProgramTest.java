package io.byssus.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

final class ProgramTest {
  private static final String ABSENT =
      "redis-server is not installed. Run: ops/install-test-programs redis";

  @TempDir private Path home;
  private final Map<String, String> environment = new HashMap<>();

  @BeforeEach
  void useAnEmptyHome() {
    environment.put("HOME", home.toString());
    environment.put("PATH", home.resolve("bin").toString());
  }

  @Test
  void anAbsentProgramSkipsTheTestAndNamesTheInstaller() {
    assertEquals(ABSENT, assertThrows(TestAbortedException.class, this::redis).getMessage());
  }

  @Test
  void anAbsentProgramFailsTheTestInCi() {
    environment.put("CI", "true");
    String message = assertThrows(AssertionError.class, this::redis).getMessage();
    assertTrue(message.startsWith(ABSENT), message);
  }

  @Test
  void theInstallersFolderIsSearchedBeforeThePath() throws IOException {
    assertEquals(executable("bin/redis-server").toString(), redis());
    assertEquals(executable(".cache/byssus/programs/bin/redis-server").toString(), redis());
    environment.put("XDG_CACHE_HOME", home.resolve("other").toString());
    assertEquals(executable("other/byssus/programs/bin/redis-server").toString(), redis());
  }

  @Test
  void mariaDbDoesNotCountAsMysql() throws IOException {
    Files.createSymbolicLink(home.resolve("bin/mysqld"), executable("bin/mariadbd"));
    assertThrows(TestAbortedException.class, () -> Program.MYSQL.require("mysqld", environment));
  }

  @Test
  @Tag("integration")
  void theInstallerListsTheSameProgramsAndExecutables() throws Exception {
    Process installer = new ProcessBuilder("sh", "../install-test-programs", "--list").start();
    String listed = new String(installer.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, installer.waitFor());
    List<String> expected =
        Stream.of(Program.values())
            .map(p -> p.installerName() + ": " + String.join(" ", p.executables()))
            .toList();
    assertEquals(expected, listed.lines().toList());
  }

  private String redis() {
    return Program.REDIS.require("redis-server", environment);
  }

  private Path executable(String path) throws IOException {
    Path file = home.resolve(path);
    Files.createDirectories(file.getParent());
    assertTrue(Files.createFile(file).toFile().setExecutable(true));
    return file;
  }
}
