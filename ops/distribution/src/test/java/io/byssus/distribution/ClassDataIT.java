package io.byssus.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the launcher's real training, whose failure a user would notice only as a slow start. */
@Tag("slow")
class ClassDataIT {
  private static final List<String> ROLES =
      List.of(
          "io.byssus.cli.ByssusCommand",
          "io.byssus.controlplane.node.ControlPlaneNode",
          "io.byssus.server.ServerAssembly",
          "io.byssus.dispatcher.DispatcherAssembly",
          "io.byssus.replayer.ReplayerAssembly");

  private final Path distribution = DistributionIT.folder().toAbsolutePath();
  @TempDir Path copy;

  @Test
  void theArchiveOfTheDistributionHoldsTheRolesTheBrokerAndStreams() throws Exception {
    Files.copy(distribution.resolve("byssus"), copy.resolve("byssus"));
    Path lib = Files.createDirectory(copy.resolve("lib"));
    try (var jars = Files.newDirectoryStream(distribution.resolve("lib"), "*.jar")) {
      for (Path jar : jars) {
        Files.createSymbolicLink(lib.resolve(jar.getFileName()), jar);
      }
    }
    assertArchiveHolds("kafka.server.BrokerServer", "org.apache.kafka.streams.KafkaStreams");
  }

  @Test
  void theArchiveOfTheImageHoldsTheRoles() throws Exception {
    run("sh", distribution + "/deploy/copy-image-files", copy.toString());
    assertArchiveHolds();
  }

  private void assertArchiveHolds(String... others) throws IOException, InterruptedException {
    String archived = run(copy.resolve("byssus").toString(), "server");
    assertEquals(
        List.of(),
        Stream.concat(ROLES.stream(), Stream.of(others))
            .filter(name -> !archived.contains(" " + name + " "))
            .toList());
  }

  private String run(String... command) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("XDG_CACHE_HOME", copy.toString());
    builder.environment().put("BYSSUS_CLASS_DATA", "foreground");
    builder.environment().put("BYSSUS_JAVA_OPTS", "-Xmx128m -XX:+PrintSharedArchiveAndExit");
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output;
  }
}
