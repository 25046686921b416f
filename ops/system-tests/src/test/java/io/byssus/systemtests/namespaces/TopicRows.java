package io.byssus.systemtests.namespaces;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.client.Key;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Rebuilds the records of a namespace from its topic, by the format in the manual and without the
 * code of the source. Fails if a record of the topic is older than the previous one of its key.
 */
final class TopicRows {
  /** The state of a record; the value is in Base64. */
  record State(String value, long version, Optional<Instant> expires) {
    static State of(byte[] value, long version, Optional<Instant> expires) {
      return new State(Base64.getEncoder().encodeToString(value), version, expires);
    }

    @Override
    public String toString() {
      return value.substring(0, Math.min(40, value.length())) + "@" + version + " " + expires;
    }
  }

  /** A put that the topic reports as a change. */
  record Put(Key key, long version) {}

  private record Row(int partition, long offset, String partitionKey, State state) {}

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  private final Map<Key, Row> rows = new HashMap<>();
  private final Map<Key, Long> positions = new HashMap<>();
  private final List<Put> puts = new ArrayList<>();
  private final Map<String, Set<Integer>> watermarks = new HashMap<>();
  long changes;
  long copied;
  long expired;

  void apply(int partition, long offset, byte[] keyJson, byte[] value) {
    JsonNode keyFields = parse(keyJson);
    if (keyFields.has("byssus")) {
      control(partition, parse(value));
    } else if (value != null) {
      var key = Key.of(bytes(keyFields.get("_partition_key")), bytes(keyFields.get("_sort_key")));
      change(partition, offset, key, parse(value));
    }
  }

  private void change(int partition, long offset, Key key, JsonNode change) {
    String op = change.get("op").asText();
    JsonNode source = change.get("source");
    long position = Long.parseLong(source.get("position").asText().split("/", -1)[1]);
    Long previous = positions.put(key, position);
    assertTrue(
        previous == null || previous <= position,
        () -> key + " goes back from position " + previous + " to " + source);
    copied += op.equals("r") ? 1 : 0;
    changes += op.equals("r") ? 0 : 1;
    expired += source.has("expired") ? 1 : 0;
    if (op.equals("d")) {
      rows.remove(key);
      return;
    }
    var row = (ObjectNode) change.get("after");
    JsonNode partitionKey = row.remove("_partition_key");
    assertEquals(key, Key.of(bytes(partitionKey), bytes(row.remove("_sort_key"))));
    State state = state(row);
    rows.put(key, new Row(partition, offset, partitionKey.asText(), state));
    if (op.equals("u")) {
      puts.add(new Put(key, state.version));
    }
  }

  private static State state(ObjectNode row) {
    long version = Long.parseUnsignedLong(row.remove("_record_version").textValue());
    Optional<Instant> expires =
        Optional.ofNullable(row.remove("_expires_ms")).map(ms -> Instant.ofEpochMilli(ms.asLong()));
    byte[] value =
        row.has("_value_base64")
            ? Base64.getDecoder().decode(row.get("_value_base64").textValue())
            : (row.has("_value") ? row.get("_value").textValue() : row.toString()).getBytes(UTF_8);
    return State.of(value, version, expires);
  }

  private void control(int partition, JsonNode record) {
    if (record.get("byssus").asText().equals("watermark")) {
      watermarks.computeIfAbsent(record.get("text").asText(), t -> new HashSet<>()).add(partition);
      return;
    }
    assertEquals("end-of-snapshot", record.get("byssus").asText());
    Set<String> only = new HashSet<>();
    record.path("partition_keys").forEach(key -> only.add(key.asText()));
    rows.values()
        .removeIf(
            row ->
                row.partition == partition
                    && row.offset < record.get("begin").asLong()
                    && (only.isEmpty() || only.contains(row.partitionKey)));
  }

  private static byte[] bytes(JsonNode key) {
    String text = key.textValue();
    return text.startsWith("base64:")
        ? Base64.getDecoder().decode(text.substring("base64:".length()))
        : text.getBytes(UTF_8);
  }

  private static JsonNode parse(byte[] json) {
    try {
      return JSON.readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Map<Key, State> records() {
    Map<Key, State> records = new TreeMap<>();
    rows.forEach((key, row) -> records.put(key, row.state));
    return records;
  }

  /** Returns the puts since the last call, in the order of the topic. */
  List<Put> takePuts() {
    List<Put> taken = List.copyOf(puts);
    puts.clear();
    return taken;
  }

  boolean hasWatermark(String text) {
    return watermarks.getOrDefault(text, Set.of()).size() == SteppedTask.PARTITIONS;
  }

  /** Removes the rows of a partition key, as a faulty sink might. */
  void lose(String partitionKey) {
    rows.values().removeIf(row -> row.partitionKey.equals(partitionKey));
  }

  /** Forgets the positions, because the keys of a recreated namespace are in other shards. */
  void forgetPositions() {
    positions.clear();
  }
}
