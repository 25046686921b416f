package io.byssus.bench.flink;

import io.byssus.clustermap.Threads;
import io.byssus.runtime.Await;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Runs the benchmark's cases as Flink jobs, one at a time. They share a JVM, as Byssus's
 * definitions do, so that compiled code stays warm. It exits if a job fails.
 *
 * <p>Arguments: {@code KAFKA DISPATCHER PARALLELISM FILE}. The file is empty, or names the job to
 * run as {@code COMPUTATION NAME LISTINGS}. NAME is its topic and the namespace of its results.
 */
public final class FlinkMain {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(1);

  private final String kafka;
  private final String dispatcher;
  private final int parallelism;
  private final Path file;

  private FlinkMain(String[] args) {
    kafka = args[0];
    dispatcher = args[1];
    parallelism = Integer.parseInt(args[2]);
    file = Path.of(args[3]);
  }

  public static void main(String[] args) {
    Threads.start("exit-with-stdin", FlinkMain::exitWithParent);
    try {
      var main = new FlinkMain(args);
      while (true) {
        main.run(Await.value(Await.FOREVER, POLL_INTERVAL, main::wanted, job -> !job.isEmpty()));
      }
    } catch (Exception | LinkageError e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }

  private static void exitWithParent() {
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      // A broken pipe also means that the parent has exited.
    }
    Runtime.getRuntime().halt(0);
  }

  private String wanted() throws IOException {
    return Files.readString(file);
  }

  private void run(String job) throws Exception {
    String[] words = job.split(" ");
    var env = StreamExecutionEnvironment.createLocalEnvironment(parallelism, settings());
    env.enableCheckpointing(CHECKPOINT_INTERVAL.toMillis());
    compute(env, words[0], words[1], words[2]).sinkTo(new ByssusSink(dispatcher));
    JobClient client = env.executeAsync(words[1]);
    CompletableFuture<?> result = client.getJobExecutionResult();
    Await.until(Await.FOREVER, POLL_INTERVAL, () -> result.isDone() || !wanted().equals(job));
    if (result.isDone()) {
      throw new IllegalStateException("the job has ended: " + result.get());
    }
    client.cancel().get();
    result.handle((ended, cancelled) -> null).get();
  }

  private Configuration settings() {
    Configuration config = new Configuration();
    config.setString("state.backend.type", "rocksdb");
    config.setString("state.backend.rocksdb.use-bloom-filter", "true");
    config.setString("execution.checkpointing.incremental", "true");
    config.setString(
        "execution.checkpointing.dir", file.resolveSibling("saved").toUri().toString());
    config.setString("taskmanager.memory.managed.size", "512m");
    config.setString("pipeline.object-reuse", "true");
    config.setString("pipeline.generic-types", "false");
    config.setString("restart-strategy.type", "none");
    config.setString("jobmanager.bind-host", "127.0.0.1");
    config.setString("taskmanager.bind-host", "127.0.0.1");
    config.setString("rest.bind-address", "127.0.0.1");
    config.setString("rest.bind-port", "0");
    return config;
  }

  private DataStream<Row> compute(
      StreamExecutionEnvironment env, String computation, String name, String listings) {
    DataStream<Event> events = read(env, name);
    return switch (computation) {
      case "SIGNAL" ->
          events
              .filter(event -> event.status == 200)
              .map(event -> Row.signal(name, event, event.url));
      case "SESSION" -> events.keyBy(event -> event.user).process(new Sessions(name));
      case "WINDOWS" -> events.keyBy(event -> event.user).process(new Windows(name));
      case "JOIN" ->
          events
              .connect(read(env, listings))
              .keyBy(event -> event.listing, listing -> listing.listing)
              .process(new Join(name));
      default -> throw new IllegalArgumentException("unknown computation " + computation);
    };
  }

  private DataStream<Event> read(StreamExecutionEnvironment env, String topic) {
    KafkaSource<Event> source =
        KafkaSource.<Event>builder()
            .setBootstrapServers(kafka)
            .setTopics(topic)
            .setGroupId("flink-" + topic)
            .setStartingOffsets(OffsetsInitializer.earliest())
            .setValueOnlyDeserializer(new Event.Json())
            .build();
    return env.fromSource(source, WatermarkStrategy.noWatermarks(), topic);
  }
}
