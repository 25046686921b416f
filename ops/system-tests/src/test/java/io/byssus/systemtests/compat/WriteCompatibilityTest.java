package io.byssus.systemtests.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.ReleasedBuild;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.TestJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The released SDK writes through this dispatcher, and this SDK through the released one. */
@Tag("slow")
final class WriteCompatibilityTest {
  private static final String PRESENT = TestJvm.classPath();
  private static final Path PROGRAM = Path.of("src/test/resources/compat/ReleasedWriter.java");
  private static final String DISPATCHER = "dispatcher-1";
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String NAMESPACE_LINE =
      "> [true, false, true, INVALID_REQUEST, 2200, 101, 99, batch, false, false]";

  @Test
  void writesHaveTheSameResultsWithRelease2() throws Exception {
    assertSameResults("262c6f7");
  }

  @Test
  void writesHaveTheSameResultsWithRelease3() throws Exception {
    assertSameResults("7d6f1294");
  }

  @Test
  void writesHaveTheSameResultsWithRelease4() throws Exception {
    assertSameResults("67ff5257");
  }

  private static void assertSameResults(String release) throws Exception {
    String released = ReleasedBuild.classPath(release);
    TestCluster.with(
        "write-compatibility",
        4,
        config -> config.withNodes(1, 1, 1).withEmbedded(NodeRole.KAFKA).withClassPath(released),
        cluster -> {
          cluster.createNamespace("first");
          cluster.createNamespace("second");
          write(cluster, PRESENT, "new-sdk");

          ClusterProcesses processes = cluster.processes();
          assertTrue(processes.process(DISPATCHER).stop(LIMIT));
          processes.setEmbedded(DISPATCHER, true);
          processes.start(DISPATCHER);
          processes.awaitServing(DISPATCHER, LIMIT);
          write(cluster, released, "released-sdk");
          write(cluster, PRESENT, "both-new");
        });
  }

  private static void write(TestCluster cluster, String classPath, String name) throws Exception {
    Path output = cluster.directory().resolve(name + ".log");
    String endpoint = cluster.processes().address(DISPATCHER);
    List<String> command = TestJvm.command(256);
    command.addAll(TestJvm.releaseFlags(classPath));
    command.addAll(List.of("-cp", classPath, PROGRAM.toString(), endpoint, name));
    Process program =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertTrue(program.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS), name + " did not end");
    } finally {
      program.destroyForcibly();
    }
    String printed = Files.readString(output);
    assertEquals(
        List.of(NAMESPACE_LINE, NAMESPACE_LINE, "> NAMESPACE_NOT_FOUND"),
        printed.lines().filter(line -> line.startsWith("> ")).toList(),
        name + ": " + printed);
  }
}
