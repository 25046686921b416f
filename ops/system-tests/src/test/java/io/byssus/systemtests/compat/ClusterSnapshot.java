package io.byssus.systemtests.compat;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Sets;
import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.ReadOptions;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StoredRecord;
import io.byssus.client.admin.NamespaceDescription;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.TestCluster;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.awaitility.Awaitility;

/** Reads the state of a running cluster as sets of lines, so that two readings can be compared. */
final class ClusterSnapshot {
  private static final int CALLERS_FORMAT = 5;
  private static final ReadOptions LINEARIZABLE =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);

  private static final Pattern SERIES = Pattern.compile("(?m)^(byssus_\\w+)\\{(.*)} ");

  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"[^\"]*\"");

  private ClusterSnapshot() {}

  /** The records of namespaces, each as {@code NAMESPACE PARTITION_KEY/SORT_KEY = VALUE …}. */
  static Set<String> records(ByssusClient client, List<String> namespaces) {
    Set<String> lines = new TreeSet<>();
    for (String namespace : namespaces) {
      try (ScanAllCursor all =
          client.namespace(namespace).scanAll(ScanAll.defaults(), LINEARIZABLE)) {
        for (StoredRecord record : all) {
          lines.add(
              "%s %s/%s = %s version %d expires %s"
                  .formatted(
                      namespace,
                      record.key().partitionKeyUtf8(),
                      record.key().sortKeyUtf8(),
                      record.valueUtf8(),
                      record.version(),
                      record.expires()));
        }
      }
    }
    return lines;
  }

  /** The identities that a rebuild changes: generations, namespaces, topics and consumer groups. */
  static Set<String> identities(TestCluster cluster, ByssusClient client) throws Exception {
    Set<String> lines = new TreeSet<>();
    for (DefinitionDescription definition : client.definitions().list()) {
      for (GenerationDescription generation : definition.generations()) {
        lines.add(
            "generation %d of %s %s: %s, applied %s, reads %s, writes %s"
                .formatted(
                    generation.number(),
                    definition.kind(),
                    definition.name(),
                    generation.state(),
                    generation.applied(),
                    generation.inputs(),
                    new TreeSet<>(generation.namespaces().values())));
      }
    }
    for (NamespaceDescription namespace : client.admin().listNamespaces(true)) {
      lines.add("namespace %d: %s".formatted(namespace.id(), namespace.settings()));
    }
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.kafka()))) {
      admin
          .listTopics()
          .listings()
          .get()
          .forEach(topic -> lines.add("topic " + topic.name() + ": " + topic.topicId()));
      admin.listGroups().all().get().forEach(group -> lines.add("group " + group.groupId()));
    }
    return lines;
  }

  /** The exported metrics, one line for each role, metric and label name. */
  static Set<String> metrics(TestCluster cluster, ByssusClient client, int format)
      throws Exception {
    if (format < CALLERS_FORMAT) {
      return metrics(cluster);
    }
    // The metrics of a caller exist only while it averages a request each second.
    return Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> {
              for (int i = 0; i < 100; i++) {
                client.namespace("plain").get(Key.of("absent"));
              }
              return metrics(cluster);
            },
            lines -> lines.stream().anyMatch(line -> line.contains(" byssus_caller_")));
  }

  private static Set<String> metrics(TestCluster cluster) throws Exception {
    Set<String> lines = new TreeSet<>();
    for (NodeRole role :
        List.of(NodeRole.CONTROL_PLANE, NodeRole.SERVER, NodeRole.DISPATCHER, NodeRole.REPLAYER)) {
      String address = cluster.processes().metricsAddress(cluster.processes().nodes(role).get(0));
      try (InputStream in = URI.create("http://" + address + "/metrics").toURL().openStream()) {
        Matcher series = SERIES.matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        while (series.find()) {
          Matcher label = LABEL.matcher(series.group(2));
          while (label.find()) {
            lines.add(role.command() + " " + series.group(1) + " " + label.group(1));
          }
        }
      }
    }
    return lines;
  }

  static void assertSameLines(String what, Set<String> before, Set<String> after) {
    assertFalse(before.isEmpty(), "the release has no " + what);
    assertTrue(
        before.equals(after),
        () ->
            "%s differ%nonly before the upgrade:%n%s%nonly after the upgrade:%n%s%n"
                .formatted(
                    what,
                    String.join("\n", Sets.difference(before, after)),
                    String.join("\n", Sets.difference(after, before))));
  }
}
