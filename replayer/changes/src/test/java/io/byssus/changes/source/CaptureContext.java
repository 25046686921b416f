package io.byssus.changes.source;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/** What Kafka Connect would give a task of a {@link Capture}: its settings and stored offsets. */
record CaptureContext(Map<String, String> config, Map<String, Map<String, Object>> positions)
    implements SourceTaskContext {
  @Override
  public Map<String, String> configs() {
    return config;
  }

  @Override
  public PluginMetrics pluginMetrics() {
    throw new UnsupportedOperationException("no source task here has metrics of its own");
  }

  @Override
  public OffsetStorageReader offsetStorageReader() {
    return new OffsetStorageReader() {
      @Override
      public <T> Map<String, Object> offset(Map<String, T> partition) {
        return positions.get(partition.toString());
      }

      @Override
      public <T> Map<Map<String, T>, Map<String, Object>> offsets(
          Collection<Map<String, T>> partitions) {
        Map<Map<String, T>, Map<String, Object>> known = new HashMap<>();
        partitions.forEach(p -> known.put(p, positions.get(p.toString())));
        return known;
      }
    };
  }
}
