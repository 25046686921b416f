package io.byssus.runtime.kafka;

import java.util.Map;

/** A topic for {@link Topics} to create, which adds the replication. */
public record TopicSpec(String name, int partitions, Map<String, String> settings) {
  /** Copies the settings. */
  public TopicSpec {
    settings = Map.copyOf(settings);
  }
}
