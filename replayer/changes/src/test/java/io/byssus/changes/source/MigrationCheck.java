package io.byssus.changes.source;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Sets;
import io.byssus.tables.CaptureJson;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Checks the claim of a snapshot's end that only some columns were stale: the snapshot, which has
 * the database's values, must then have added no row, removed none, and changed no other column.
 */
public final class MigrationCheck {
  private static final String ROWS = "(rows)";

  /** Only hashes of the values are kept, because some are large. */
  private record Row(long offset, Map<String, Integer> values) {}

  private static final class Partition {
    final Map<String, Row> rows = new HashMap<>();

    /** The last offset at which a snapshot corrected each column. */
    final Map<String, Long> corrected = new HashMap<>();
  }

  private final Map<String, Partition> partitions = new HashMap<>();
  private final List<String> violations = new ArrayList<>();

  /** Takes the next record. */
  public void apply(Capture.Written record) {
    Partition partition =
        partitions.computeIfAbsent(
            record.table() + "/" + record.partition(), any -> new Partition());
    JsonNode value =
        CaptureJson.read(
            Objects.requireNonNullElse(record.value(), "{}").getBytes(UTF_8), JsonNode.class);
    if (value.hasNonNull("after")) {
      Map<String, Integer> values = new HashMap<>();
      value
          .get("after")
          .properties()
          .forEach(field -> values.put(field.getKey(), field.getValue().hashCode()));
      Row old = partition.rows.put(record.key(), new Row(record.offset(), values));
      if (value.get("op").asText().equals("r")) {
        Stream<String> differing =
            old == null
                ? Stream.of(ROWS)
                : Sets.symmetricDifference(old.values.entrySet(), values.entrySet()).stream()
                    .map(Map.Entry::getKey);
        differing.forEach(column -> partition.corrected.put(column, record.offset()));
      }
    } else if (value.has("begin") && !value.has("partition_keys")) {
      end(record, value, partition);
    } else if (value.path("byssus").asText().equals("truncated")) {
      partition.rows.clear();
    } else {
      partition.rows.remove(record.key());
    }
  }

  private void end(Capture.Written record, JsonNode value, Partition partition) {
    long begin = value.get("begin").asLong();
    if (partition.rows.values().removeIf(row -> row.offset < begin)) {
      partition.corrected.put(ROWS, begin);
    }
    partition.corrected.values().removeIf(offset -> offset < begin);
    value.path("stale_columns").forEach(column -> partition.corrected.remove(column.asText()));
    if (value.has("stale_columns") && !partition.corrected.isEmpty()) {
      violations.add(record + " also corrected " + partition.corrected.keySet());
    }
  }

  /** Fails if a claim was wrong. */
  public void assertClaimsHold() {
    assertEquals(List.of(), violations);
  }
}
