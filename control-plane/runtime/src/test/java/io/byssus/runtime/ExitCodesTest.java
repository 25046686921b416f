package io.byssus.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.runtime.config.ConfigReader;
import io.byssus.runtime.node.NodeProcess;
import io.byssus.runtime.node.NodeRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The exit codes and messages that {@link NodeProcess} gives to every role. */
@Tag("integration")
class ExitCodesTest {
  private static final int TIMEOUT_SECONDS = 30;

  @TempDir Path folder;

  @Test
  void sigtermClosesThePartsAndExitsWithZero() throws Exception {
    try (var child = start("fails: false")) {
      assertEquals("started", child.line());
      child.terminate();
      assertEquals("closed", child.line());
      assertEquals(0, child.exitCode(TIMEOUT_SECONDS));
    }
  }

  @Test
  void aFailedStartClosesThePartsAndExitsWithOne() throws Exception {
    try (var child = start("fails: true")) {
      assertEquals("closed", child.line());
      assertEquals(1, child.exitCode(TIMEOUT_SECONDS));
      assertTrue(child.errors().contains("byssus role: the port is taken"));
    }
  }

  @Test
  void anInvalidConfigurationStartsNothingAndExitsWithTwo() throws Exception {
    try (var child = start("colour: red")) {
      assertNull(child.line());
      assertEquals(2, child.exitCode(TIMEOUT_SECONDS));
      assertTrue(child.errors().contains("unknown setting colour"));
    }
  }

  private ChildJvm start(String yaml) throws IOException {
    return ChildJvm.start(
        Role.class, Files.writeString(folder.resolve("role.yaml"), yaml).toString());
  }

  static final class Role {
    public static void main(String[] args) {
      System.exit(NodeProcess.run("role", true, () -> configure(Path.of(args[0]))));
    }

    private static NodeRuntime.Assembly configure(Path file) {
      boolean fails = ConfigReader.read(file, section -> section.flag("fails").orElse(false));
      return node -> {
        node.closeAtStop("part", () -> System.out.println("closed"));
        if (fails) {
          throw new IOException("the port is taken");
        }
        System.out.println("started");
      };
    }
  }
}
