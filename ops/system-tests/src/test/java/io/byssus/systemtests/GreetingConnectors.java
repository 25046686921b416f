package io.byssus.systemtests;

import io.byssus.runtime.Await;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;

/** The smallest connectors for a definition of kind {@code Connector}. */
public final class GreetingConnectors {
  private GreetingConnectors() {}

  /** Writes one record per second to the topic in the setting {@code topic}. */
  public static final class Source extends SourceConnector {
    private Map<String, String> config = Map.of();

    @Override
    public void start(Map<String, String> given) {
      config = given;
    }

    @Override
    public Class<? extends Task> taskClass() {
      return Writer.class;
    }

    @Override
    public List<Map<String, String>> taskConfigs(int maxTasks) {
      return List.of(config);
    }

    @Override
    public void stop() {}

    @Override
    public ConfigDef config() {
      return new ConfigDef();
    }

    @Override
    public String version() {
      return "1";
    }
  }

  /** The task of {@link Source}. */
  public static final class Writer extends SourceTask {
    private String topic = "";

    @Override
    public void start(Map<String, String> config) {
      topic = config.get("topic");
    }

    @Override
    public List<SourceRecord> poll() throws InterruptedException {
      Await.pause(Duration.ofSeconds(1));
      Map<String, String> position = Map.of("topic", topic);
      return List.of(new SourceRecord(position, position, topic, Schema.STRING_SCHEMA, "hello"));
    }

    @Override
    public void stop() {}

    @Override
    public String version() {
      return "1";
    }
  }

  /** Discards what it reads. */
  public static final class Sink extends SinkConnector {
    @Override
    public void start(Map<String, String> config) {}

    @Override
    public Class<? extends Task> taskClass() {
      return Reader.class;
    }

    @Override
    public List<Map<String, String>> taskConfigs(int maxTasks) {
      return List.of(Map.of());
    }

    @Override
    public void stop() {}

    @Override
    public ConfigDef config() {
      return new ConfigDef();
    }

    @Override
    public String version() {
      return "1";
    }
  }

  /** The task of {@link Sink}. */
  public static final class Reader extends SinkTask {
    @Override
    public void start(Map<String, String> config) {}

    @Override
    public void put(Collection<SinkRecord> records) {}

    @Override
    public void stop() {}

    @Override
    public String version() {
      return "1";
    }
  }
}
