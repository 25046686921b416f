package io.byssus.signals.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.byssus.kafka.EmbeddedKafka;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.events.HistoryFolder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(120)
final class HistoryCopyTest {
  private static final String TOPIC = "test.history-0";

  @TempDir private Path folder;

  @Test
  void eachEventIsCopiedOnceAlthoughTheGroupLosesItsOffsets() throws Exception {
    List<String> events = IntStream.range(0, 12_000).mapToObj(i -> "{\"n\":" + i + "}").toList();
    Path files = Files.createDirectory(folder.resolve("history"));
    Files.write(files.resolve("a.jsonl"), events.subList(0, 11_000));
    Files.write(files.resolve("b.jsonl"), events.subList(11_000, 12_000));
    try (var broker = EmbeddedKafka.start(folder.resolve("kafka"));
        Topics topics = new KafkaClients(broker.bootstrapServers()).topics("test")) {
      var kafka = new KafkaClients(broker.bootstrapServers());
      List<TopicPartition> partitions = topics.create(TOPIC, 4, Map.of());
      LongConsumer stopWithinAFile =
          copied -> {
            if (copied >= 5_000) {
              throw new CancellationException();
            }
          };
      assertThrows(CancellationException.class, () -> copy(topics, kafka, files, stopWithinAFile));
      topics.deleteGroups(TOPIC::equals);
      copy(topics, kafka, files, copied -> {});
      topics.deleteGroups(TOPIC::equals);
      copy(topics, kafka, files, copied -> {});

      List<String> found = new ArrayList<>();
      try (var reader = new TopicReader(kafka, "test")) {
        reader.scanAll(partitions, record -> found.add(new String(record.value(), UTF_8)));
      }
      assertEquals(events.size(), found.size());
      assertEquals(Set.copyOf(events), Set.copyOf(found));
    }
  }

  private static void copy(Topics topics, KafkaClients kafka, Path files, LongConsumer copied)
      throws InterruptedException {
    var history = new HistoryFolder(Optional.of(files));
    var source = new HistoryCopy(topics, kafka, history, history.find(List.of("*.jsonl")));
    try (var copy =
        new SharedCopy(topics, kafka, TOPIC, topics.partitions(TOPIC), source, copied)) {
      copy.run();
    }
  }
}
