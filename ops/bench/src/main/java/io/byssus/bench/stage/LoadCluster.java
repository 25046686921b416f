package io.byssus.bench.stage;

import io.byssus.client.ByssusClient;
import io.byssus.cluster.ChildProcess;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.JavaCommand;
import io.byssus.cluster.JvmShape;
import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.cluster.ThrowAwayFolder;
import io.byssus.runtime.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Three servers with a directory as their object store, for one {@code import --replace}. */
public final class LoadCluster implements AutoCloseable {
  private static final Duration IMPORT_TIMEOUT = Duration.ofHours(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Pattern HEAP_AFTER_COLLECTION = Pattern.compile("->(\\d+)M\\(");

  /** As the launcher starts {@code import}. */
  private static final JvmShape LOADER = new JvmShape(256, List.of("-XX:+UseSerialGC"));

  private final Closing open = new Closing();
  private String main;
  private Path folder;
  private ClusterProcesses cluster;
  private ByssusClient client;

  /** Starts the cluster. Close it also if this fails. */
  public void start(Stage stage) throws Exception {
    main = stage.main();
    Path parent = Files.createDirectories(stage.newFolder("loads"));
    folder = open.add(ThrowAwayFolder.create(parent, "cluster-")).path();
    ProcessesConfig config =
        OwnCluster.config(folder, main)
            .withNodes(1, 3, 1)
            .withJvm(NodeRole.SERVER, logged(OwnCluster.SERVER, "server"))
            .withStore(folder.resolve("store"));
    cluster = OwnCluster.start(config, Stage.SHARDS, open);
    client = open.add(Clients.of(cluster.addresses(NodeRole.DISPATCHER), false));
  }

  private JvmShape logged(JvmShape jvm, String role) {
    List<String> flags = new ArrayList<>(jvm.flags());
    flags.add("-Xlog:gc:file=" + folder.resolve("gc-" + role + "-%p.log"));
    return new JvmShape(jvm.heapMebibytes(), flags);
  }

  public ByssusClient client() {
    return client;
  }

  /** A directory for the input, which is deleted with the cluster. */
  public Path folder() {
    return folder;
  }

  /** All its processes, including Kafka. */
  public List<ProcessHandle> processes() {
    return cluster.nodes().stream()
        .map(node -> ProcessHandle.of(cluster.process(node).pid()).orElseThrow())
        .toList();
  }

  /** Runs {@code import --replace} in a process of its own, and returns its last lines. */
  public String replace(String namespace, Path input, String via)
      throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of("import", input.toString(), "--replace"));
    words.addAll(List.of("--namespace", namespace, "--via", via, "--timeout", "2m"));
    words.addAll(List.of("--spool-dir", folder.toString()));
    words.addAll(List.of("--endpoint", cluster.address("dispatcher-1")));
    var command = new JavaCommand(logged(LOADER, "loader"), Map.of(), main, words);
    ChildProcess loader = open.add(new ChildProcess("import", folder.resolve("import.log")));
    loader.start(command.words(), command.environment());
    Await.until(IMPORT_TIMEOUT, POLL_INTERVAL, () -> !loader.isAlive());
    if (loader.exitCode().orElse(-1) != 0) {
      throw new IllegalStateException("the import failed: " + loader.logTail(10));
    }
    return loader.logTail(4);
  }

  /** The size of Kafka's log segments. */
  public long kafkaBytes() throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve("kafka"))) {
      return files
          .filter(file -> file.getFileName().toString().matches("\\d+\\.log"))
          .mapToLong(file -> file.toFile().length())
          .sum();
    }
  }

  /** The largest heap after a collection, of any {@code loader} or {@code server}. */
  public long heapMebibytes(String role) throws IOException {
    long largest = 0;
    try (var logs = Files.newDirectoryStream(folder, "gc-" + role + "-*")) {
      for (Path log : logs) {
        for (var heap = HEAP_AFTER_COLLECTION.matcher(Files.readString(log)); heap.find(); ) {
          largest = Math.max(largest, Long.parseLong(heap.group(1)));
        }
      }
    }
    return largest;
  }

  /** Ends the processes and deletes their files. */
  @Override
  public void close() throws Exception {
    open.close();
  }
}
