package io.byssus.changes.source;

import io.byssus.changes.database.Row;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.tables.TableRecord;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** The index of one task of {@link CopyModel}, which lags behind the topic. */
final class ModelKeys implements TopicKeys {
  private final List<TableRecord> topic;
  private final RandomGenerator random;
  private final Set<CopyRule> omitted;
  private final Map<String, Integer> offsets = new TreeMap<>();
  private int next;

  ModelKeys(List<TableRecord> topic, RandomGenerator random, Set<CopyRule> omitted) {
    this.topic = topic;
    this.random = random;
    this.omitted = omitted;
  }

  static String text(RowKey key) {
    return key.partitionKey() + key.sortKey();
  }

  @Override
  public boolean read(TableName table, List<String> partitionKeys, List<Long> ends) {
    int until = random.nextBoolean() ? topic.size() : random.nextInt(next, topic.size() + 1);
    for (; next < until; next++) {
      TableRecord record = topic.get(next);
      if (record instanceof TableRecord.Written row) {
        offsets.put(text(row.key()), next);
      } else if (record instanceof TableRecord.Deleted row) {
        offsets.remove(text(row.key()));
      } else if (record instanceof TableRecord.Truncated) {
        offsets.clear();
      } else if (record instanceof TableRecord.EndOfSnapshot end && end.partitionKeys().isEmpty()) {
        offsets.values().removeIf(offset -> offset < end.begin());
      }
    }
    return next >= ends.get(0) || omitted.contains(CopyRule.CURRENT_INDEX);
  }

  @Override
  public void rewritten(TableName table, RowKey key) {
    if (!omitted.contains(CopyRule.REWRITTEN_ROWS)) {
      offsets.remove(text(key));
    }
  }

  @Override
  public Iterator<Row> rows(TableName table, List<String> partitionKeys, List<Long> before) {
    return offsets.keySet().stream()
        .filter(key -> partitionKeys.isEmpty() || partitionKeys.contains(key.substring(0, 1)))
        .filter(key -> offsets.get(key) < before.get(0) || omitted.contains(CopyRule.BEFORE_BEGIN))
        .map(key -> ModelDatabase.row(key, null))
        .toList()
        .iterator();
  }
}
