package io.byssus.signals.topology;

import com.google.common.base.Utf8;
import com.google.protobuf.NullValue;
import java.nio.charset.StandardCharsets;
import java.util.AbstractMap;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.api.RecordMetadata;

/** The variable {@code kafka}. It is filled on first use, as most definitions never read it. */
final class KafkaFields extends AbstractMap<String, Object> {
  private final Record<byte[], byte[]> record;
  private final Optional<RecordMetadata> place;
  private final Optional<Object> decodedKey;
  private Map<String, Object> fields;

  /**
   * The fields of a record.
   *
   * @param decodedKey empty if the key has no schema
   */
  KafkaFields(
      Record<byte[], byte[]> record, Optional<RecordMetadata> place, Optional<Object> decodedKey) {
    this.record = record;
    this.place = place;
    this.decodedKey = decodedKey;
  }

  @Override
  public Set<Map.Entry<String, Object>> entrySet() {
    if (fields == null) {
      Map<String, Object> headers = new LinkedHashMap<>();
      for (Header header : record.headers()) {
        headers.put(header.key(), text(header.value()));
      }
      fields = new LinkedHashMap<>();
      fields.put("key", decodedKey.orElseGet(() -> text(record.key())));
      fields.put("headers", headers);
      // RecordTime gives 0 to a record without a timestamp.
      fields.put("timestamp", record.timestamp() > 0 ? record.timestamp() : NullValue.NULL_VALUE);
      place.ifPresent(
          at -> {
            fields.put("topic", at.topic());
            fields.put("partition", (long) at.partition());
            fields.put("offset", at.offset());
          });
    }
    return fields.entrySet();
  }

  /** Replacing invalid bytes would make different keys equal, so they become Base64. */
  static Object text(byte[] bytes) {
    if (bytes == null) {
      return NullValue.NULL_VALUE;
    }
    return Utf8.isWellFormed(bytes)
        ? new String(bytes, StandardCharsets.UTF_8)
        : Base64.getEncoder().encodeToString(bytes);
  }
}
