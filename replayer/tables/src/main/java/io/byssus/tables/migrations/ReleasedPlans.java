package io.byssus.tables.migrations;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.expressions.JsonValues;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.runtime.kafka.WriteOnceRecord;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import io.byssus.tables.plan.Atomicity;
import io.byssus.tables.plan.GenerationPlan;
import io.byssus.tables.plan.Weakness;
import io.byssus.tables.types.StoredTypes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.KafkaException;

/**
 * Builds the plan of a generation that an earlier release began. Those releases stored each
 * decision in a topic or a row before they created the topics for results, and stored nothing for a
 * decision that they did not make. The methods block.
 */
public record ReleasedPlans(String cluster, KafkaClients kafka, Topics topics, LayoutRows layouts) {
  /**
   * Whether a generation may have processed input. One that has not is planned again, whatever was
   * stored for it. A frozen one may have lost its topics, and then has the default decisions.
   */
  public boolean hasBegun(TableGeneration generation) {
    String results = "results." + generation.definition().name();
    return generation.frozen()
        || generation.state() == GenerationState.SERVING
        || generation.state() == GenerationState.KEPT
        || switch (generation.definition().kind()) {
          // A view's types follow from its layout, so stored types must keep that.
          case TableInput.VIEW ->
              StoredTypes.of(generation.stored()).isPresent() || exists(generation, results);
          case TableInput.SINK -> exists(generation, "changes");
          default -> exists(generation, results);
        };
  }

  /** The plan of a generation that {@link #hasBegun}; empty if a webhook has no series yet. */
  public Optional<GenerationPlan> read(TableGeneration generation) {
    Optional<StoredTypes> types = StoredTypes.of(generation.stored());
    return switch (generation.definition().kind()) {
      case TableInput.VIEW -> Optional.of(view(generation, types));
      case TableInput.SINK ->
          WriteOnceRecord.of(kafka, topics, topic(generation, "marks"), "series")
              .find()
              .map(series -> Long.valueOf(new String(series, UTF_8)))
              .map(series -> GenerationPlan.of(types, Map.of("series", series)));
      default -> Optional.of(signal(generation, types));
    };
  }

  private GenerationPlan view(TableGeneration view, Optional<StoredTypes> types) {
    Map<String, Object> layout =
        layouts
            .read(
                "_rows-" + view.definition().name() + "-" + Integer.toUnsignedString(view.number()))
            .map(JsonValues::readObject)
            .orElseGet(HashMap::new);
    return new GenerationPlan(
        types,
        layout.remove("atomicity") instanceof String mode ? Atomicity.valueOf(mode) : Atomicity.ROW,
        layout.remove("row_reason") instanceof String reason
            ? Weakness.parse(reason)
            : Optional.empty(),
        layout.remove("marks") != null,
        layout);
  }

  private GenerationPlan signal(TableGeneration generation, Optional<StoredTypes> types) {
    // A broker that reports the results also reports the decisions, which were created earlier.
    Set<String> existing = topics.names();
    String results = topic(generation, "results." + generation.definition().name());
    if (generation.building() && !generation.frozen() && !existing.contains(results)) {
      throw new KafkaException("not every broker reports the new topic " + results + " yet");
    }
    Map<String, Object> decisions = new HashMap<>();
    Optional<Map<String, Object>> retraction = decision(generation, "retraction", existing);
    if (retraction.isEmpty()
        && !generation.frozen()
        && existing.contains(topic(generation, "retraction"))) {
      throw new IllegalStateException(
          "the topic %s has lost its record; apply a changed definition to build a new generation"
              .formatted(topic(generation, "retraction")));
    }
    retraction.ifPresent(fields -> decisions.put("retraction", fields));
    decision(generation, "inheritance", existing)
        .ifPresent(fields -> decisions.put("inheritance", fields));
    Map<String, Object> mode = decision(generation, "atomicity", existing).orElse(Map.of());
    decisions.put("forced", mode.getOrDefault("forced", false));
    boolean gated = Atomicity.TRANSACTION.name().equals(mode.get("atomicity"));
    return new GenerationPlan(
        types,
        gated ? Atomicity.TRANSACTION : Atomicity.ROW,
        mode.get("input") instanceof String input
            ? Optional.of(new Weakness(input, (String) mode.get("reason")))
            : Optional.empty(),
        gated,
        decisions);
  }

  private Optional<Map<String, Object>> decision(
      TableGeneration generation, String name, Set<String> existing) {
    return Optional.of(topic(generation, name))
        .filter(existing::contains)
        .flatMap(topic -> WriteOnceRecord.of(kafka, topics, topic).read())
        .map(JsonValues::readObject);
  }

  private boolean exists(TableGeneration generation, String name) {
    return topics.describe(topic(generation, name)).isPresent();
  }

  private String topic(TableGeneration generation, String name) {
    return TableInput.topics(cluster, generation.definition(), generation.number()).prefix() + name;
  }
}
