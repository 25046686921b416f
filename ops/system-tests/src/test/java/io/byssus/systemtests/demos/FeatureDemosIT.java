package io.byssus.systemtests.demos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.systemtests.docs.CommandServer;
import io.byssus.testkit.Program;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs demos one after another in one child JVM, which compiles the nodes' code only once. */
@Tag("slow")
final class FeatureDemosIT {
  @TempDir private static Path folder;
  @AutoClose private static DemoProcess server;
  private static int port;

  @BeforeAll
  static void start() throws IOException {
    server = new DemoProcess(folder, CommandServer.class);
    port =
        Awaitility.await("the command server prints its port")
            .atMost(DemoProcess.TIMEOUT)
            .until(
                () -> server.output().lines().filter(line -> line.matches("\\d+")).findFirst(),
                Optional::isPresent)
            .map(Integer::valueOf)
            .orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(strings = {"planners", "changes", "views", "signals", "backup", "ingestion"})
  void allChecksPass(String demo) throws IOException {
    Path call = Files.createDirectory(folder.resolve(demo));
    Files.writeString(call.resolve("arguments"), "demo\0" + demo + "\0");
    Files.createFile(call.resolve("in"));
    String exitCode;
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(Math.toIntExact(DemoProcess.TIMEOUT.toMillis()));
      socket.getOutputStream().write((call + "\n").getBytes(UTF_8));
      exitCode = new String(socket.getInputStream().readAllBytes(), UTF_8).strip();
    }
    String output = Files.readString(call.resolve("out")) + Files.readString(call.resolve("err"));
    assertEquals("0", exitCode, () -> output + server.output());
    assertTrue(output.contains("All checks passed"), output);
    server.assertFilesAreRemoved();
  }

  @Test
  void allChecksOfTheMergeQueuePass() throws IOException {
    Program.GIT.require();
    allChecksPass("merge-queue");
  }
}
