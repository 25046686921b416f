package io.byssus.tables.cuts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import io.byssus.runtime.kafka.TopicSpec;
import io.byssus.tables.CaptureJson;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.Cut;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * The offsets at which a generation's results equal one commit: the {@link Cut} of a derived table.
 * A generation writes marks if and only if it has a {@link #topic}.
 *
 * @param offsets by result topic, the first offset after the commit in each partition
 * @param roots by captured topic, the part of the source's cut from which the results derive
 * @param number the offset of that cut in the source's topic of cuts. It has no meaning unless the
 *     results derive from exactly one source.
 */
public record Mark(Map<String, List<Long>> offsets, Map<String, Root> roots, long number) {
  private static final byte[] KEY = "mark".getBytes(UTF_8);

  /** Compaction keeps the last mark forever, and the others for ten to twenty minutes. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "cleanup.policy", "compact",
          "min.compaction.lag.ms", "600000",
          "segment.ms", "600000");

  /**
   * One captured table at a commit.
   *
   * @param use the columns on which the results depend
   */
  public record Root(List<Long> offsets, ColumnUse use) {
    /** Whether the table has no records up to {@code other} that this root lacks. */
    boolean includes(List<Long> other) {
      return IntStream.range(0, offsets.size()).allMatch(p -> offsets.get(p) >= other.get(p));
    }
  }

  public Mark {
    offsets = Map.copyOf(offsets);
    roots = Map.copyOf(roots);
  }

  /** The topic of a generation's marks. It must be created before the topic of its results. */
  public static TopicSpec topic(ChangeTopics generation) {
    return new TopicSpec(generation.cuts(), 1, SETTINGS);
  }

  /** A short text that is equal for marks with the same offsets and roots. */
  public String digest() {
    var text =
        new TreeMap<>(offsets) + " " + new TreeMap<>(Maps.transformValues(roots, Root::offsets));
    return Hashing.murmur3_128().hashString(text, UTF_8).toString();
  }

  /** Returns the record, which must be written in a transaction that the owner's group fences. */
  public ProducerRecord<byte[], byte[]> toRecord(ChangeTopics generation) {
    return new ProducerRecord<>(generation.cuts(), 0, KEY, CaptureJson.write(this));
  }

  /** Reads {@link #toRecord}; empty for another record, such as a request. */
  public static Optional<Mark> of(ConsumerRecord<byte[], byte[]> record) {
    return Arrays.equals(record.key(), KEY)
        ? Optional.of(CaptureJson.read(record.value(), Mark.class))
        : Optional.empty();
  }
}
