package io.byssus.demo;

import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Replication;
import io.byssus.runtime.kafka.Topics;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Writes requests into a topic, as a web server's log would, and kills a replayer in between. */
final class RequestsStep {
  private static final String TOPIC = "requests";

  private final DemoScreen screen;
  private final KafkaClients kafka;

  RequestsStep(DemoScreen screen, String kafka) {
    this.screen = screen;
    this.kafka = new KafkaClients(kafka);
  }

  void createTopic() {
    try (Topics topics = kafka.topics("demo")) {
      topics.create(TOPIC, 2, Map.of(), Replication.BROKER_DEFAULT);
    }
  }

  void run(ClusterProcesses cluster, List<WebRequest> requests)
      throws IOException, InterruptedException {
    long begin = System.nanoTime();
    int half = requests.size() / 2;
    send(requests.subList(0, half));
    String killed = cluster.nodes(NodeRole.REPLAYER).get(0);
    cluster.process(killed).kill();
    screen.line("killed " + killed);
    send(requests.subList(half, requests.size()));
    cluster.startEmbedded(killed);
    screen.line(String.format("wrote %,d web requests to Kafka", requests.size()));
    screen.measured(
        "writing the web requests to Kafka (one replayer killed)", System.nanoTime() - begin);
  }

  /** Every tenth comes twice, as from a log that is read again after a fault. */
  private void send(List<WebRequest> requests) {
    AtomicReference<Exception> failure = new AtomicReference<>();
    try (var producer = kafka.producer("demo-requests", Map.of())) {
      for (WebRequest request : requests) {
        for (int copies = request.id() % 10 == 0 ? 2 : 1; copies > 0; copies--) {
          var _ =
              producer.send(
                  new ProducerRecord<>(TOPIC, request.toJson()),
                  (written, failed) -> failure.compareAndSet(null, failed));
        }
      }
    }
    if (failure.get() != null) {
      throw new CheckFailed(
          "failed to write a web request to Kafka: " + failure.get(), failure.get());
    }
  }
}
