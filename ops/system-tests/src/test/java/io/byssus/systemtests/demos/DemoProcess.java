package io.byssus.systemtests.demos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cli.ByssusMain;
import io.byssus.cluster.ChildProcess;
import io.byssus.testkit.TestJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** {@code byssus demo} in its own JVM, on the test class path instead of the launcher's build. */
final class DemoProcess implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(15);
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration CHILD_EXIT_TIMEOUT = Duration.ofSeconds(15);
  private static final int LOG_LINES = 400;

  private final ChildProcess process;
  private final Path temporary;

  /** Every descendant that was seen while the demo ran. */
  private final Set<ProcessHandle> children = ConcurrentHashMap.newKeySet();

  DemoProcess(Path folder, String demo) throws IOException {
    temporary = Files.createDirectory(folder.resolve("tmp"));
    process = new ChildProcess("demo", folder.resolve("demo.log"));
    List<String> command = TestJvm.command(1024);
    command.addAll(
        List.of("-Djava.io.tmpdir=" + temporary, ByssusMain.class.getName(), "demo", demo));
    process.start(
        command,
        Map.of(
            "CLASSPATH", TestJvm.classPath(),
            "JAVA_TOOL_OPTIONS", childJvmOptions(),
            "BYSSUS_SPARK_MODULES", Path.of("../../client-sdk").toAbsolutePath().toString()));
  }

  /** Shortens the start of every JVM that the demo starts. The demo selects their collector. */
  private static String childJvmOptions() {
    return TestJvm.flags().stream()
        .filter(flag -> !flag.endsWith("GC"))
        .map(flag -> '"' + flag + '"')
        .collect(Collectors.joining(" "));
  }

  /** Runs a demo to its end, and asserts that its checks pass and that it leaves nothing. */
  static void assertPasses(Path folder, String demo) throws IOException {
    try (DemoProcess run = new DemoProcess(folder, demo)) {
      run.awaitOutput("All checks passed");
      Awaitility.await("the demo exits").atMost(STOP_TIMEOUT).until(() -> !run.process.isAlive());
      assertEquals(0, run.process.exitCode().orElseThrow(), run::output);
      run.assertNothingIsLeft();
    }
  }

  /** Waits until the demo has printed a text, and returns its output. */
  String awaitOutput(String text) {
    Awaitility.await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(
            () -> {
              ProcessHandle.of(process.pid())
                  .ifPresent(demo -> demo.descendants().forEach(children::add));
              assertTrue(!process.isAlive() || output().contains(text), output());
            });
    String output = output();
    assertTrue(output.contains(text), output);
    return output;
  }

  /** Sends SIGTERM, and asserts that the demo exits and leaves nothing. */
  void assertStops() throws IOException {
    assertTrue(process.stop(STOP_TIMEOUT), this::output);
    assertNothingIsLeft();
  }

  private void assertNothingIsLeft() throws IOException {
    // A process that has exited has no command, even if no parent has reaped it.
    Awaitility.await("every process that the demo started exits")
        .atMost(CHILD_EXIT_TIMEOUT)
        .untilAsserted(
            () ->
                assertEquals(
                    List.of(),
                    children.stream()
                        .filter(ProcessHandle::isAlive)
                        .flatMap(child -> child.info().command().stream())
                        .toList()));
    try (Stream<Path> files = Files.list(temporary)) {
      assertEquals(
          List.of(),
          files.filter(file -> file.getFileName().toString().startsWith("byssus-demo-")).toList());
    }
  }

  private String output() {
    return process.logTail(LOG_LINES);
  }

  @Override
  public void close() {
    process.stop(STOP_TIMEOUT);
  }
}
