package io.byssus.runtime.kafka;

import io.byssus.runtime.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Creates, finds and deletes Kafka topics. No other class creates a topic, so that each gets the
 * replication of the cluster's log. Thread-safe.
 *
 * <p>All methods block. They fail as Kafka's consumer does, with unchecked exceptions: a {@link
 * KafkaException} whose message names the topic and whose cause is Kafka's error, or an {@link
 * InterruptException} with the thread's interrupt flag set.
 */
public final class Topics implements AutoCloseable {
  private static final int DEFAULT_LOG_COPIES = 3;
  private static final Duration PROPAGATION_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  // Not zero, which Kafka's client can take for unlimited.
  private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(100);

  private final Admin admin;
  private final String clusterName;

  /** Takes ownership of {@code admin}. {@link KafkaClients#topics} is the usual way to get one. */
  public Topics(Admin admin, String clusterName) {
    this.admin = admin;
    this.clusterName = clusterName;
  }

  /** The name of a cluster's log in an incarnation. */
  public static String log(String clusterName, int incarnation) {
    return clusterName + ".wal" + (incarnation > 1 ? "." + incarnation : "");
  }

  /** The name of the log with the highest incarnation in Kafka, or else of the first one. */
  public String newestLog() {
    String first = log(clusterName, 1);
    return names().stream()
        .filter(name -> name.matches(Pattern.quote(first) + "\\.[1-9]\\d{0,4}"))
        .max(Comparator.comparing(String::length).thenComparing(Comparator.naturalOrder()))
        .orElse(first);
  }

  /**
   * Whether a topic belongs to a cluster or to Kafka itself, so that users must not write to it.
   * Other topics may start with the cluster's name, too.
   */
  public static boolean isInternal(String clusterName, String topic) {
    String single = "wal(\\.\\d+)?|forgotten-users|sleeping-definitions";
    String families = "(connect|changes|sink|signals|views|merge-queue)\\..+";
    return topic.matches(
            "__(consumer_offsets|transaction_state|share_group_state|cluster_metadata)")
        || topic.matches(Pattern.quote(clusterName + ".") + "(" + single + "|" + families + ")");
  }

  /** The admin client, for calls that have no method here; see {@link #get}. */
  public Admin admin() {
    return admin;
  }

  /**
   * The replication that the log has in Kafka now. If there is no log, the replication that a new
   * log gets by default: three copies, or one per broker if there are fewer.
   */
  public Replication replication() {
    String log = newestLog();
    return describe(log)
        .map(
            found ->
                new Replication(settledFactor(found), replication(found, config(log)).minInSync()))
        .orElseGet(() -> Replication.of(Math.min(DEFAULT_LOG_COPIES, brokers().size())));
  }

  /** While a partition moves, Kafka lists its old and its new brokers as replicas. */
  private int settledFactor(TopicDescription topic) {
    // Only a partition with a replica outside the in-sync set can be moving.
    Set<TopicPartition> lagging =
        topic.partitions().stream()
            .filter(p -> p.isr().size() < p.replicas().size())
            .map(p -> new TopicPartition(topic.name(), p.partition()))
            .collect(Collectors.toSet());
    Map<TopicPartition, PartitionReassignment> moves =
        lagging.isEmpty()
            ? Map.of()
            : getUnless(
                    ClusterAuthorizationException.class,
                    admin.listPartitionReassignments(lagging).reassignments(),
                    "list reassignments")
                .orElse(Map.of());
    return factor(topic, moves);
  }

  /** The fewest replicas of any partition, without those that a reassignment is still adding. */
  public static int factor(
      TopicDescription topic, Map<TopicPartition, PartitionReassignment> moves) {
    int fewest = Integer.MAX_VALUE;
    for (TopicPartitionInfo partition : topic.partitions()) {
      PartitionReassignment move =
          moves.get(new TopicPartition(topic.name(), partition.partition()));
      int replicas =
          move == null
              ? partition.replicas().size()
              : move.replicas().size() - move.addingReplicas().size();
      fewest = Math.min(fewest, replicas);
    }
    return fewest;
  }

  /** The replication of a topic; the factor is that of the partition with the fewest copies. */
  public static Replication replication(TopicDescription topic, Config config) {
    return new Replication(
        factor(topic, Map.of()),
        Integer.parseInt(config.get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG).value()));
  }

  /**
   * Creates a topic with the log's replication, and waits until every partition accepts records. An
   * existing topic is left unchanged.
   *
   * @return the topic's partitions, whose number may differ if the topic existed
   */
  public List<TopicPartition> create(String topic, int partitions, Map<String, String> settings) {
    return create(List.of(new TopicSpec(topic, partitions, settings))).get(topic);
  }

  /** Creates several topics in one request, and returns their partitions by name. */
  public Map<String, List<TopicPartition>> create(List<TopicSpec> wanted) {
    return ensure(wanted, this::replication).stream()
        .collect(Collectors.toMap(TopicDescription::name, Topics::partitions));
  }

  /**
   * Like {@link #create(String, int, Map)} with a given replication: for the log itself, and for
   * topics outside any cluster.
   */
  public TopicDescription create(
      String topic, int partitions, Map<String, String> settings, Replication replication) {
    return ensure(List.of(new TopicSpec(topic, partitions, settings)), () -> replication).get(0);
  }

  /** Fails if Kafka would refuse to create the topic. Creates nothing. */
  public void checkCreatable(
      String topic, int partitions, Map<String, String> settings, Replication replication) {
    var wanted = List.of(newTopic(new TopicSpec(topic, partitions, settings), replication));
    var options = new CreateTopicsOptions().validateOnly(true);
    get(admin.createTopics(wanted, options).all(), "create topic " + topic);
  }

  private static NewTopic newTopic(TopicSpec topic, Replication replication) {
    Map<String, String> all = new HashMap<>(topic.settings());
    all.putAll(replication.topicSettings());
    Optional<Short> factor = Optional.of((short) replication.factor()).filter(f -> f > 0);
    return new NewTopic(topic.name(), Optional.of(topic.partitions()), factor).configs(all);
  }

  private List<TopicDescription> ensure(List<TopicSpec> wanted, Supplier<Replication> replication) {
    List<String> names = wanted.stream().map(TopicSpec::name).toList();
    List<String> existing = describe(names).stream().map(TopicDescription::name).toList();
    var missing = wanted.stream().filter(topic -> !existing.contains(topic.name())).toList();
    Map<String, Uuid> created = new HashMap<>();
    if (!missing.isEmpty()) {
      Replication copies = replication.get();
      var result = admin.createTopics(missing.stream().map(one -> newTopic(one, copies)).toList());
      for (String topic : result.values().keySet()) {
        getUnless(TopicExistsException.class, result.topicId(topic), "create topic " + topic)
            .ifPresent(id -> created.put(topic, id));
      }
    }
    return awaitHosted(names, created);
  }

  private List<TopicDescription> awaitHosted(List<String> topics, Map<String, Uuid> created) {
    // Brokers receive a new topic after the controller has confirmed it, and may still report a
    // deleted one of that name. Until they host every partition, an idempotent producer's first
    // batches fail permanently (KAFKA-15591).
    Predicate<TopicDescription> current =
        found -> created.getOrDefault(found.name(), found.topicId()).equals(found.topicId());
    Await.Poll<Optional<List<TopicDescription>>, RuntimeException> hosted =
        () ->
            Optional.of(describe(topics))
                .filter(found -> found.stream().filter(current).count() == topics.size())
                .filter(this::areHosted);
    try {
      return Await.present(PROPAGATION_TIMEOUT, POLL_INTERVAL, hosted)
          .orElseThrow(() -> new KafkaException("No broker hosts the new topics " + topics));
    } catch (InterruptedException e) {
      throw new InterruptException("Interrupted while waiting for topics " + topics, e);
    }
  }

  /** Ignores offline partitions: those of a new topic have leaders, and the others stay usable. */
  private boolean areHosted(List<TopicDescription> topics) {
    List<TopicPartition> online = new ArrayList<>();
    for (TopicDescription topic : topics) {
      topic.partitions().stream()
          .filter(Topics::isOnline)
          .forEach(one -> online.add(new TopicPartition(topic.name(), one.partition())));
    }
    var ends = admin.listOffsets(specs(online, OffsetSpec.latest())).all();
    return getUnless(UnknownTopicOrPartitionException.class, ends, "reach new topics").isPresent();
  }

  /** Whether a partition has a leader. */
  public static boolean isOnline(TopicPartitionInfo partition) {
    return partition.leader() != null && !partition.leader().isEmpty();
  }

  /** The names of all topics in Kafka, except Kafka's internal ones. */
  public Set<String> names() {
    return get(admin.listTopics().names(), "list topics");
  }

  /** Describes a topic; empty if it does not exist. */
  public Optional<TopicDescription> describe(String topic) {
    return describe(List.of(topic)).stream().findFirst();
  }

  /** Describes those of some topics that exist, in their order and with one request. */
  public List<TopicDescription> describe(List<String> topics) {
    var results = admin.describeTopics(topics).topicNameValues();
    var unknown = UnknownTopicOrPartitionException.class;
    return topics.stream()
        .flatMap(name -> getUnless(unknown, results.get(name), "describe topic " + name).stream())
        .toList();
  }

  /** The partitions of a topic; empty if it does not exist. */
  public List<TopicPartition> partitions(String topic) {
    return describe(topic).map(Topics::partitions).orElse(List.of());
  }

  /** The partitions of a described topic. */
  public static List<TopicPartition> partitions(TopicDescription topic) {
    return partitions(topic.name(), topic.partitions().size());
  }

  /** The partitions of a topic that has {@code count} of them. */
  public static List<TopicPartition> partitions(String topic, int count) {
    return IntStream.range(0, count).mapToObj(p -> new TopicPartition(topic, p)).toList();
  }

  /** The offset that the next record of each partition gets, open transactions included. */
  public Map<TopicPartition, Long> ends(Collection<TopicPartition> partitions) {
    return offsets(partitions, OffsetSpec.latest());
  }

  /** The offset that {@code spec} selects in each partition; -1 if there is none. */
  public Map<TopicPartition, Long> offsets(Collection<TopicPartition> partitions, OffsetSpec spec) {
    List<String> topics = partitions.stream().map(TopicPartition::topic).distinct().toList();
    Map<TopicPartition, Long> offsets = new HashMap<>();
    get(admin.listOffsets(specs(partitions, spec)).all(), "read the offsets of " + topics)
        .forEach((partition, found) -> offsets.put(partition, found.offset()));
    return offsets;
  }

  private static Map<TopicPartition, OffsetSpec> specs(
      Collection<TopicPartition> partitions, OffsetSpec spec) {
    Map<TopicPartition, OffsetSpec> specs = new HashMap<>();
    partitions.forEach(partition -> specs.put(partition, spec));
    return specs;
  }

  /** The committed offsets of a consumer group. Kafka drops them a week after the group stops. */
  public Map<TopicPartition, Long> committed(String group) {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    get(
            admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata(),
            "read the offsets of group " + group)
        .forEach(
            (partition, found) -> {
              if (found != null) {
                offsets.put(partition, found.offset());
              }
            });
    return offsets;
  }

  /** The effective settings of a topic. */
  public Config config(String topic) {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return get(
        admin.describeConfigs(List.of(resource)).values().get(resource),
        "read the settings of topic " + topic);
  }

  /** Changes the given settings of a topic, and keeps the others. */
  public void configure(String topic, Map<String, String> settings) {
    List<AlterConfigOp> changes =
        settings.entrySet().stream()
            .map(setting -> new ConfigEntry(setting.getKey(), setting.getValue()))
            .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
            .toList();
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    get(admin.incrementalAlterConfigs(Map.of(resource, changes)).all(), "configure topic " + topic);
  }

  /** Kafka's brokers, including those that are down. */
  public Collection<Node> brokers() {
    var all = new DescribeClusterOptions().includeFencedBrokers(true);
    return get(admin.describeCluster(all).nodes(), "list brokers");
  }

  /** Deletes every topic whose name matches. Concurrent and repeated calls are harmless. */
  public void delete(Predicate<String> matches) {
    admin
        .deleteTopics(names().stream().filter(matches).toList())
        .topicNameValues()
        .forEach(
            (topic, done) ->
                getUnless(UnknownTopicOrPartitionException.class, done, "delete topic " + topic));
  }

  /** Deletes every consumer group whose name matches. Fails if one has members. */
  public void deleteGroups(Predicate<String> matches) {
    var groups = get(admin.listGroups().all(), "list the groups");
    admin
        .deleteConsumerGroups(groups.stream().map(one -> one.groupId()).filter(matches).toList())
        .deletedGroups()
        .forEach(
            (group, done) ->
                getUnless(GroupIdNotFoundException.class, done, "delete group " + group));
  }

  /**
   * Waits for the result of a call to Kafka.
   *
   * @param action completes "Failed to …" in the exception's message
   */
  public static <T> T get(Future<T> result, String action) {
    try {
      return result.get();
    } catch (ExecutionException e) {
      throw new KafkaException(
          "Failed to " + action + ": " + e.getCause().getMessage(), e.getCause());
    } catch (InterruptedException e) {
      throw new InterruptException("Interrupted while waiting to " + action, e);
    }
  }

  /** Like {@link #get}, but empty if the call fails with the {@code expected} error. */
  public static <T> Optional<T> getUnless(
      Class<? extends KafkaException> expected, Future<T> result, String action) {
    try {
      return Optional.ofNullable(get(result, action));
    } catch (KafkaException e) {
      if (expected.isInstance(e.getCause())) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Closes the admin client. Calls in flight fail, unless the client has other users. */
  @Override
  public void close() {
    admin.close(CLOSE_TIMEOUT);
  }

  /** The topic with copies of the log's invalid records. */
  public static String logDeadLetters(String cluster) {
    return cluster + ".wal.dead-letter";
  }
}
