package io.byssus.systemtests;

import io.byssus.proto.internal.v1.LogIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;

/** What an outsider does to Kafka, and sees in it. */
public final class Topics implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final String kafka;
  private final Admin admin;

  public Topics(String kafka) {
    this.kafka = kafka;
    this.admin = Admin.create(Map.of("bootstrap.servers", kafka));
  }

  /** The names of all topics that are not Kafka's own. */
  Set<String> names() throws InterruptedException, ExecutionException, TimeoutException {
    return admin.listTopics().names().get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Deletes a topic. */
  public void delete(String topic)
      throws InterruptedException, ExecutionException, TimeoutException {
    admin.deleteTopics(List.of(topic)).all().get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Creates a topic; returns when every partition answers. */
  public void create(String topic, int partitions) {
    // A topic that was just deleted may be in the way for a moment.
    Awaitility.await("topic " + topic + " is created")
        .atMost(LIMIT)
        .ignoreExceptionsMatching(
            e -> Retryable.isTransient(e) || e.getCause() instanceof TopicExistsException)
        .until(
            () -> {
              admin
                  .createTopics(List.of(new NewTopic(topic, partitions, (short) 1)))
                  .all()
                  .get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
              return true;
            });
    Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
    for (int partition = 0; partition < partitions; partition++) {
      ends.put(new TopicPartition(topic, partition), OffsetSpec.latest());
    }
    Awaitility.await("topic " + topic + " answers")
        .atMost(LIMIT)
        .ignoreExceptionsMatching(Retryable::isTransient)
        .until(
            () ->
                admin.listOffsets(ends).all().get(LIMIT.toMillis(), TimeUnit.MILLISECONDS).size()
                    == partitions);
  }

  /** An offset of each partition of a topic; -1 if no record has reached a requested time. */
  public List<Long> offsets(String topic, int partitions, OffsetSpec which)
      throws InterruptedException, ExecutionException, TimeoutException {
    List<TopicPartition> all =
        IntStream.range(0, partitions).mapToObj(each -> new TopicPartition(topic, each)).toList();
    var found =
        admin
            .listOffsets(all.stream().collect(Collectors.toMap(each -> each, each -> which)))
            .all()
            .get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    return all.stream().map(each -> found.get(each).offset()).toList();
  }

  /** The ids of the brokers that lead a topic's partitions. */
  Set<Integer> leaders(String topic)
      throws InterruptedException, ExecutionException, TimeoutException {
    return admin
        .describeTopics(List.of(topic))
        .allTopicNames()
        .get(LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .get(topic)
        .partitions()
        .stream()
        .map(partition -> partition.leader() == null ? -1 : partition.leader().id())
        .collect(Collectors.toSet());
  }

  /** What a log is known by that consists of this topic. */
  LogIdentity identity(String topic)
      throws InterruptedException, ExecutionException, TimeoutException {
    return LogIdentity.newBuilder()
        .setTopic(topic)
        .setKafkaClusterId(
            admin.describeCluster().clusterId().get(LIMIT.toMillis(), TimeUnit.MILLISECONDS))
        .setTopicId(
            admin
                .describeTopics(List.of(topic))
                .allTopicNames()
                .get(LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                .get(topic)
                .topicId()
                .toString())
        .build();
  }

  /** Creates a user who can log in (SCRAM-SHA-256), with no rights. */
  void createUser(String name, String password)
      throws InterruptedException, ExecutionException, TimeoutException {
    admin
        .alterUserScramCredentials(
            List.of(
                new UserScramCredentialUpsertion(
                    name, new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4_096), password)))
        .all()
        .get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Gives a user rights to a topic. */
  void allow(String user, String topic, AclOperation... rights)
      throws InterruptedException, ExecutionException, TimeoutException {
    allow(user, new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL), rights);
  }

  /** Gives a user rights to all topics, groups and transactions whose names begin so. */
  void allowPrefixed(String user, String prefix, AclOperation... rights)
      throws InterruptedException, ExecutionException, TimeoutException {
    for (ResourceType type :
        List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)) {
      allow(user, new ResourcePattern(type, prefix, PatternType.PREFIXED), rights);
    }
  }

  private void allow(String user, ResourcePattern pattern, AclOperation... rights)
      throws InterruptedException, ExecutionException, TimeoutException {
    List<AclBinding> acls = new ArrayList<>();
    for (AclOperation right : rights) {
      acls.add(
          new AclBinding(
              pattern,
              new AccessControlEntry("User:" + user, "*", right, AclPermissionType.ALLOW)));
    }
    admin.createAcls(acls).all().get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Appends records to one partition; returns when Kafka has them. */
  public void append(String topic, int partition, List<byte[]> values)
      throws InterruptedException, ExecutionException, TimeoutException {
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", kafka, "acks", "all", "max.request.size", 6 << 20),
            new ByteArraySerializer(),
            new ByteArraySerializer())) {
      List<Future<?>> sent = new ArrayList<>();
      for (byte[] value : values) {
        sent.add(producer.send(new ProducerRecord<>(topic, partition, null, value)));
      }
      for (Future<?> each : sent) {
        each.get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
      }
    }
  }

  /** Waits for the first so many records of a topic, and returns them. */
  List<ConsumerRecord<byte[], byte[]>> await(String topic, int count) {
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", kafka, "enable.auto.commit", "false"),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      List<TopicPartition> partitions =
          consumer.partitionsFor(topic).stream()
              .map(info -> new TopicPartition(topic, info.partition()))
              .toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
      Awaitility.await(count + " records in " + topic)
          .atMost(LIMIT)
          .until(
              () -> {
                consumer.poll(Duration.ofMillis(200)).forEach(records::add);
                return records.size() >= count;
              });
      return records;
    }
  }

  @Override
  public void close() {
    admin.close(Duration.ofSeconds(1));
  }
}
