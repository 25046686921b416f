package io.byssus.dispatcher.definitions;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.DispatcherContext;
import io.byssus.definitions.family.ReplayerCalls;
import io.byssus.definitions.yaml.CheckedDefinition;
import io.byssus.definitions.yaml.PlacementSettings;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.FieldChecks;
import io.byssus.model.Limits;
import io.byssus.proto.definitions.v1.AppliedDefinition;
import io.byssus.proto.definitions.v1.DefinitionChange;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.TextProblem;
import io.byssus.proto.definitions.v1.TrialKey;
import io.byssus.proto.definitions.v1.TryDefinitionRequest;
import io.byssus.proto.definitions.v1.TryDefinitionResponse;
import io.byssus.proto.internal.v1.RunTrialRequest;
import io.byssus.proto.internal.v1.RunTrialResponse;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.proto.internal.v1.TrialServiceGrpc;
import io.byssus.runtime.config.ConfigProblem;
import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Has a replayer check or try the definitions of one text. Trials and dry runs connect only with
 * settings that are already in use, so they cause no connection to a new address.
 */
final class DefinitionTrials {
  private static final int MAX_KEYS = 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** A database that does not respond delays the result of a plain apply by this much. */
  private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(3);

  /** As {@link #APPLY_TIMEOUT}, for the check that can refuse a definition. */
  private static final Duration REFUSAL_TIMEOUT = Duration.ofSeconds(10);

  private final DispatcherContext context;
  private final List<StoredDefinition> stored;
  private final List<CheckedDefinition> definitions;

  /** Why {@link #refuseMismatches} could not check a definition. */
  private final Map<DefinitionName, String> unchecked = new HashMap<>();

  /**
   * @param stored all definitions, before the text is applied
   * @param definitions as the caller wrote them
   */
  DefinitionTrials(
      DispatcherContext context,
      List<StoredDefinition> stored,
      List<CheckedDefinition> definitions) {
    this.context = context;
    this.stored = stored;
    this.definitions = definitions;
  }

  /** Whether {@link #refuseMismatches} may have anything to check. */
  boolean canRefuse() {
    return definitions.stream().anyMatch(DefinitionTrials::isCheckedBeforeApply);
  }

  /**
   * Throws INVALID_REQUEST if a definition that would get a new generation does not fit its server.
   *
   * @param planned the result of a dry run
   * @param storable the definitions as they would be stored
   */
  void refuseMismatches(
      List<AppliedDefinition> planned, List<CheckedDefinition> storable, boolean dryRun) {
    Deadline deadline = deadline(REFUSAL_TIMEOUT, 0.5);
    List<TextProblem> problems = new ArrayList<>();
    for (AppliedDefinition each : planned) {
      CheckedDefinition definition = find(storable, each);
      DefinitionKind<Object> kind = DefinitionAccess.kindOf(definition.name());
      if (!isCheckedBeforeApply(definition) || !isEdited(each)) {
        continue;
      }
      List<Object> serving = servingSpecs(definition.name());
      if (serving.stream().anyMatch(spec -> kind.buildsSame(spec, definition.spec()))) {
        // The text only cancels a build.
        continue;
      }
      if (dryRun
          && serving.stream().noneMatch(spec -> kind.connectsSame(spec, definition.spec()))) {
        unchecked.put(definition.name(), "a dry run does not use new connection settings");
        continue;
      }
      try {
        RunTrialRequest.Builder request = request(definition).setCheckOnly(true);
        problems.addAll(problems(definition, call(definition, request, deadline)));
      } catch (ByssusException e) {
        unchecked.put(definition.name(), e.getMessage());
      }
    }
    refuse(problems);
  }

  /** Adds the result of its check to each definition that is not built yet. It never fails. */
  List<AppliedDefinition> check(List<AppliedDefinition> applied, boolean dryRun) {
    Deadline deadline = dryRun ? deadline(TIMEOUT, 0.8) : deadline(APPLY_TIMEOUT, 0.3);
    List<AppliedDefinition> checked = new ArrayList<>();
    for (AppliedDefinition each : applied) {
      CheckedDefinition definition = find(definitions, each);
      AppliedDefinition.Builder result = each.toBuilder().setCanTry(hasTrials(definition));
      result.setUnchecked(unchecked.getOrDefault(definition.name(), ""));
      if (hasTrials(definition) && needsBuild(each)) {
        try {
          RunTrialRequest.Builder request = request(definition).setCheckOnly(true);
          definitions.stream()
              .filter(other -> definition.inputs().contains(other.name()))
              .forEach(input -> request.addInputYamls(input.yaml()));
          result.addAllSchemaProblems(problems(definition, call(definition, request, deadline)));
        } catch (ByssusException e) {
          result.setUnchecked(e.getMessage());
        }
      }
      checked.add(result.build());
    }
    return checked;
  }

  private static CheckedDefinition find(List<CheckedDefinition> all, AppliedDefinition applied) {
    var name =
        new DefinitionName(applied.getDefinition().getKind(), applied.getDefinition().getName());
    return all.stream().filter(one -> one.name().equals(name)).findFirst().orElseThrow();
  }

  private static boolean isEdited(AppliedDefinition applied) {
    return applied.getChange() != DefinitionChange.UNCHANGED && !applied.getInPlace();
  }

  /** An unchanged definition may still wait for its migration. */
  private static boolean needsBuild(AppliedDefinition applied) {
    return isEdited(applied)
        || applied.getDefinition().getGenerationsList().stream()
            .anyMatch(each -> each.getState() == GenerationState.BUILDING);
  }

  TryDefinitionResponse run(TryDefinitionRequest request) {
    var fields = new FieldChecks();
    fields.atMost("keys", request.getKeysCount(), MAX_KEYS, "entries long");
    for (TrialKey key : request.getKeysList()) {
      fields.partitionKey("keys.partition_key", key.getPartitionKeyBytes());
      fields.atMost("keys", key.getSerializedSize(), Limits.MAX_KEY_BYTES, "bytes long");
    }
    fields.finish();
    CheckedDefinition definition = choose(request.getName());
    RunTrialResponse response =
        call(
            definition,
            request(definition).addAllKeys(request.getKeysList()),
            deadline(TIMEOUT, 0.9));
    refuse(problems(definition, response));
    return response.getTrial().toBuilder()
        .setKind(definition.name().kind())
        .setName(definition.name().name())
        .build();
  }

  private static void refuse(List<TextProblem> problems) {
    if (!problems.isEmpty()) {
      throw DefinitionProblems.refusal(
          problems.stream()
              .map(each -> new ConfigProblem(each.getLine(), each.getColumn(), each.getText()))
              .toList());
    }
  }

  private CheckedDefinition choose(String name) {
    List<CheckedDefinition> all = definitions.stream().filter(DefinitionTrials::hasTrials).toList();
    List<CheckedDefinition> named =
        all.stream().filter(each -> name.isEmpty() || each.name().name().equals(name)).toList();
    if (named.size() == 1) {
      return named.get(0);
    }
    throw all.isEmpty()
        ? ByssusException.invalid("yaml", "has no definition that can be tried, such as a View")
        : ByssusException.invalid(
            "name", "must select one of " + all.stream().map(each -> each.name().name()).toList());
  }

  private static boolean hasTrials(CheckedDefinition definition) {
    return DefinitionAccess.kindOf(definition.name()).hasTrials(definition.spec());
  }

  private static boolean isCheckedBeforeApply(CheckedDefinition definition) {
    return DefinitionAccess.kindOf(definition.name()).isCheckedBeforeApply(definition.spec());
  }

  private RunTrialRequest.Builder request(CheckedDefinition definition) {
    RunTrialRequest.Builder request = RunTrialRequest.newBuilder().setYaml(definition.yaml());
    for (DefinitionName input : definition.inputs()) {
      Generation running =
          running(input)
              .orElseThrow(
                  () ->
                      new ByssusException(
                          ErrorCode.DEFINITION_NOT_FOUND,
                          input + " is not running; apply or resume it first"));
      request
          .addInputsBuilder()
          .setKind(input.kind())
          .setName(input.name())
          .setGeneration(running.getNumber());
    }
    return request;
  }

  private List<Object> servingSpecs(DefinitionName name) {
    return stored.stream()
        .filter(each -> each.getKind().equals(name.kind()) && each.getName().equals(name.name()))
        .flatMap(each -> each.getGenerationsList().stream())
        .filter(each -> each.getState() == GenerationState.SERVING && !each.getFrozen())
        .flatMap(each -> StoredDefinitions.spec(name, each).stream())
        .toList();
  }

  /** The generation that a new reader would read. */
  private Optional<Generation> running(DefinitionName name) {
    return stored.stream()
        .filter(each -> each.getKind().equals(name.kind()) && each.getName().equals(name.name()))
        .filter(each -> !each.hasPause())
        .flatMap(each -> each.getGenerationsList().stream())
        .filter(
            each ->
                each.getState() == GenerationState.BUILDING
                    || each.getState() == GenerationState.SERVING)
        .filter(each -> !each.getFrozen())
        .max(Comparator.comparing(Generation::getNumber, Integer::compareUnsigned));
  }

  private RunTrialResponse call(
      CheckedDefinition definition, RunTrialRequest.Builder request, Deadline deadline) {
    var placement =
        PlacementSettings.of(definition.yaml(), DefinitionAccess.kindOf(definition.name()));
    try {
      return ReplayerCalls.any(
              context,
              placement.labels(),
              channel ->
                  TrialServiceGrpc.newBlockingStub(channel)
                      .withDeadline(deadline)
                      .runTrial(request.build()),
              failure ->
                  failure.code() == ErrorCode.NOT_LEADER || failure.code() == ErrorCode.OVERLOADED)
          .orElseThrow(
              () ->
                  new ByssusException(
                      ErrorCode.NO_REPLICA,
                      "no replayer that may run it is up; see 'byssus admin nodes'"));
    } catch (ByssusException e) {
      if (deadline.isExpired()) {
        throw new ByssusException(
            ErrorCode.DEADLINE_PASSED,
            "its tables were not read in time; check the database, or allow more time",
            e);
      }
      throw e.code() == ErrorCode.NOT_LEADER
          ? new ByssusException(ErrorCode.NO_REPLICA, e.getMessage(), e)
          : e;
    }
  }

  /** The problems with their lines in the whole text. */
  private static List<TextProblem> problems(
      CheckedDefinition definition, RunTrialResponse response) {
    return response.getProblemsList().stream()
        .map(
            each ->
                each.toBuilder()
                    .setLine(definition.line() + Math.max(0, each.getLine() - 1))
                    .build())
        .toList();
  }

  /** Ends after {@code limit}, or after a share of the caller's remaining time. */
  private static Deadline deadline(Duration limit, double share) {
    Deadline caller = Context.current().getDeadline();
    long left =
        caller == null
            ? Long.MAX_VALUE
            : (long) (share * caller.timeRemaining(TimeUnit.MILLISECONDS));
    return Deadline.after(Math.min(limit.toMillis(), left), TimeUnit.MILLISECONDS);
  }
}
