package io.byssus.controlplane.state;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.AssignOperationCommand;
import io.byssus.proto.internal.v1.EndOperationCommand;
import io.byssus.proto.internal.v1.ForgetOperationsCommand;
import io.byssus.proto.internal.v1.StartOperationCommand;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/** How operations begin and end. Pure: state and command in, changes out. */
final class OperationRules {
  static final int MAX_RUNNING = 100;
  static final int MAX_KEPT = 1_000;
  static final int MAX_ARGUMENTS = 16;
  static final int MAX_ARGUMENT_CHARACTERS = 4_096;

  /** Characters of a result or an error; what is longer is cut. */
  static final int MAX_TEXT = 16 * 1024;

  private static final Pattern KIND = Pattern.compile("[a-z][a-z-]{0,30}");

  private OperationRules() {}

  static Changes start(ControlPlaneState state, StartOperationCommand command, long nowMs) {
    Operation asked = command.getOperation();
    check(asked);
    boolean clusters = ClusterOperations.isOne(asked);
    DefinitionKey definition =
        new DefinitionKey(asked.getDefinitionKind(), asked.getDefinitionName());
    if (!clusters && state.definitions().get(definition).flatMap(Definitions::wanted).isEmpty()) {
      throw new ByssusException(ErrorCode.DEFINITION_NOT_FOUND, "there is no " + definition);
    }
    if (state.operations().running(asked).isPresent()) {
      return Changes.NONE;
    }
    List<Operation> changes = started(state, asked, nowMs);
    return new Changes(
        clusters ? ClusterOperations.begin(state.image(), asked) : List.of(), List.of(), changes);
  }

  /** The new operation, after the one that it displaces if too many are kept. */
  static List<Operation> started(ControlPlaneState state, Operation asked, long nowMs) {
    List<Operation> present = List.copyOf(state.operations().newestFirst());
    if (present.stream().filter(Operations::runs).count() >= MAX_RUNNING) {
      throw new ByssusException(
          ErrorCode.OVERLOADED,
          MAX_RUNNING
              + " operations are running, which is the limit; wait for one to finish, or"
              + " cancel one ('byssus operations list')");
    }
    List<Operation> changes = new ArrayList<>();
    if (present.size() >= MAX_KEPT) {
      present.stream()
          .filter(operation -> !Operations.runs(operation))
          .min(Comparator.comparingLong(Operation::getEndedMs).thenComparing(Operation::getId))
          .ifPresent(oldest -> changes.add(gone(oldest)));
    }
    Operation.Builder started =
        Operation.newBuilder()
            .setId(state.operations().last() + 1)
            .setKind(asked.getKind())
            .setDefinitionKind(asked.getDefinitionKind())
            .setDefinitionName(asked.getDefinitionName())
            .putAllArguments(asked.getArgumentsMap())
            .setState(OperationState.RUNNING)
            .setStartedMs(nowMs);
    if (ClusterOperations.isOne(asked)) {
      started.setProgress(ClusterProgress.total(state.image(), asked));
    }
    changes.add(started.build());
    return changes;
  }

  private static void check(Operation asked) {
    RequestChecks checks = new RequestChecks();
    checks.require(
        KIND.matcher(asked.getKind()).matches(),
        "operation.kind",
        "must be 1 to 31 characters of a-z and -, starting with a letter");
    checks.range("operation.arguments", asked.getArgumentsCount(), 0, MAX_ARGUMENTS);
    asked
        .getArgumentsMap()
        .forEach(
            (name, value) ->
                checks.require(
                    name.length() + value.length() <= MAX_ARGUMENT_CHARACTERS,
                    "operation.arguments",
                    "must not include an argument longer than "
                        + MAX_ARGUMENT_CHARACTERS
                        + " characters"));
    checks.done();
  }

  static Changes assign(ControlPlaneState state, AssignOperationCommand command) {
    return state
        .operations()
        .get(command.getId())
        .filter(Operations::runs)
        .filter(each -> command.hasProgress() || !each.getNodeId().equals(command.getNodeId()))
        .map(operation -> operation.toBuilder().setNodeId(command.getNodeId()))
        .map(next -> command.hasProgress() ? next.setProgress(command.getProgress()) : next)
        .map(next -> Changes.ofOperations(List.of(next.build())))
        .orElse(Changes.NONE);
  }

  static Changes end(ControlPlaneState state, EndOperationCommand command, long nowMs) {
    Operation operation =
        state
            .operations()
            .get(command.getId())
            .orElseThrow(
                () ->
                    new ByssusException(
                        ErrorCode.NOT_FOUND_IN_CLUSTER,
                        "there is no operation " + Long.toUnsignedString(command.getId())));
    return switch (command.getState()) {
      case SUCCEEDED, FAILED, CANCELLED ->
          Operations.runs(operation)
              ? new Changes(
                  command.getState() == OperationState.CANCELLED
                          && ClusterOperations.isOne(operation)
                      ? ClusterOperations.cancel(state.image(), operation)
                      : List.of(),
                  List.of(),
                  List.of(ended(operation, command, nowMs)))
              : Changes.NONE;
      case OPERATION_STATE_UNSPECIFIED, RUNNING, UNRECOGNIZED ->
          throw ByssusException.invalid(
              "state",
              "must be SUCCEEDED, FAILED or CANCELLED, got number " + command.getStateValue());
    };
  }

  private static Operation ended(Operation operation, EndOperationCommand command, long nowMs) {
    Operation.Builder ended =
        operation.toBuilder()
            .setState(command.getState())
            .setResult(cut(command.getResult()))
            .setError(cut(command.getError()))
            .setEndedMs(nowMs);
    if (command.hasProgress()) {
      ended.setProgress(command.getProgress());
    }
    return ended.build();
  }

  private static String cut(String text) {
    return text.length() <= MAX_TEXT ? text : text.substring(0, MAX_TEXT) + "…";
  }

  static Changes forget(ControlPlaneState state, ForgetOperationsCommand command) {
    return Changes.ofOperations(
        state.operations().newestFirst().stream()
            .filter(operation -> !Operations.runs(operation))
            .filter(operation -> operation.getEndedMs() < command.getEndedBeforeMs())
            .map(OperationRules::gone)
            .toList());
  }

  private static Operation gone(Operation operation) {
    return Operation.newBuilder().setId(operation.getId()).build();
  }
}
