package io.byssus.signals.spec;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.streams.processor.api.RecordMetadata;

/**
 * Events that are sent with an idempotency key. Each attempt stores them again, with the same ids
 * in a header. A definition without its own {@code id} uses those, and so counts the copies once.
 */
public final class KeyedEvents {
  /** The Kafka header with an event's default id. */
  public static final String HEADER = "byssus-event-id";

  /** Any use of the variable {@code kafka}, except for the fields that all copies share. */
  private static final Pattern VARYING =
      Pattern.compile("(?<![\\w.'\"])kafka\\b(?!\\s*\\.\\??\\s*(key|headers|topic)\\b)");

  private KeyedEvents() {}

  /**
   * The ids of a request's events, in ascending order. They depend on the events, so that a key
   * that is reused for other events loses none. Dispatchers of different releases must agree.
   */
  public static List<String> ids(String key, List<byte[]> events) {
    Hasher hasher = Hashing.murmur3_32_fixed().newHasher();
    events.forEach(event -> hasher.putInt(event.length).putBytes(event));
    String prefix = key + "-" + Integer.toUnsignedString(hasher.hash().asInt());
    return IntStream.range(0, events.size())
        .mapToObj(index -> String.format(Locale.ROOT, "%s-%03d", prefix, index))
        .toList();
  }

  /** The id in a record's headers, or otherwise its partition and offset. */
  public static String defaultId(Headers headers, Optional<RecordMetadata> place) {
    return Optional.ofNullable(headers.lastHeader(HEADER))
        .map(Header::value)
        .map(id -> new String(id, UTF_8))
        .or(() -> place.map(at -> at.partition() + "-" + at.offset()))
        .orElse("");
  }

  /** Whether a definition identifies a topic's events by their Kafka timestamp or position. */
  public static boolean countsCopies(EventSpec spec, String topic) {
    return spec.sources().stream()
        .filter(source -> source.topic().equals(topic))
        .flatMap(
            source ->
                Stream.of(
                    source.user(),
                    source.time().expression(),
                    source.id().orElse(""),
                    spec.by().orElse("")))
        .anyMatch(VARYING.asPredicate());
  }
}
