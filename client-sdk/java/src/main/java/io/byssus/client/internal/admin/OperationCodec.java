package io.byssus.client.internal.admin;

import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationProgress;
import io.byssus.client.operations.OperationState;
import io.byssus.proto.operations.v1.Operation;
import java.time.Instant;
import java.util.OptionalLong;

/** Operations as the SDK returns them. */
public final class OperationCodec {
  private OperationCodec() {}

  public static OperationDescription operation(Operation operation) {
    return new OperationDescription(
        operation.getId(),
        operation.getKind(),
        operation.getDefinitionKind(),
        operation.getDefinitionName(),
        operation.getArgumentsMap(),
        state(operation.getState()),
        progress(operation.getProgress()),
        operation.getResult(),
        operation.getError(),
        operation.getNodeId(),
        Instant.ofEpochMilli(operation.getStartedMs()),
        BackupCodec.instant(operation.getEndedMs()));
  }

  public static OperationProgress progress(
      io.byssus.proto.operations.v1.OperationProgress progress) {
    return new OperationProgress(
        progress.getDone(),
        progress.getTotal() == 0 ? OptionalLong.empty() : OptionalLong.of(progress.getTotal()),
        progress.getUnit(),
        progress.getStep(),
        progress.getProblems());
  }

  private static OperationState state(io.byssus.proto.operations.v1.OperationState state) {
    return switch (state) {
      case RUNNING -> OperationState.RUNNING;
      case SUCCEEDED -> OperationState.SUCCEEDED;
      case FAILED -> OperationState.FAILED;
      case CANCELLED -> OperationState.CANCELLED;
      case OPERATION_STATE_UNSPECIFIED, UNRECOGNIZED -> OperationState.UNKNOWN;
    };
  }
}
