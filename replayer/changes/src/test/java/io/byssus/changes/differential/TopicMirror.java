package io.byssus.changes.differential;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.byssus.changes.source.Capture;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The rows that a table's topic amounts to, by the record formats in ops/docs/details/capture.md.
 */
final class TopicMirror {
  /** The newest record of a row. */
  record Row(JsonNode key, JsonNode columns, boolean snapshot, Capture.Written record) {}

  private static final ObjectMapper JSON = new ObjectMapper();

  /** As in the store, rows are identified by the values of their keys, not the column names. */
  private final Map<List<String>, Row> rows = new HashMap<>();

  private boolean held;

  /** The current rows; none while the table is held. */
  Collection<Row> rows() {
    return held ? List.of() : rows.values();
  }

  void apply(Capture.Written record) {
    held = record.leavesHeld(held);
    JsonNode key = parse(record.key());
    JsonNode value = parse(record.value() == null ? "{}" : record.value());
    switch (key.path("byssus").asText()) {
      case "truncated" -> removeBefore(record.partition(), record.offset());
      case "end-of-snapshot" -> {
        if (!value.path("partition_keys").isEmpty()) {
          throw new AssertionError("no snapshot of single rows was requested: " + record);
        }
        removeBefore(record.partition(), value.get("begin").asLong());
      }
      case "" -> {
        List<String> values = new ArrayList<>();
        key.forEach(column -> values.add(column.asText()));
        if (value.hasNonNull("after")) {
          boolean snapshot = value.get("op").asText().equals("r");
          rows.put(values, new Row(key, value.get("after"), snapshot, record));
        } else {
          rows.remove(values);
        }
      }
      default -> {}
    }
  }

  private void removeBefore(int partition, long offset) {
    rows.values()
        .removeIf(row -> row.record.partition() == partition && row.record.offset() < offset);
  }

  private static JsonNode parse(String json) {
    try {
      return JSON.readTree(json);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
