package io.byssus.changes.namespace;

import io.byssus.model.Position;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The offset that Kafka Connect stores for a namespace.
 *
 * @param positions for each shard, the position up to which its changes are in the topic
 */
record NamespaceOffset(int namespaceId, List<Position> positions) {
  private static final String ID = "namespace_id";
  private static final String POSITIONS = "positions";
  private static final int RADIX = 16;

  NamespaceOffset {
    positions = List.copyOf(positions);
  }

  static NamespaceOffset of(Map<String, ?> stored) {
    return new NamespaceOffset(
        ((Number) stored.get(ID)).intValue(),
        Arrays.stream(((String) stored.get(POSITIONS)).split(","))
            .map(packed -> Position.of(Long.parseUnsignedLong(packed, RADIX)))
            .toList());
  }

  Map<String, ?> toMap() {
    long id = namespaceId;
    String text =
        positions.stream()
            .map(position -> Long.toUnsignedString(position.packed(), RADIX))
            .collect(Collectors.joining(","));
    return Map.of(ID, id, POSITIONS, text);
  }
}
