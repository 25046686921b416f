package io.byssus.sinks.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.byssus.definitions.DefinitionName;
import io.byssus.runtime.kafka.Topics;
import io.byssus.sinks.SinkNames;
import io.byssus.sinks.SinkSpec;
import io.byssus.tables.TableInput;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;

/**
 * The names of a webhook's topics, groups and namespaces. Generations that succeed each other form
 * a <em>series</em>, which has the number of its first generation. They share a ledger and a
 * sender's group, or a response cache.
 */
record WebhookNames(String cluster, String sink) {
  /** The same in every generation, so that a key stays in its partition across a handover. */
  static final int PARTITIONS = 16;

  /** The prefix of a generation's topics, without the final dot. */
  String application(int generation) {
    return new SinkNames(cluster, sink, generation).group();
  }

  String tracker(int generation) {
    return application(generation) + ".tracker";
  }

  /** The output of a generation's tracker. */
  String changes(int generation) {
    return application(generation) + ".changes";
  }

  List<TopicPartition> changePartitions(int generation) {
    return Topics.partitions(changes(generation), PARTITIONS);
  }

  String marks(int generation) {
    return application(generation) + ".marks";
  }

  /** The group that sends for a storing generation, and the prefix of its topics. */
  String caller(int generation) {
    return application(generation) + ".caller";
  }

  /** The group that sends for a notifying series, and the prefix of its topics. */
  String sender(int series) {
    return cluster + ".sink." + sink + ".series-" + series;
  }

  /** The dead letters of a notifying series. */
  String deadLetters(int series) {
    return sender(series) + ".dead-letters";
  }

  /** A sending group's topic. Its partitions are assigned, and hold requests for replays. */
  static String replays(String group) {
    return group + ".replays";
  }

  /** A series' ledger or cache. A sink's name may be too long for a part of a namespace's name. */
  String namespace(int series) {
    return "_webhook-" + series + "-" + digest();
  }

  /** The series to which a topic or a namespace belongs. */
  Optional<Integer> seriesOf(String name) {
    String topic = Pattern.quote(cluster + ".sink." + sink + ".series-") + "(\\d+)\\..+";
    Matcher found = Pattern.compile(topic + "|_webhook-(\\d+)-" + digest()).matcher(name);
    return found.matches()
        ? Optional.of(Integer.valueOf(found.group(found.group(1) == null ? 2 : 1)))
        : Optional.empty();
  }

  private String digest() {
    return Hashing.sha256().hashString(sink, UTF_8).toString().substring(0, 16);
  }

  /** The table of a storing sink. */
  TableInput results() {
    return TableInput.derived(new DefinitionName(TableInput.SINK, sink));
  }

  String resultTopic(int generation) {
    return results().topic(cluster, generation);
  }

  String resultNamespace(int generation) {
    return new SinkNames(cluster, sink, generation).namespace(results().table());
  }

  /** The topic of the table that a generation reads. */
  String input(SinkSpec spec, Map<DefinitionName, Integer> inputs) {
    return spec.inputTables().get(0).topic(cluster, inputs.get(spec.from()));
  }
}
