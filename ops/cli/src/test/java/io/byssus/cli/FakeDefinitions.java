package io.byssus.cli;

import io.byssus.clustermap.health.DefinitionHealth;
import io.byssus.definitions.yaml.CheckedDefinition;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.FieldProblem;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.definitions.v1.AppliedDefinition;
import io.byssus.proto.definitions.v1.ApplyDefinitionsRequest;
import io.byssus.proto.definitions.v1.ApplyDefinitionsResponse;
import io.byssus.proto.definitions.v1.Definition;
import io.byssus.proto.definitions.v1.DefinitionChange;
import io.byssus.proto.definitions.v1.DefinitionServiceGrpc.DefinitionServiceImplBase;
import io.byssus.proto.definitions.v1.DeleteDefinitionRequest;
import io.byssus.proto.definitions.v1.DeleteDefinitionResponse;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationProblemKind;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.GenerationStatus;
import io.byssus.proto.definitions.v1.GetDefinitionRequest;
import io.byssus.proto.definitions.v1.GetDefinitionResponse;
import io.byssus.proto.definitions.v1.ListDefinitionsRequest;
import io.byssus.proto.definitions.v1.ListDefinitionsResponse;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.RollbackDefinitionRequest;
import io.byssus.proto.definitions.v1.RollbackDefinitionResponse;
import io.byssus.runtime.config.ConfigException;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.TreeMap;

/**
 * Definitions in memory, read as dispatchers do. A new generation is built until replayers have
 * reported all that the test lets them report, one report for each question.
 */
final class FakeDefinitions extends DefinitionServiceImplBase {
  private static final long DAY = 86_400_000;
  private static final long NOW = 1_700_000_000_000L;

  /** What is reported of the newest generation before it serves. */
  final Queue<PartStatus> reports = new ArrayDeque<>();

  /** The errors with which the next status calls fail. */
  final Queue<ErrorCode> failures = new ArrayDeque<>();

  /** The part that the next generation to serve reports; null for none. */
  volatile PartStatus servingReport;

  /** The number of status calls for which the next changed definition is reconnecting. */
  volatile int reconnectingCalls;

  /** Whether that definition then turns out to be in another database, and rebuilds all. */
  volatile boolean otherDatabase;

  private final TreeMap<String, Definition> definitions = new TreeMap<>();
  private int lastGeneration;
  private boolean frozen;

  @Override
  public synchronized void applyDefinitions(
      ApplyDefinitionsRequest request, StreamObserver<ApplyDefinitionsResponse> caller) {
    List<CheckedDefinition> read;
    try {
      read = Definitions.read(request.getYaml());
    } catch (ConfigException e) {
      List<FieldProblem> problems =
          e.problems().stream()
              .map(p -> new FieldProblem("yaml", p.line() + ":" + p.column() + ": " + p.text()))
              .toList();
      caller.onError(GrpcErrors.toGrpc(ByssusException.invalid(problems)));
      return;
    }
    ApplyDefinitionsResponse.Builder answer = ApplyDefinitionsResponse.newBuilder();
    read.stream()
        .sorted(Comparator.comparing(CheckedDefinition::line))
        .forEach(each -> answer.addApplied(apply(each, request.getValidateOnly())));
    answer(caller, answer.build());
  }

  private AppliedDefinition apply(CheckedDefinition checked, boolean validateOnly) {
    String key = checked.name().toString();
    Definition before = definitions.get(key);
    AppliedDefinition.Builder applied = AppliedDefinition.newBuilder();
    if (before != null && before.getGenerations(0).getYaml().equals(checked.yaml())) {
      return applied.setChange(DefinitionChange.UNCHANGED).setDefinition(before).build();
    }
    applied.setChange(before == null ? DefinitionChange.CREATED : DefinitionChange.CHANGED);
    Definition.Builder after =
        before == null
            ? Definition.newBuilder().setKind(checked.name().kind()).setName(checked.name().name())
            : before.toBuilder();
    if (before != null && reconnectingCalls > 0) {
      applied.setInPlace(true);
      if (!validateOnly) {
        after
            .getGenerationsBuilder(0)
            .setYaml(checked.yaml())
            .addStatusBuilder()
            .addPartsBuilder()
            .setPart(DefinitionHealth.RECONNECTING_PART)
            .setProgress("connecting");
        definitions.put(key, after.build());
      }
    } else if (!validateOnly) {
      Generation.Builder generation =
          Generation.newBuilder()
              .setNumber(++lastGeneration)
              .setState(GenerationState.BUILDING)
              .setAppliedMs(NOW)
              .setFrozen(frozen)
              .setYaml(checked.yaml());
      checked
          .inputs()
          .forEach(i -> generation.addInputsBuilder().setKind(i.kind()).setName(i.name()));
      after.addGenerations(0, generation);
      definitions.put(key, after.build());
    }
    return applied.setDefinition(after).build();
  }

  @Override
  public synchronized void getDefinition(
      GetDefinitionRequest request, StreamObserver<GetDefinitionResponse> caller) {
    if (!failures.isEmpty()) {
      caller.onError(GrpcErrors.toGrpc(new ByssusException(failures.remove(), "no status")));
      return;
    }
    if (reconnectingCalls > 0 && --reconnectingCalls == 0) {
      definitions.replaceAll((key, definition) -> reconnected(definition));
    }
    Definition found = definitions.get(request.getKind() + " " + request.getName());
    if (found == null) {
      notFound(caller);
      return;
    }
    Definition.Builder told = found.toBuilder();
    if (!frozen
        && isBuilding(found)
        && found.getGenerations(0).getInputsList().stream()
            .map(input -> definitions.get(input.getKind() + " " + input.getName()))
            .noneMatch(FakeDefinitions::isBuilding)) {
      if (reports.isEmpty()) {
        if (servingReport != null) {
          told.getGenerationsBuilder(0)
              .addStatus(
                  GenerationStatus.newBuilder().setNodeId("replayer-1").addParts(servingReport));
          servingReport = null;
        }
        serve(told, found.getGenerations(0).getNumber());
      } else {
        told.getGenerationsBuilder(0)
            .addStatus(
                GenerationStatus.newBuilder().setNodeId("replayer-1").addParts(reports.remove()));
      }
    }
    answer(caller, GetDefinitionResponse.newBuilder().setDefinition(told).build());
  }

  private Definition reconnected(Definition definition) {
    Definition.Builder changed = definition.toBuilder();
    Generation.Builder current = changed.getGenerationsBuilder(0).clearStatus().clone();
    if (otherDatabase) {
      changed.addGenerations(
          0, current.setNumber(++lastGeneration).setState(GenerationState.BUILDING));
    }
    return changed.build();
  }

  private static boolean isBuilding(Definition definition) {
    return definition != null
        && definition.getGenerations(0).getState() == GenerationState.BUILDING;
  }

  private void serve(Definition.Builder definition, int number) {
    for (Generation.Builder each : definition.getGenerationsBuilderList()) {
      boolean serves = each.getNumber() == number;
      each.setState(serves ? GenerationState.SERVING : GenerationState.KEPT)
          .setKeptUntilMs(serves ? 0 : NOW + DAY);
    }
    definitions.put(definition.getKind() + " " + definition.getName(), definition.build());
  }

  @Override
  public synchronized void listDefinitions(
      ListDefinitionsRequest request, StreamObserver<ListDefinitionsResponse> caller) {
    List<Definition> found =
        definitions.values().stream()
            .filter(d -> request.getKind().isEmpty() || d.getKind().equals(request.getKind()))
            .toList();
    answer(caller, ListDefinitionsResponse.newBuilder().addAllDefinitions(found).build());
  }

  @Override
  public synchronized void deleteDefinition(
      DeleteDefinitionRequest request, StreamObserver<DeleteDefinitionResponse> caller) {
    if (definitions.remove(request.getKind() + " " + request.getName()) == null) {
      notFound(caller);
      return;
    }
    answer(caller, DeleteDefinitionResponse.getDefaultInstance());
  }

  @Override
  public synchronized void rollbackDefinition(
      RollbackDefinitionRequest request, StreamObserver<RollbackDefinitionResponse> caller) {
    Definition.Builder definition =
        definitions.get(request.getKind() + " " + request.getName()).toBuilder();
    serve(definition, request.getGeneration());
    answer(caller, RollbackDefinitionResponse.newBuilder().setDefinition(definition).build());
  }

  /** Marks a definition as the control plane does if no replayer runs it. */
  synchronized void stop(String key, String reason) {
    Definition.Builder changed = definitions.get(key).toBuilder();
    changed
        .getGenerationsBuilder(0)
        .addStatusBuilder()
        .addPartsBuilder()
        .setPart("stopped")
        .setRole(PartStatus.Role.NOTICE)
        .setState(PartStatus.State.FAILING)
        .setReason(PartStatus.Reason.NOT_RUNNING)
        .setError(reason);
    definitions.put(key, changed.build());
  }

  /** Marks a definition as the control plane does if it has a lasting problem. */
  synchronized void report(String key, GenerationProblemKind kind, String detail) {
    Definition.Builder changed = definitions.get(key).toBuilder();
    changed.getGenerationsBuilder(0).addProblemsBuilder().setKind(kind).setDetail(detail);
    definitions.put(key, changed.build());
  }

  /** Freezes every generation, and those that are applied later. */
  synchronized void freeze() {
    frozen = true;
    definitions.replaceAll(
        (key, definition) -> {
          Definition.Builder changed = definition.toBuilder();
          changed.getGenerationsBuilderList().forEach(generation -> generation.setFrozen(true));
          return changed.build();
        });
  }

  private static void notFound(StreamObserver<?> caller) {
    caller.onError(
        GrpcErrors.toGrpc(new ByssusException(ErrorCode.DEFINITION_NOT_FOUND, "there is none")));
  }

  private static <T> void answer(StreamObserver<T> caller, T answer) {
    caller.onNext(answer);
    caller.onCompleted();
  }
}
