package io.byssus.bench.stage;

import io.byssus.bench.engine.NotInstalledException;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.cluster.ChildProcess;
import io.byssus.cluster.JavaCommand;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/**
 * A Flink process that computes the results of one {@link EventFlow} at a time, from its own topic
 * into its own namespaces. The build does not depend on Flink, so the jobs' sources are resources,
 * which are compiled against the installed jars.
 */
public final class Flink implements AutoCloseable {
  private static final String PACKAGE = "io.byssus.bench.flink";
  private static final List<String> SOURCES =
      List.of("ByssusSink", "Event", "FlinkMain", "Join", "Row", "Sessions", "Totals", "Windows");
  private static final int LOG_LINES = 40;

  private final ReplayerCluster cluster;
  private final Path jobFile;
  private final ChildProcess process;

  Flink(ReplayerCluster cluster, Path folder) throws Exception {
    String classPath =
        String.join(
            File.pathSeparator, folder.toString(), jars(), System.getProperty("java.class.path"));
    compile(Files.createDirectories(folder), classPath);
    this.cluster = cluster;
    this.jobFile = Files.writeString(folder.resolve("job"), "");
    this.process = new ChildProcess("flink", folder.resolve("log"));
    int parallelism = Math.min(EventTopic.PARTITIONS, Runtime.getRuntime().availableProcessors());
    var command =
        new JavaCommand(
            SignalCluster.replayerJvm(),
            Map.of("java.io.tmpdir", folder.toString()),
            PACKAGE + ".FlinkMain",
            List.of(cluster.kafka(), cluster.endpoint(), "" + parallelism, jobFile.toString()));
    process.start(command.words(), Map.of("CLASSPATH", classPath));
  }

  /** Whether {@code ops/install-test-programs} has installed Flink. */
  public static boolean isInstalled() {
    try {
      return !executable().isEmpty();
    } catch (NotInstalledException e) {
      return false;
    }
  }

  private static String executable() throws NotInstalledException {
    return Programs.find("flink-classpath", "it with 'ops/install-test-programs flink'");
  }

  private static String jars() throws Exception {
    Process script = new ProcessBuilder(executable()).redirectErrorStream(true).start();
    String output = new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (script.waitFor() != 0) {
      throw new IOException(executable() + " failed: " + output);
    }
    return output.strip();
  }

  private static void compile(Path folder, String classPath) throws Exception {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    if (compiler == null) {
      throw new NotInstalledException(
          "the Flink jobs must be compiled; run the benchmark on a JDK");
    }
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-cp", classPath, "-d", folder.toString()));
    for (String name : SOURCES) {
      Path file = folder.resolve(name + ".java");
      String resource = "/" + PACKAGE.replace('.', '/') + "/" + file.getFileName();
      try (InputStream source = Flink.class.getResourceAsStream(resource)) {
        Files.copy(source, file);
      }
      arguments.add(file.toString());
    }
    var errors = new ByteArrayOutputStream();
    if (compiler.run(null, errors, errors, arguments.toArray(String[]::new)) != 0) {
      throw new IOException(
          "the Flink jobs do not compile: " + errors.toString(StandardCharsets.UTF_8));
    }
  }

  /** Replaces the running job with one that computes the same as a definition, from no events. */
  public EventFlow start(EventFlow original) throws IOException {
    String name = "flink-" + original.name();
    for (EventFlow.Table table : original.tables()) {
      cluster.client().admin().createNamespace(NamespaceSettings.of(name + table.suffix()));
    }
    List<ProcessHandle> processes = new ArrayList<>(cluster.handlesWithoutReplayer());
    processes.add(ProcessHandle.of(process.pid()).orElseThrow());
    EventFlow copy = original.copy(name, processes, this::checkAlive);
    setJob(
        original.computation() + " " + name + " " + StatefulDefinition.listings(original.name()));
    return copy;
  }

  /** Ends the running job, whose checkpoints would disturb other cases. */
  public void stopJob() throws IOException {
    setJob("");
  }

  private void setJob(String job) throws IOException {
    Path next = Files.writeString(jobFile.resolveSibling("next-job"), job);
    Files.move(next, jobFile, StandardCopyOption.ATOMIC_MOVE);
  }

  private void checkAlive() {
    if (!process.isAlive()) {
      throw new IllegalStateException("Flink exited unexpectedly: " + process.logTail(LOG_LINES));
    }
  }

  @Override
  public void close() {
    process.close();
  }
}
