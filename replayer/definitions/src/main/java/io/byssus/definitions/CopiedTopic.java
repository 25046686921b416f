package io.byssus.definitions;

import com.google.common.primitives.Longs;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;

/**
 * A topic of another Kafka cluster that a source copies. Definitions name it {@code SOURCE/TOPIC}.
 * The name of its copy identifies the source, so a reader needs no lookup to recognize a copy.
 *
 * @param source the name of the definition that copies it
 * @param topic its name on the other cluster
 */
public record CopiedTopic(String source, String topic) {
  /** The kind of the definitions that copy topics. */
  public static final String KIND = "KafkaSource";

  /** The longest name on the other cluster; the copy's name has a prefix. */
  public static final int MAX_TOPIC_LENGTH = 120;

  /** The header in which a copied event has its offset on the other cluster, in decimal. */
  public static final String OFFSET_HEADER = "byssus.offset";

  /** A copied event's offset on the other cluster; empty if its headers have none. */
  public static Optional<Long> originalOffset(Headers headers) {
    return Optional.ofNullable(headers.lastHeader(OFFSET_HEADER))
        .map(Header::value)
        .map(text -> Longs.tryParse(new String(text, StandardCharsets.UTF_8)));
  }

  /** Reads {@code SOURCE/TOPIC}; empty for a topic of this cluster, whose name has no slash. */
  public static Optional<CopiedTopic> parse(String name) {
    return split(name, '/');
  }

  /** The topic of which a topic of this cluster is the copy; empty if it is no copy. */
  public static Optional<CopiedTopic> ofCopy(String clusterName, String copy) {
    String prefix = prefix(clusterName);
    return copy.startsWith(prefix) ? split(copy.substring(prefix.length()), '.') : Optional.empty();
  }

  private static Optional<CopiedTopic> split(String name, char separator) {
    int at = name.indexOf(separator);
    return at < 0
        ? Optional.empty()
        : Optional.of(new CopiedTopic(name.substring(0, at), name.substring(at + 1)));
  }

  private static String prefix(String clusterName) {
    return clusterName + ".kafka-source.";
  }

  /** The name of its copy. */
  public String copy(String clusterName) {
    return prefix(clusterName) + source + "." + topic;
  }

  @Override
  public String toString() {
    return source + "/" + topic;
  }
}
