package io.byssus.systemtests.hosts;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;

/** The files of a cluster. Its configuration is derived from the samples in {@code ops/deploy}. */
record ClusterFiles(Path directory) {
  private static final Path SAMPLES = Path.of("..", "deploy");

  /** Replaces DNS in every JVM. */
  Path hostNames() {
    return directory.resolve("hosts");
  }

  Path temporary() {
    return directory.resolve("tmp");
  }

  Path secrets() {
    return directory.resolve("secrets");
  }

  Path certificates() {
    return directory.resolve("tls");
  }

  Path kafkaLogs(int host) {
    return data(host).resolve("kafka");
  }

  Path log(String process) {
    return directory.resolve(process + ".log");
  }

  Path verdict() {
    return directory.resolve("verdict.json");
  }

  /** Creates the folders and the file of host names. */
  void create() throws IOException {
    for (String folder : List.of("tmp", "store", "plugins", "secrets")) {
      Files.createDirectories(directory.resolve(folder));
    }
    String machine = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    StringBuilder names = new StringBuilder("127.0.0.1 localhost " + machine + "\n");
    for (int host : Network.CLUSTER_HOSTS) {
      Files.createDirectories(data(host).resolve("history"));
      names.append(Network.address(host));
      for (String role : List.of("cp", "server", "dispatcher", "replayer")) {
        names.append(" " + role + "-" + host + ".byssus.internal");
      }
      names.append(" kafka-" + host + ".internal\n");
    }
    Files.writeString(hostNames(), names);
  }

  /** Writes a role's sample with a host's names and paths, small caches, a store and no login. */
  Path writeRole(String role, int host) throws IOException {
    String text =
        Files.readString(SAMPLES.resolve(role + ".yaml"))
            .replaceAll("(?m)^((?:node-id|advertise): [a-z]+)-1", "$1-" + host)
            .replace("zone: a", "zone: z" + host)
            .replaceAll("(?m)^(  properties:|    (security|sasl)\\.).*\n", "")
            .replaceAll(": (8GiB|1GiB|64MiB)", ": 32MiB")
            .replace("/var/lib/byssus", data(host).toString())
            .replace("/opt/byssus", directory.toString())
            .replace("/etc/byssus", directory.toString())
            .replace("\n#store:", "\nstore: {url: 'file:" + directory.resolve("store") + "'}");
    return Files.writeString(directory.resolve(role + "-" + host + ".yaml"), text);
  }

  /** Writes Kafka's sample with a host's names and paths, and with settings for a small machine. */
  Path writeKafka(int host) throws IOException {
    Properties settings = new Properties();
    try (Reader sample = Files.newBufferedReader(SAMPLES.resolve("kafka.properties"))) {
      settings.load(sample);
    }
    settings.put("node.id", Integer.toString(host));
    settings.put("listeners", settings.getProperty("listeners").replace("-1.", "-" + host + "."));
    settings.put("log.dirs", kafkaLogs(host).toString());
    settings.put("offsets.topic.num.partitions", "6");
    settings.put("transaction.state.log.num.partitions", "6");
    settings.put("log.cleaner.dedupe.buffer.size", "4194304");
    // By default, a broker exits if the others need more than a minute to start.
    settings.put("initial.broker.registration.timeout.ms", "600000");
    // A broker that has returned must lead partitions again before the next fault.
    settings.put("leader.imbalance.check.interval.seconds", "10");
    Path file = directory.resolve("kafka-" + host + ".properties");
    try (Writer out = Files.newBufferedWriter(file)) {
      settings.store(out, null);
    }
    return file;
  }

  private Path data(int host) {
    return directory.resolve("host-" + host);
  }
}
