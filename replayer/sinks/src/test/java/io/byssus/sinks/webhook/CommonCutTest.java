package io.byssus.sinks.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.DefinitionName;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.Cut;
import io.byssus.tables.TableInput;
import io.byssus.tables.cuts.CutInput;
import io.byssus.tables.cuts.Mark;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
final class CommonCutTest {
  private static EmbeddedKafka broker;
  private static KafkaClients kafka;
  private static Topics topics;
  private static Producer<byte[], byte[]> producer;
  private static int generations;

  private final Input aggregate = new Input(TableInput.AGGREGATE);
  private final Input view = new Input(TableInput.VIEW);

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    broker = EmbeddedKafka.start(folder);
    kafka = new KafkaClients(broker.bootstrapServers());
    topics = kafka.topics("test");
    producer = kafka.producer("test", Map.of());
  }

  @AfterAll
  static void stop() throws Exception {
    producer.close();
    topics.close();
    broker.close();
  }

  @Test
  void idleInputsPassWithoutARequestIfTheirSharedTablesAreEqual() {
    aggregate.publish().mark(Map.of("orders", 7L));
    view.publish().mark(Map.of("orders", 7L, "customers", 3L));
    try (CommonCut cut = open()) {
      assertTrue(cut.getAsBoolean());
    }
    assertEquals(List.of(), view.requests());
  }

  @Test
  void earlierMarksDoNotCountAndBusyInputsMayMeetAtDifferentTimes() {
    aggregate.mark(Map.of("orders", 1L)).mark(Map.of("orders", 2L));
    view.mark(Map.of("orders", 1L));
    try (CommonCut cut = open()) {
      assertFalse(cut.getAsBoolean());
      view.mark(Map.of("orders", 4L)).mark(Map.of("orders", 6L));
      assertFalse(cut.getAsBoolean());
      aggregate.mark(Map.of("orders", 4L)).mark(Map.of("orders", 5L));
      assertTrue(cut.getAsBoolean());
    }
  }

  @Test
  void aViewThatHasPublishedAfterItsLastMarkIsAskedForAnother() {
    aggregate.mark(Map.of("orders", 1L));
    view.mark(Map.of("orders", 1L)).publish();
    try (CommonCut cut = open()) {
      assertFalse(cut.getAsBoolean());
      assertEquals(List.of(view.results.topic()), view.requests());
      assertEquals(List.of(), aggregate.requests());
      view.mark(Map.of("orders", 2L));
      aggregate.mark(Map.of("orders", 2L));
      assertTrue(cut.getAsBoolean());
    }
  }

  private CommonCut open() {
    return new CommonCut(aggregate.input, view.input, topics, kafka, Clock.systemUTC());
  }

  private static final class Input {
    final CutInput input;
    final TopicPartition results;

    Input(String kind) {
      var table = TableInput.derived(new DefinitionName(kind, "totals"));
      ChangeTopics names = TableInput.topics("test", table.from(), ++generations);
      input =
          new CutInput(
              table.from(),
              names,
              Map.of(table.table(), ColumnUse.WHOLE_ROWS),
              true,
              Set.of(ChangeTopics.of("test", "shop", 0)));
      results = new TopicPartition(names.topic(table.table()), 0);
      topics.create(names.cuts(), 1, Map.of());
      topics.create(results.topic(), 1, Map.of());
    }

    Input publish() {
      return send(new ProducerRecord<>(results.topic(), new byte[1], new byte[1]));
    }

    Input mark(Map<String, Long> offsets) {
      Map<String, Mark.Root> roots = new HashMap<>();
      offsets.forEach(
          (topic, offset) ->
              roots.put(topic, new Mark.Root(List.of(offset), ColumnUse.WHOLE_ROWS)));
      long end = topics.ends(List.of(results)).get(results);
      return send(
          new Mark(Map.of(results.topic(), List.of(end)), roots, 0).toRecord(input.topics()));
    }

    private Input send(ProducerRecord<byte[], byte[]> record) {
      Topics.get(producer.send(record), "write to " + record.topic());
      return this;
    }

    List<String> requests() {
      var cuts = new TopicPartition(input.topics().cuts(), 0);
      List<String> requested = new ArrayList<>();
      try (var reader = new TopicReader(kafka, "test")) {
        reader.scan(
            cuts,
            0,
            reader.end(cuts),
            record -> {
              requested.addAll(Cut.requested(record));
              return true;
            });
      }
      return requested;
    }
  }
}
