package io.byssus.signals.remote;

import io.byssus.definitions.CopiedTopic;
import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.Endpoints;
import io.byssus.definitions.Needs;
import io.byssus.model.Alert;
import io.byssus.proto.definitions.v1.Endpoint;
import io.byssus.runtime.config.Section;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The topics of another Kafka cluster that are copied into this one.
 *
 * @param clusterId the id that the other cluster must have; empty: that of the first connection
 * @param keepFor how long the copies keep an event after its timestamp; empty: forever
 */
public record KafkaSourceSpec(
    RemoteCluster cluster,
    List<String> topics,
    Optional<String> clusterId,
    Optional<Duration> keepFor) {
  /** Its kind. */
  public static final DefinitionKind<KafkaSourceSpec> KIND = new Kind();

  private static final int MAX_TOPICS = 100;
  private static final Pattern TOPIC =
      Pattern.compile("[a-zA-Z0-9._-]{1," + CopiedTopic.MAX_TOPIC_LENGTH + "}");
  private static final Pattern CLUSTER_ID = Pattern.compile("[a-zA-Z0-9._-]{1,64}");

  public KafkaSourceSpec {
    topics = List.copyOf(topics);
  }

  private static final class Kind implements DefinitionKind<KafkaSourceSpec> {
    @Override
    public String name() {
      return CopiedTopic.KIND;
    }

    @Override
    public KafkaSourceSpec read(Section spec) {
      spec.about("topics of another Kafka cluster, which other definitions read as NAME/TOPIC");
      return new KafkaSourceSpec(
          RemoteCluster.read(spec),
          spec.allMatching(
                  "topics",
                  TOPIC,
                  "a topic name of at most " + CopiedTopic.MAX_TOPIC_LENGTH + " characters")
              .about("the topics to copy")
              .check(
                  all ->
                      !all.isEmpty()
                          && all.size() <= MAX_TOPICS
                          && Set.copyOf(all).size() == all.size(),
                  "1 to " + MAX_TOPICS + " different topics")
              .required(),
          spec.matching("clusterId", CLUSTER_ID, "the id of a Kafka cluster")
              .about(
                  "the id that the other cluster must have. Set it to move to a different cluster,"
                      + " whose topics are then copied from their start")
              .optional(),
          spec.duration("keepFor", Duration.ofHours(1), Duration.ofDays(36_500))
              .about(
                  "how long a copied event is kept, measured from its Kafka timestamp; by default"
                      + " forever")
              .optional());
    }

    @Override
    public Needs needs(String name, KafkaSourceSpec spec) {
      return spec.cluster.needs();
    }

    @Override
    public boolean runsInConnect() {
      return true;
    }

    @Override
    public String recordUnit() {
      return "events";
    }

    @Override
    public List<Alert> alerts() {
      return List.of(Alert.LAG, Alert.STALENESS, Alert.SILENCE);
    }

    @Override
    public List<Endpoint> reads(KafkaSourceSpec spec) {
      return spec.cluster.addresses().stream()
          .limit(1)
          .map(address -> Endpoints.of("kafka", address.toString()))
          .toList();
    }

    @Override
    public List<Endpoint> writes(String name, KafkaSourceSpec spec) {
      return spec.topics.stream()
          .map(topic -> Endpoints.of(Needs.TOPIC, new CopiedTopic(name, topic).toString()))
          .toList();
    }

    @Override
    public List<String> pauseWarnings(KafkaSourceSpec spec) {
      return List.of(
          "the other Kafka cluster must retain the events until the source resumes; until then, no"
              + " session ends and no other timer fires in the definitions that read them");
    }
  }
}
