package io.byssus.signals.remote;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;

/** Copies the topics of a {@link CopyConfig}, in one task. */
public final class KafkaSourceConnector extends SourceConnector {
  static final String VERSION = "1";

  private List<Map<String, String>> tasks = List.of();

  @Override
  public String version() {
    return VERSION;
  }

  @Override
  public ConfigDef config() {
    return new ConfigDef();
  }

  @Override
  public ExactlyOnceSupport exactlyOnceSupport(Map<String, String> config) {
    return ExactlyOnceSupport.SUPPORTED;
  }

  @Override
  public Class<? extends Task> taskClass() {
    return KafkaSourceTask.class;
  }

  @Override
  public void start(Map<String, String> config) {
    tasks = List.of(Map.copyOf(config));
  }

  @Override
  public List<Map<String, String>> taskConfigs(int maxTasks) {
    return tasks;
  }

  @Override
  public void stop() {}
}
