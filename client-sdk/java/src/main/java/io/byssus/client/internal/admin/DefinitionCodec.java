package io.byssus.client.internal.admin;

import io.byssus.client.definitions.AppliedDefinition;
import io.byssus.client.definitions.DefinitionChange;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.DefinitionProblem;
import io.byssus.client.definitions.Freshness;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.GenerationInput;
import io.byssus.client.definitions.GenerationState;
import io.byssus.client.definitions.Guarantee;
import io.byssus.client.definitions.PartDescription;
import io.byssus.client.definitions.Trial;
import io.byssus.proto.definitions.v1.Definition;
import io.byssus.proto.definitions.v1.Endpoint;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationProblem;
import io.byssus.proto.definitions.v1.GenerationProblemKind;
import io.byssus.proto.definitions.v1.GenerationStatus;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.TryDefinitionResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/** From the messages of the definitions API to the values that users see. */
public final class DefinitionCodec {
  private DefinitionCodec() {}

  public static AppliedDefinition applied(
      io.byssus.proto.definitions.v1.AppliedDefinition applied) {
    return new AppliedDefinition(
        definition(applied.getDefinition()),
        change(applied.getChange()),
        applied.getWarningsList(),
        applied.getInPlace(),
        applied.getSchemaProblemsList().stream()
            .map(each -> new DefinitionProblem(each.getLine(), each.getColumn(), each.getText()))
            .toList(),
        text(applied.getUnchecked()));
  }

  public static Trial trial(TryDefinitionResponse trial) {
    List<Trial.Result> results =
        trial.getResultsList().stream()
            .map(
                each ->
                    new Trial.Result(
                        each.getKey().getPartitionKey(),
                        each.getKey().getSortKey(),
                        text(each.getJson()),
                        each.getBytes(),
                        text(each.getOmitted()),
                        each.getFailuresList()))
            .toList();
    return new Trial(trial.getKind(), trial.getName(), results, trial.getWarningsList());
  }

  private static Optional<String> text(String field) {
    return Optional.of(field).filter(text -> !text.isEmpty());
  }

  private static DefinitionChange change(io.byssus.proto.definitions.v1.DefinitionChange change) {
    return switch (change) {
      case CREATED -> DefinitionChange.CREATED;
      case CHANGED -> DefinitionChange.CHANGED;
      case UNCHANGED -> DefinitionChange.UNCHANGED;
      case DEFINITION_CHANGE_UNSPECIFIED, UNRECOGNIZED -> DefinitionChange.UNKNOWN;
    };
  }

  public static DefinitionDescription definition(Definition definition) {
    return new DefinitionDescription(
        definition.getKind(),
        definition.getName(),
        definition.getGenerationsList().stream().map(DefinitionCodec::generation).toList(),
        endpoints(definition.getReadsList()),
        endpoints(definition.getWritesList()),
        Optional.of(definition.getTable()).filter(table -> !table.isEmpty()),
        Optional.of(definition.getPause())
            .filter(any -> definition.hasPause())
            .map(
                pause ->
                    new DefinitionDescription.Pause(
                        Instant.ofEpochMilli(pause.getSinceMs()),
                        Optional.of(pause.getAuthor()).filter(author -> !author.isEmpty()),
                        Optional.of(pause.getReason()).filter(reason -> !reason.isEmpty()))));
  }

  private static List<DefinitionDescription.Endpoint> endpoints(List<Endpoint> endpoints) {
    return endpoints.stream()
        .map(
            each ->
                new DefinitionDescription.Endpoint(
                    each.getType(), each.getName(), each.getSource()))
        .toList();
  }

  private static GenerationDescription generation(Generation generation) {
    List<GenerationInput> inputs =
        generation.getInputsList().stream()
            .map(each -> new GenerationInput(each.getKind(), each.getName(), each.getGeneration()))
            .toList();
    return new GenerationDescription(
        generation.getNumber(),
        state(generation.getState()),
        generation.getYaml(),
        Instant.ofEpochMilli(generation.getAppliedMs()),
        Optional.of(generation.getKeptUntilMs())
            .filter(millis -> millis > 0)
            .map(Instant::ofEpochMilli),
        inputs,
        generation.getNamespacesMap(),
        generation.getStatusList().stream().flatMap(DefinitionCodec::parts).toList(),
        generation.getFrozen(),
        Optional.of(generation.getAuthor()).filter(author -> !author.isEmpty()),
        generation.getProblemsList().stream()
            .filter(problem -> problem.getKind() == GenerationProblemKind.FAILING)
            .map(GenerationProblem::getDetail)
            .findFirst(),
        Optional.of(generation.getTypes())
            .filter(any -> generation.hasTypes())
            .map(types -> new GenerationDescription.Types(types.getResults(), types.getInputs())),
        Stream.concat(
                generation.getFirstServedMsMap().values().stream(),
                Stream.of(generation.getServedMs()))
            .filter(millis -> millis > 0)
            .min(Long::compare)
            .map(Instant::ofEpochMilli),
        Optional.of(generation.getFreshness())
            .filter(any -> generation.hasFreshness())
            .map(DefinitionCodec::freshness),
        Optional.of(generation.getGuarantee())
            .filter(any -> generation.hasGuarantee())
            .map(
                one ->
                    new Guarantee(
                        one.getAtomicity(),
                        Optional.of(one.getWeakenedBy()).filter(input -> !input.isEmpty()),
                        one.getReason())));
  }

  private static Freshness freshness(io.byssus.proto.definitions.v1.Freshness freshness) {
    return new Freshness(
        Optional.of(freshness.getAsOfMs()).filter(millis -> millis > 0).map(Instant::ofEpochMilli),
        Duration.ofMillis(freshness.getStalenessMs()),
        Optional.of(freshness.getHeldBy()).filter(obstacle -> !obstacle.isEmpty()));
  }

  private static GenerationState state(io.byssus.proto.definitions.v1.GenerationState state) {
    return switch (state) {
      case BUILDING -> GenerationState.BUILDING;
      case SERVING -> GenerationState.SERVING;
      case KEPT -> GenerationState.KEPT;
      case REMOVING -> GenerationState.REMOVING;
      case GENERATION_STATE_UNSPECIFIED, UNRECOGNIZED -> GenerationState.UNKNOWN;
    };
  }

  private static Stream<PartDescription> parts(GenerationStatus status) {
    return status.getPartsList().stream().map(part -> part(status.getNodeId(), part));
  }

  private static PartDescription part(String nodeId, PartStatus part) {
    return new PartDescription(
        nodeId,
        part.getPart(),
        part.getRunning(),
        part.getError(),
        part.getRecords(),
        part.getLagRecords(),
        part.getProgress(),
        part.getWarningsList(),
        part.getRefused(),
        part.hasRecordsPerSecond()
            ? OptionalDouble.of(part.getRecordsPerSecond())
            : OptionalDouble.empty(),
        part.getRole().name(),
        part.getState().name(),
        part.getReasonValue() == 0 ? "" : part.getReason().name());
  }
}
