package io.byssus.systemtests.compat;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;

/**
 * A third-party connector: copies the lines of a file to a topic. Its offset is the number of
 * copied lines, so a lost offset shows as repeated lines.
 */
public final class FileLinesConnector extends SourceConnector {
  private Map<String, String> configuration;

  /** Packs the connector into a jar in a replayer's plug-in folder. */
  static void install(Path plugins) {
    try (JarOutputStream out =
        new JarOutputStream(
            Files.newOutputStream(Files.createDirectories(plugins).resolve("file-lines.jar")))) {
      out.putNextEntry(new JarEntry("META-INF/services/" + SourceConnector.class.getName()));
      out.write(FileLinesConnector.class.getName().getBytes(UTF_8));
      for (Class<?> type : List.of(FileLinesConnector.class, LinesTask.class)) {
        String entry = type.getName().replace('.', '/') + ".class";
        out.putNextEntry(new JarEntry(entry));
        try (InputStream in = type.getResourceAsStream("/" + entry)) {
          in.transferTo(out);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void start(Map<String, String> given) {
    configuration = given;
  }

  @Override
  public Class<? extends Task> taskClass() {
    return LinesTask.class;
  }

  @Override
  public List<Map<String, String>> taskConfigs(int maxTasks) {
    return List.of(configuration);
  }

  @Override
  public void stop() {}

  @Override
  public ConfigDef config() {
    return new ConfigDef()
        .define("file", ConfigDef.Type.STRING, ConfigDef.Importance.HIGH, "The file to read.")
        .define("topic", ConfigDef.Type.STRING, ConfigDef.Importance.HIGH, "The topic to write.");
  }

  @Override
  public String version() {
    return "1";
  }

  /** The connector's only task. */
  public static final class LinesTask extends SourceTask {
    private static final Map<String, String> PARTITION = Map.of("source", "file");
    private static final long POLL_MILLIS = 200;

    private Path file;
    private String topic;
    private int copied;

    @Override
    public void start(Map<String, String> configuration) {
      file = Path.of(configuration.get("file"));
      topic = configuration.get("topic");
      Map<String, Object> offset = context.offsetStorageReader().offset(PARTITION);
      copied = offset == null ? 0 : ((Number) offset.get("copied")).intValue();
    }

    @Override
    public List<SourceRecord> poll() throws InterruptedException {
      Thread.sleep(POLL_MILLIS);
      List<SourceRecord> records = new ArrayList<>();
      try {
        List<String> lines = Files.readAllLines(file);
        for (String line : lines.subList(copied, lines.size())) {
          copied++;
          records.add(
              new SourceRecord(
                  PARTITION, Map.of("copied", copied), topic, 0, Schema.STRING_SCHEMA, line));
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return records;
    }

    @Override
    public void stop() {}

    @Override
    public String version() {
      return "1";
    }
  }
}
