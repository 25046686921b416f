package io.byssus.views.pipeline;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A namespace with the rule VERSION: shards, each a log with replicas that lag. A write is
 * acknowledged once it is in the log.
 */
final class ModelStore {
  private static final int SHARDS = 3;
  private static final int REPLICAS = 2;

  private final RandomGenerator random;
  private final Map<String, TreeMap<String, List<Cell>>> records = new HashMap<>();
  private final int[] ends = new int[SHARDS];
  private final int[][] applied = new int[SHARDS][REPLICAS];

  /** What a record was from a position of its shard on. */
  record Cell(int position, long version, Optional<ByteString> value) {
    private static final Cell ABSENT = new Cell(0, 0, Optional.empty());
  }

  ModelStore(RandomGenerator random) {
    this.random = random;
  }

  private static int shard(String partitionKey) {
    return ((partitionKey.hashCode() * 0x9E3779B9) >>> 16) % SHARDS;
  }

  /**
   * Appends a write; returns whether it has changed the record.
   *
   * @param versioned false: the later write wins
   */
  boolean write(
      String partitionKey,
      String sortKey,
      long version,
      Optional<ByteString> value,
      boolean versioned) {
    int position = ++ends[shard(partitionKey)];
    List<Cell> cells =
        records
            .computeIfAbsent(partitionKey, none -> new TreeMap<>())
            .computeIfAbsent(sortKey, none -> new ArrayList<>());
    Cell last = cells.isEmpty() ? Cell.ABSENT : cells.get(cells.size() - 1);
    boolean wins =
        !versioned
            || version > last.version
            || (version == last.version && beats(value, last.value));
    if (wins) {
      cells.add(new Cell(position, version, value));
    }
    return wins;
  }

  private static boolean beats(Optional<ByteString> value, Optional<ByteString> last) {
    if (value.isEmpty() || last.isEmpty()) {
      return value.isEmpty() && last.isPresent();
    }
    return ByteString.unsignedLexicographicalComparator().compare(value.get(), last.get()) > 0;
  }

  /** The position of the replica that answers; a linearizable one has applied all there is. */
  private int reach(String partitionKey, boolean linearizable) {
    int shard = shard(partitionKey);
    int replica = random.nextInt(REPLICAS);
    if (linearizable) {
      applied[shard][replica] = ends[shard];
    }
    return applied[shard][replica];
  }

  /** Some replica applies some of what it lacks. */
  void replicate() {
    int shard = random.nextInt(SHARDS);
    int replica = random.nextInt(REPLICAS);
    int lag = ends[shard] - applied[shard][replica];
    if (lag > 0) {
      applied[shard][replica] += 1 + random.nextInt(lag);
    }
  }

  /** Reads a record without an effect on the run. */
  Cell newest(String partitionKey, String sortKey) {
    return at(records.getOrDefault(partitionKey, new TreeMap<>()).get(sortKey), Integer.MAX_VALUE);
  }

  Cell get(String partitionKey, String sortKey, boolean linearizable) {
    int position = reach(partitionKey, linearizable);
    return at(records.getOrDefault(partitionKey, new TreeMap<>()).get(sortKey), position);
  }

  /** The records that are there after a sort key, up to the end of its prefix; deleted ones too. */
  NavigableMap<String, Cell> scan(
      String partitionKey, String prefix, String after, boolean descending, boolean linearizable) {
    int position = reach(partitionKey, linearizable);
    TreeMap<String, List<Cell>> all = records.getOrDefault(partitionKey, new TreeMap<>());
    String end = prefix + Character.MAX_VALUE;
    NavigableMap<String, List<Cell>> range =
        descending
            ? all.subMap(prefix, true, after.isEmpty() ? end : after, false)
            : all.subMap(after.isEmpty() ? prefix : after, false, end, false);
    TreeMap<String, Cell> found = new TreeMap<>();
    range.forEach((sortKey, cells) -> found.put(sortKey, at(cells, position)));
    return descending ? found.descendingMap() : found;
  }

  private static Cell at(List<Cell> cells, int position) {
    for (int i = cells == null ? -1 : cells.size() - 1; i >= 0; i--) {
      if (cells.get(i).position <= position) {
        return cells.get(i);
      }
    }
    return Cell.ABSENT;
  }
}
