package io.byssus.demo;

import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Writes requests into a topic, as a web server's log would, and kills a replayer in between. */
final class RequestsStep {
  private static final String TOPIC = "requests";

  private final DemoScreen screen;
  private final Summary summary;
  private final Map<String, Object> kafka;

  RequestsStep(DemoScreen screen, Summary summary, String kafka) {
    this.screen = screen;
    this.summary = summary;
    this.kafka = Map.of("bootstrap.servers", kafka);
  }

  void createTopic() throws InterruptedException {
    try (Admin admin = Admin.create(kafka)) {
      admin
          .createTopics(List.of(new NewTopic(TOPIC, Optional.of(2), Optional.empty())))
          .all()
          .get();
      // It answers before the broker hosts it, and the first records would be lost.
      admin
          .listOffsets(
              Map.of(
                  new TopicPartition(TOPIC, 0), OffsetSpec.latest(),
                  new TopicPartition(TOPIC, 1), OffsetSpec.latest()))
          .all()
          .get();
    } catch (ExecutionException e) {
      throw new CheckFailed("the topic was not created: " + e.getCause().getMessage(), e);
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
    cluster.start(killed);
    screen.line(String.format("%,d requests written", requests.size()));
    summary.measured("requests written, with a killed replayer", System.nanoTime() - begin);
  }

  /** Every tenth comes twice, as from a log that is read again after a fault. */
  private void send(List<WebRequest> requests) {
    AtomicReference<Exception> failure = new AtomicReference<>();
    var bytes = new ByteArraySerializer();
    try (var producer = new KafkaProducer<>(kafka, bytes, bytes)) {
      for (WebRequest request : requests) {
        for (int copies = request.id() % 10 == 0 ? 2 : 1; copies > 0; copies--) {
          producer.send(
              new ProducerRecord<>(TOPIC, request.toJson()),
              (written, failed) -> failure.compareAndSet(null, failed));
        }
      }
    }
    if (failure.get() != null) {
      throw new CheckFailed("a request was not written: " + failure.get(), failure.get());
    }
  }
}
