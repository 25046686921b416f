package io.byssus.tables.migrations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.DefinitionName;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.runtime.kafka.WriteOnceRecord;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.plan.Atomicity;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
final class ReleasedPlansTest {
  @Test
  void servedGenerationsKeepTheirDecisionsWithoutTheirResultTopics(@TempDir Path folder)
      throws Exception {
    try (EmbeddedKafka broker = EmbeddedKafka.start(folder)) {
      var kafka = new KafkaClients(broker.bootstrapServers());
      try (Topics topics = kafka.topics("test")) {
        WriteOnceRecord.of(kafka, topics, "test.signals.a.7.atomicity")
            .propose("{\"atomicity\": \"TRANSACTION\"}".getBytes(UTF_8));
        WriteOnceRecord.of(kafka, topics, "test.sink.a.7.marks", "series")
            .propose("3".getBytes(UTF_8));
        var plans = new ReleasedPlans("test", kafka, topics, _ -> Optional.empty());

        TableGeneration total = generation("Aggregate", GenerationState.SERVING);
        assertTrue(plans.hasBegun(total));
        assertEquals(Atomicity.TRANSACTION, plans.read(total).orElseThrow().atomicity());
        TableGeneration webhook = generation("Sink", GenerationState.KEPT);
        assertTrue(plans.hasBegun(webhook));
        assertEquals(Map.of("series", 3L), plans.read(webhook).orElseThrow().decisions());

        TableGeneration building = generation("Aggregate", GenerationState.BUILDING);
        assertFalse(plans.hasBegun(building));
        assertThrows(KafkaException.class, () -> plans.read(building));
      }
    }
  }

  private static TableGeneration generation(String kind, GenerationState state) {
    return new TableGeneration(
        new DefinitionName(kind, "a"),
        Generation.newBuilder().setNumber(7).setState(state).build());
  }
}
