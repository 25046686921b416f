package io.byssus.views.spec;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Maps;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.CaptureJson;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * How far a view has followed the database of one change source. It is stored as the metadata of an
 * offset in the group {@link ViewNames#freshness}, so that an idle view does not write to the
 * store.
 *
 * @param asOfMs the readable documents include every commit before this time, by a replayer's
 *     clock; 0 if unknown
 * @param heldBy why a later time is overdue; otherwise empty
 */
public record Freshness(long asOfMs, String heldBy) {
  /** How often it is measured. */
  public static final Duration INTERVAL = Duration.ofSeconds(2);

  /** The name of the part whose warnings say why a sleeping view's time is overdue. */
  public static final String HOLD_PART = "freshness";

  /** The state before the first measurement. */
  public static final Freshness UNKNOWN = new Freshness(0, "");

  /** Reads the stored state of some sources of one view. */
  public static Map<ViewSource, Freshness> read(Topics topics, List<ViewSource> sources) {
    Map<TopicPartition, OffsetAndMetadata> stored =
        Topics.get(
            topics
                .admin()
                .listConsumerGroupOffsets(sources.get(0).view().freshness())
                .partitionsToOffsetAndMetadata(),
            "read the freshness of a view");
    return Maps.toMap(
        sources,
        source ->
            Optional.ofNullable(stored.get(partition(source)))
                .map(OffsetAndMetadata::metadata)
                .filter(json -> !json.isEmpty())
                .map(json -> CaptureJson.read(json.getBytes(UTF_8), Freshness.class))
                .orElse(UNKNOWN));
  }

  /**
   * Stores this state. {@code offset} is the reader's position, so that monitors of Kafka show no
   * lag.
   */
  public void write(Topics topics, ViewSource source, long offset) {
    var stored = new OffsetAndMetadata(offset, new String(CaptureJson.write(this), UTF_8));
    Topics.get(
        topics
            .admin()
            .alterConsumerGroupOffsets(source.view().freshness(), Map.of(partition(source), stored))
            .all(),
        "store the freshness of a view");
  }

  /** This state, or the later one that the parts of the view's status show. */
  public Freshness orNewer(List<PartStatus> parts) {
    long reported = parts.stream().mapToLong(PartStatus::getCommitsAsOfMs).max().orElse(0);
    Optional<String> hold =
        parts.stream()
            .filter(part -> part.getPart().equals(HOLD_PART))
            .flatMap(part -> part.getWarningsList().stream())
            .findFirst();
    return new Freshness(Math.max(asOfMs, reported), hold.orElse(reported > asOfMs ? "" : heldBy));
  }

  private static TopicPartition partition(ViewSource source) {
    return new TopicPartition(source.topics().positions(), 0);
  }
}
