package io.byssus.controlplane.log;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.TopicReplication;
import io.byssus.proto.admin.v1.TopicReport;
import io.byssus.proto.admin.v1.TopicSelection;
import io.byssus.runtime.kafka.Replication;
import io.byssus.runtime.kafka.Topics;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the topics that have fewer copies or a lower minimum than the log, and raises them. An
 * instance holds Kafka's state at its creation and takes one step. Kafka alone records the
 * progress, so any member can take the next step, and a step can be repeated.
 */
final class TopicRepair {
  private static final Logger log = LoggerFactory.getLogger(TopicRepair.class);

  /** Bounds the number of partitions that brokers copy at once. */
  private static final int MAX_REASSIGNMENTS = 100;

  private static final Set<String> INTERNAL = Set.of("__consumer_offsets", "__transaction_state");

  private final Topics kafka;
  private final List<Topic> topics = new ArrayList<>();
  private final Map<TopicPartition, PartitionReassignment> reassignments;
  private final Replication wanted;

  private record Topic(TopicDescription description, Config config) {
    String name() {
      return description.name();
    }

    int minInSync() {
      return Integer.parseInt(config.get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG).value());
    }

    /** Byssus creates every event topic with this setting. */
    boolean isKeptForever() {
      ConfigEntry retention = config.get(TopicConfig.RETENTION_MS_CONFIG);
      return retention.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
          && retention.value().equals("-1");
    }

    TopicPartition id(TopicPartitionInfo partition) {
      return new TopicPartition(name(), partition.partition());
    }
  }

  /**
   * Reads the state of the cluster's topics and of the selected ones.
   *
   * @throws ByssusException INVALID_REQUEST if a named topic does not exist; LOG_UNAVAILABLE if the
   *     log does not
   */
  TopicRepair(Topics kafka, String clusterName, TopicSelection selection) {
    this.kafka = kafka;
    Set<String> existing = kafka.names();
    for (String name : selection.getTopicsList()) {
      // Kafka's internal topics are not listed, but may be named.
      if (!existing.contains(name)
          && !(INTERNAL.contains(name) && kafka.describe(name).isPresent())) {
        throw ByssusException.invalid("topics", "'" + name + "' does not exist in Kafka");
      }
    }
    SortedSet<String> required = new TreeSet<>(selection.getTopicsList());
    existing.stream().filter(name -> name.startsWith(clusterName + ".")).forEach(required::add);
    SortedSet<String> all = new TreeSet<>(required);
    selection.getEventTopicsList().stream().filter(existing::contains).forEach(all::add);
    read(all, required);
    // After the descriptions, so that every copy that they list as unfinished is found here.
    reassignments =
        Topics.get(
            kafka.admin().listPartitionReassignments().reassignments(), "list reassignments");
    String logName = kafka.newestLog();
    Topic wal =
        topics.stream()
            .filter(topic -> topic.name().equals(logName))
            .findAny()
            .orElseThrow(
                () ->
                    new ByssusException(
                        ErrorCode.LOG_UNAVAILABLE, "the log " + logName + " is not in Kafka"));
    wanted = new Replication(copies(wal), Math.min(copies(wal), wal.minInSync()));
  }

  /** Skips a topic that was deleted since it was listed, and an event topic of another owner. */
  private void read(Set<String> names, Set<String> required) {
    var descriptions = kafka.admin().describeTopics(names).topicNameValues();
    var configs =
        kafka.admin().describeConfigs(names.stream().map(TopicRepair::resource).toList()).values();
    for (String name : names) {
      String action = "describe topic " + name;
      try {
        var topic =
            new Topic(
                Topics.get(descriptions.get(name), action),
                Topics.get(configs.get(resource(name)), action));
        if (required.contains(name) || topic.isKeptForever()) {
          topics.add(topic);
        }
      } catch (KafkaException e) {
        boolean foreign =
            e.getCause() instanceof TopicAuthorizationException && !required.contains(name);
        if (!foreign && !(e.getCause() instanceof UnknownTopicOrPartitionException)) {
          throw e;
        }
      }
    }
  }

  private static ConfigResource resource(String topic) {
    return new ConfigResource(ConfigResource.Type.TOPIC, topic);
  }

  /** The topics that were below the log when this instance was created. */
  TopicReport report() {
    TopicReport.Builder report =
        TopicReport.newBuilder()
            .setLogReplicationFactor(wanted.factor())
            .setLogMinInsyncReplicas(wanted.minInSync());
    for (Topic topic : unsafe()) {
      report.addTopics(
          TopicReplication.newBuilder()
              .setTopic(topic.name())
              .setReplicationFactor(copies(topic))
              .setMinInsyncReplicas(topic.minInSync())
              .setCopying(isCopying(topic)));
    }
    return report.build();
  }

  /**
   * Starts the missing copies, and raises the minimum of each topic whose copies are in sync. A
   * minimum that is raised earlier would stop the topic's writers until a copy has caught up.
   *
   * @throws ByssusException INVALID_REQUEST, before any change, if too few brokers run or a
   *     partition is offline
   */
  void step() {
    List<Topic> unsafe = unsafe();
    if (unsafe.isEmpty()) {
      return;
    }
    unsafe.forEach(TopicRepair::requireOnline);
    BrokerPlanner planner = planner();
    Map<TopicPartition, Optional<NewPartitionReassignment>> plan = new HashMap<>();
    for (Topic topic : unsafe) {
      if (copies(topic) < wanted.factor()) {
        planCopies(topic, planner, plan);
      } else if (!isCopying(topic) && inSync(topic) >= wanted.minInSync()) {
        log.info("Raising min.insync.replicas: topic={} to={}", topic.name(), wanted.minInSync());
        kafka.configure(topic.name(), wanted.topicSettings());
      }
    }
    if (!plan.isEmpty()) {
      log.info("Adding replicas: partitions={} to={}", plan.keySet(), wanted.factor());
      Topics.get(kafka.admin().alterPartitionReassignments(plan).all(), "reassign partitions");
    }
  }

  /** An offline partition cannot be copied, so its reassignment would never end. */
  private static void requireOnline(Topic topic) {
    for (TopicPartitionInfo partition : topic.description().partitions()) {
      if (partition.leader() == null || partition.leader().isEmpty()) {
        throw new ByssusException(
            ErrorCode.INVALID_REQUEST,
            "partition %s is offline; start its Kafka brokers %s and repeat the command"
                .formatted(topic.id(partition), brokers(partition)));
      }
    }
  }

  private BrokerPlanner planner() {
    Collection<Node> brokers = kafka.brokers();
    long running = brokers.stream().filter(broker -> !broker.isFenced()).count();
    if (running < wanted.factor()) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          "the topics need the log's replication factor of %d, but only %d Kafka brokers are running; start the others and repeat the command"
              .formatted(wanted.factor(), running));
    }
    return new BrokerPlanner(
        brokers,
        topics.stream()
            .flatMap(topic -> topic.description().partitions().stream())
            .flatMap(partition -> brokers(partition).stream())
            .toList());
  }

  private void planCopies(
      Topic topic,
      BrokerPlanner planner,
      Map<TopicPartition, Optional<NewPartitionReassignment>> plan) {
    int before = plan.size();
    for (TopicPartitionInfo partition : topic.description().partitions()) {
      if (partition.replicas().size() < wanted.factor()
          && !reassignments.containsKey(topic.id(partition))
          && reassignments.size() + plan.size() < MAX_REASSIGNMENTS) {
        List<Integer> brokers = planner.extend(brokers(partition), wanted.factor());
        plan.put(topic.id(partition), Optional.of(new NewPartitionReassignment(brokers)));
      }
    }
    if (plan.size() > before && topic.minInSync() > copies(topic)) {
      // Kafka caps the minimum at the number of assigned copies, empty ones included.
      kafka.configure(topic.name(), new Replication(0, copies(topic)).topicSettings());
    }
  }

  private List<Topic> unsafe() {
    return topics.stream()
        .filter(topic -> copies(topic) < wanted.factor() || topic.minInSync() < wanted.minInSync())
        .toList();
  }

  private int copies(Topic topic) {
    return Topics.factor(topic.description(), reassignments);
  }

  private boolean isCopying(Topic topic) {
    return topic.description().partitions().stream()
        .anyMatch(partition -> reassignments.containsKey(topic.id(partition)));
  }

  private static int inSync(Topic topic) {
    return topic.description().partitions().stream().mapToInt(p -> p.isr().size()).min().orElse(0);
  }

  private static List<Integer> brokers(TopicPartitionInfo partition) {
    return partition.replicas().stream().map(Node::id).toList();
  }
}
