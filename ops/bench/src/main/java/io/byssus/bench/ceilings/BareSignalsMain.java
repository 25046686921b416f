package io.byssus.bench.ceilings;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;

/**
 * What a user of Kafka Streams would write for a signal, as a process of its own: events of one
 * topic that count, by their users, into another. Exactly once, committed as often as a replayer
 * does with a backlog. Says {@code ready RUNNING} on standard output when it runs. Ends with its
 * standard input.
 */
public final class BareSignalsMain {
  private static final JsonMapper JSON = new JsonMapper();

  private BareSignalsMain() {}

  /** The arguments of this process. */
  public static List<String> arguments(String bootstrap, String from, String to) {
    return List.of(bootstrap, from, to);
  }

  public static void main(String[] args) throws IOException {
    Properties settings = new Properties();
    settings.put(StreamsConfig.APPLICATION_ID_CONFIG, "bare-signals");
    settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, args[0]);
    settings.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2);
    settings.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, 1_000);
    settings.put(StreamsConfig.producerPrefix("linger.ms"), 5);
    settings.put(StreamsConfig.consumerPrefix("auto.offset.reset"), "earliest");
    StreamsBuilder builder = new StreamsBuilder();
    builder.stream(args[1], Consumed.with(Serdes.ByteArray(), Serdes.ByteArray()))
        .mapValues(BareSignalsMain::read)
        .filter((key, event) -> event.path("status").asInt() == 200)
        .map((key, event) -> KeyValue.pair(key(event), value(event)))
        .to(args[2], Produced.with(Serdes.String(), Serdes.String()));
    KafkaStreams streams = new KafkaStreams(builder.build(), settings);
    streams.setStateListener(
        (now, before) -> {
          if (now == KafkaStreams.State.RUNNING) {
            System.out.println("ready " + now);
          }
        });
    streams.start();
    while (System.in.read() >= 0) {
      // Nobody writes: only the end counts.
    }
    Runtime.getRuntime().halt(0);
  }

  private static JsonNode read(byte[] event) {
    try {
      return JSON.readTree(event);
    } catch (IOException e) {
      throw new UncheckedIOException("the baseline read an event that is not valid JSON", e);
    }
  }

  private static String key(JsonNode event) {
    return JSON.createObjectNode()
        .put("user", event.path("user").asText())
        .put("at", event.path("time").asText() + "/" + event.path("id").asText())
        .toString();
  }

  private static String value(JsonNode event) {
    return JSON.createObjectNode().put("value", event.path("url").asText()).toString();
  }
}
