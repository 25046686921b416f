package io.byssus.replayer;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** A connector that is not on the class path: compiled by the test, and packed as others pack. */
final class PluginJar {
  static final String CONNECTOR = "org.example.CountingSource";

  private static final String SHARED_SERVICE = "org/junit/platform/engine/TestEngine.class";

  private static final String SOURCE =
      """
      package org.example;
      import java.util.List;
      import java.util.Map;
      import org.apache.kafka.common.config.ConfigDef;
      import org.apache.kafka.connect.connector.Task;
      import org.apache.kafka.connect.data.Schema;
      import org.apache.kafka.connect.source.*;
      public class CountingSource extends SourceConnector {
        private Map<String, String> config;
        public void start(Map<String, String> given) { config = given; }
        public Class<? extends Task> taskClass() { return Counting.class; }
        public List<Map<String, String>> taskConfigs(int most) { return List.of(config); }
        public void stop() {}
        public ConfigDef config() { return new ConfigDef(); }
        public String version() { return "1"; }
        public static class Counting extends SourceTask {
          private static final Map<String, String> HERE = Map.of("counter", "only");
          private String word;
          private long last;
          public void start(Map<String, String> config) {
            // The class path has providers too, which implement its own copy of the interface.
            java.util.ServiceLoader.load(org.junit.platform.engine.TestEngine.class).forEach(e -> {});
            word = config.get("word");
            Map<String, Object> offset = context.offsetStorageReader().offset(HERE);
            last = offset == null ? 0 : (Long) offset.get("last");
          }
          public List<SourceRecord> poll() throws InterruptedException {
            Thread.sleep(20);
            last++;
            return List.of(new SourceRecord(
                HERE, Map.of("last", last), "counted", 0, Schema.STRING_SCHEMA, word,
                Schema.INT64_SCHEMA, last));
          }
          public void stop() {}
          public String version() { return "1"; }
        }
      }
      """;

  private PluginJar() {}

  /** Writes the jar into a folder of its own in a plugins folder. */
  static void write(Path plugins) throws IOException {
    Path classes = Files.createTempDirectory(plugins.getParent(), "classes");
    Path source = Files.writeString(classes.resolve("CountingSource.java"), SOURCE);
    int failed =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                null,
                null,
                "-proc:none",
                "-classpath",
                System.getProperty("java.class.path"),
                "-d",
                classes.toString(),
                source.toString());
    if (failed != 0) {
      throw new IOException("the connector does not compile");
    }
    Path folder = Files.createDirectories(plugins.resolve("counting"));
    try (OutputStream file = Files.newOutputStream(folder.resolve("counting.jar"));
        JarOutputStream jar = new JarOutputStream(file);
        Stream<Path> compiled = Files.list(classes.resolve("org/example"))) {
      for (Path one : compiled.toList()) {
        add(jar, "org/example/" + one.getFileName(), Files.readAllBytes(one));
      }
      // Like Debezium's connectors, it brings a library that the replayer has too.
      try (InputStream service = PluginJar.class.getResourceAsStream("/" + SHARED_SERVICE)) {
        add(jar, SHARED_SERVICE, service.readAllBytes());
      }
      add(
          jar,
          "META-INF/services/org.apache.kafka.connect.source.SourceConnector",
          CONNECTOR.getBytes(StandardCharsets.UTF_8));
    }
  }

  private static void add(JarOutputStream jar, String name, byte[] content) throws IOException {
    jar.putNextEntry(new JarEntry(name));
    jar.write(content);
    jar.closeEntry();
  }
}
