package io.byssus.signals.topology;

import io.byssus.definitions.CopiedTopic;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.streams.processor.api.RecordMetadata;

/**
 * The place of a copied event on the other cluster. Its default id comes from this place, so an
 * event that is copied again, as after a restore, still counts once.
 */
record OriginalPlace(String topic, int partition, long offset) implements RecordMetadata {
  /** Keeps the given place if the record has no offset in its headers. */
  static RecordMetadata of(CopiedTopic topic, RecordMetadata copy, Headers headers) {
    return CopiedTopic.originalOffset(headers)
        .<RecordMetadata>map(
            offset -> new OriginalPlace(topic.toString(), copy.partition(), offset))
        .orElse(copy);
  }

  /** The event's own headers. Another step may still read the given ones. */
  static Headers withoutOffset(Headers headers) {
    return new RecordHeaders(headers.toArray()).remove(CopiedTopic.OFFSET_HEADER);
  }
}
