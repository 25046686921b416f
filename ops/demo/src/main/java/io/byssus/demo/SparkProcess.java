package io.byssus.demo;

import io.byssus.cluster.LogTail;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Spark as a process of its own, on its own jars and the packed data sources. Takes commands line
 * by line, and ends with its standard input, so also with this JVM.
 */
final class SparkProcess implements AutoCloseable {
  /** Where the modules of the checkout lie; the launcher builds them and passes the folder. */
  private static final String MODULES = "BYSSUS_SPARK_MODULES";

  private static final int LOG_LINES = 40;

  private static final List<String> FLAGS =
      List.of(
          "-Xmx1g",
          "-XX:+UseParallelGC",
          "-Duser.timezone=UTC",
          "-Dspark.master=local[2]",
          "-Dspark.ui.enabled=false",
          // Each run repeats the same queries, whose generated code is then compiled once.
          "-Dspark.sql.codegen.cache.maxEntries=1000",
          "-Dspark.sql.artifact.isolation.enabled=false",
          "-Dspark.driver.host=127.0.0.1",
          "-Dspark.driver.bindAddress=127.0.0.1",
          "-Dspark.sql.shuffle.partitions=4",
          "-Dspark.sql.session.timeZone=UTC");

  private final Process process;
  private final Path log;
  private final BufferedReader answers;
  private final Writer commands;

  private SparkProcess(Process process, Path log) {
    this.process = process;
    this.log = log;
    this.answers = process.inputReader(StandardCharsets.UTF_8);
    this.commands = process.outputWriter(StandardCharsets.UTF_8);
  }

  /**
   * Starts it; returns when it takes commands.
   *
   * @param folder for its files
   * @throws CheckFailed where there is no Spark: outside of a checkout
   */
  static SparkProcess start(String kafka, Path folder) throws IOException {
    String modules = System.getenv(MODULES);
    if (modules == null) {
      throw new CheckFailed(
          "this demo needs Spark, which Maven downloads; run './byssus demo ingestion' in a source"
              + " checkout");
    }
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    SparkInstallation installation = new SparkInstallation(Path.of(modules));
    String classPath = installation.classPath();
    command.addAll(installation.moduleOptions());
    command.addAll(FLAGS);
    // It is killed in the end, and cannot remove its files itself.
    command.add("-Djava.io.tmpdir=" + folder);
    command.add("io.byssus.example.spark.Session");
    command.add(kafka);
    command.add(folder.toString());
    Path log = folder.resolve("spark.log");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(Redirect.appendTo(log.toFile()));
    builder.environment().put("CLASSPATH", classPath);
    SparkProcess spark = new SparkProcess(builder.start(), log);
    spark.answer();
    return spark;
  }

  /** Does one command; its answer, line by line. */
  List<String> ask(String command) throws IOException {
    try {
      commands.write(command + "\n");
      commands.flush();
    } catch (IOException e) {
      throw new CheckFailed(exitMessage(), e);
    }
    return answer();
  }

  private List<String> answer() throws IOException {
    List<String> lines = new ArrayList<>();
    for (String line = answers.readLine(); line != null; line = answers.readLine()) {
      if (line.isEmpty()) {
        return lines;
      }
      lines.add(line);
    }
    throw new CheckFailed(exitMessage());
  }

  private String exitMessage() {
    return "Spark exited; last lines of its log:\n" + LogTail.read(log, LOG_LINES);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
