package io.byssus.cli.definitions;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.byssus.client.definitions.AppliedDefinition;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.Freshness;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.GenerationInput;
import io.byssus.client.definitions.Guarantee;
import io.byssus.client.definitions.PartDescription;
import io.byssus.expressions.JsonValues;
import io.byssus.tables.types.StoredTypes;
import java.util.TreeMap;

/** Definitions as programs read them. */
final class DefinitionJson {
  private DefinitionJson() {}

  static ObjectNode of(AppliedDefinition applied) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("kind", applied.definition().kind());
    object.put("name", applied.definition().name());
    object.put("change", applied.change().name());
    object.put("in_place", applied.inPlace());
    applied
        .definition()
        .current()
        .ifPresent(generation -> object.put("generation", generation.number()));
    ArrayNode warnings = object.putArray("warnings");
    applied.warnings().forEach(warnings::add);
    return object;
  }

  static ObjectNode of(DefinitionDescription definition) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("kind", definition.kind());
    object.put("name", definition.name());
    definition.table().ifPresent(table -> object.put("table", table));
    definition.pause().ifPresent(pause -> object.put("paused_since", pause.since().toString()));
    definition
        .pause()
        .flatMap(DefinitionDescription.Pause::reason)
        .ifPresent(why -> object.put("pause_reason", why));
    ArrayNode generations = object.putArray("generations");
    definition.generations().forEach(each -> generations.add(generation(each)));
    definition.reads().forEach(each -> put(object.withArrayProperty("reads").addObject(), each));
    definition.writes().forEach(each -> put(object.withArrayProperty("writes").addObject(), each));
    return object;
  }

  private static void put(ObjectNode object, DefinitionDescription.Endpoint endpoint) {
    object.put("type", endpoint.type()).put("name", endpoint.name());
    if (!endpoint.source().isEmpty()) {
      object.put("source", endpoint.source());
    }
  }

  private static void put(ObjectNode object, Freshness freshness) {
    object.put("as_of", freshness.asOf().map(Object::toString).orElse(null));
    object.put("staleness_seconds", freshness.staleness().toMillis() / 1e3);
    freshness.heldBy().ifPresent(obstacle -> object.put("held_by", obstacle));
  }

  private static void put(ObjectNode object, Guarantee guarantee) {
    object.put("atomicity", guarantee.atomicity());
    guarantee
        .weakenedBy()
        .ifPresent(input -> object.put("weakened_by", input).put("reason", guarantee.reason()));
  }

  private static ObjectNode generation(GenerationDescription generation) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("generation", generation.number());
    object.put("state", generation.state().name());
    object.put("frozen", generation.frozen());
    generation.stopReason().ifPresent(reason -> object.put("stopped", reason));
    generation.failure().ifPresent(error -> object.put("failing", error));
    object.put("applied", generation.applied().toString());
    generation.author().ifPresent(author -> object.put("author", author));
    generation.keptUntil().ifPresent(until -> object.put("kept_until", until.toString()));
    generation.freshness().ifPresent(known -> put(object.putObject("freshness"), known));
    generation.guarantee().ifPresent(one -> put(object.putObject("guarantee"), one));
    ArrayNode inputs = object.putArray("inputs");
    generation.inputs().forEach(input -> inputs.add(input(input)));
    ObjectNode namespaces = object.putObject("namespaces");
    new TreeMap<>(generation.namespaces()).forEach(namespaces::put);
    StoredTypes.of(generation.types())
        .map(types -> JsonValues.Written.of(types.results().row().toJson()).json())
        .ifPresent(columns -> object.putRawValue("columns", new RawValue(columns)));
    ArrayNode parts = object.putArray("parts");
    generation.parts().forEach(part -> parts.add(part(part)));
    object.put("yaml", generation.yaml());
    return object;
  }

  private static ObjectNode input(GenerationInput input) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("kind", input.kind());
    object.put("name", input.name());
    object.put("generation", input.generation());
    return object;
  }

  private static ObjectNode part(PartDescription part) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("node", part.nodeId());
    object.put("part", part.part());
    object.put("role", part.role()).put("state", part.state()).put("reason", part.reason());
    object.put("running", part.running());
    object.put("error", part.error());
    object.put("records", part.records());
    part.recordsPerSecond().ifPresent(rate -> object.put("records_per_second", rate));
    object.put("lag_records", part.lagRecords());
    object.put("progress", part.progress());
    ArrayNode warnings = object.putArray("warnings");
    part.warnings().forEach(warnings::add);
    return object;
  }
}
