package io.byssus.replayer;

import io.byssus.runtime.ProcessConfig;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.config.Section;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.node.NodeConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A replayer's configuration.
 *
 * @param nodeId its name in the cluster
 * @param labels what definitions can select it by, such as its zone or team
 * @param process where it listens
 * @param controlPlane the control plane's members
 * @param kafka how to reach Kafka
 * @param data where the last cluster map and caches are kept; empty: nowhere, and caches in the
 *     folder for temporary files
 * @param plugins a folder with a folder for each connector that does not come with Byssus, and what
 *     definitions of signals name; empty: there are none
 * @param secrets a folder with a file for each secret, the only place where {@code ${file:…}}
 *     reads; empty: there are none
 * @param history a folder with events that topics have no more; empty: there is none
 * @param reservedFor the key of the label that a definition must select to run here
 * @param sleepAfter how long a definition must have had no input before it sleeps
 * @param extraThreads how many threads all definitions together may add while they lag
 */
public record ReplayerConfig(
    String nodeId,
    Map<String, String> labels,
    ProcessConfig process,
    List<HostPort> controlPlane,
    KafkaClients kafka,
    Optional<Path> data,
    Optional<Path> plugins,
    Optional<Path> secrets,
    Optional<Path> history,
    Optional<String> reservedFor,
    Duration sleepAfter,
    int extraThreads)
    implements NodeConfig {
  private static final HostPort LISTEN = new HostPort("127.0.0.1", 7404);
  private static final HostPort METRICS = new HostPort("127.0.0.1", 9404);
  private static final int MAX_EXTRA_THREADS = 64;

  /** Each thread has its own producer and consumer, whose buffers fill under a backlog. */
  private static final long HEAP_PER_EXTRA_THREAD = 256 << 20;

  public ReplayerConfig {
    labels = Map.copyOf(labels);
    controlPlane = List.copyOf(controlPlane);
  }

  /** Where the families keep what can be made anew at any time. */
  Path caches() {
    return data.orElseGet(() -> Path.of(System.getProperty("java.io.tmpdir"), "byssus-" + nodeId))
        .resolve("caches");
  }

  private static int defaultExtraThreads() {
    Runtime runtime = Runtime.getRuntime();
    long affordable = Math.min(MAX_EXTRA_THREADS, runtime.maxMemory() / HEAP_PER_EXTRA_THREAD);
    return (int) Math.min(runtime.availableProcessors() - 1, affordable);
  }

  /** Reads the settings from the root of a file. */
  public static ReplayerConfig read(Section r) {
    var config =
        new ReplayerConfig(
            r.string("node-id").about("the name of this process, unique in the cluster").required(),
            r.properties("labels")
                .about(
                    "key-value labels that a definition's placement setting can use to select this"
                        + " replayer")
                .orElse(Map.of()),
            ProcessConfig.read(r, LISTEN, METRICS),
            NodeConfig.readControlPlane(r),
            NodeConfig.readKafka(r),
            r.path("data")
                .about("a directory for local caches, including a copy of the cluster map")
                .optional(),
            r.path("plugins")
                .about(
                    "the directory of the Kafka Connect connectors, jars and Protobuf descriptors"
                        + " that definitions use; its contents must be the same on every replayer")
                .optional(),
            r.path("secrets")
                .about(
                    "the directory with one file for each secret, such as a password, that"
                        + " definitions use; its contents must be the same on every replayer")
                .optional(),
            r.path("history")
                .about(
                    "the directory of files with past events, which a Signal can read in addition"
                        + " to its Kafka topics")
                .optional(),
            r.string("reserved-for")
                .about(
                    "the key of one of this replayer's labels; the replayer then runs only"
                        + " definitions whose placement selects that label")
                .optional(),
            r.duration("sleep-after", Duration.ofSeconds(1), Duration.ofDays(7))
                .about(
                    "how long a definition may be idle before the replayer suspends it until new"
                        + " input arrives")
                .orElse(Duration.ofMinutes(5)),
            r.integer("extra-threads", 0, MAX_EXTRA_THREADS)
                .about(
                    "the maximum total of extra threads for lagging signals, segments, sessions and"
                        + " aggregates; by default the number of processors minus one, capped at"
                        + " one per 256 MiB of heap")
                .optional()
                .orElseGet(ReplayerConfig::defaultExtraThreads));
    config
        .reservedFor
        .filter(key -> !config.labels.containsKey(key))
        .ifPresent(
            key ->
                r.problem(
                    "reserved-for",
                    "is '" + key + "', but there is no such label; add it to 'labels'"));
    return config;
  }
}
