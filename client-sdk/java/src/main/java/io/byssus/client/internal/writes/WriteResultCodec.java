package io.byssus.client.internal.writes;

import io.byssus.client.WriteFailure;
import io.byssus.client.WriteFailureReason;
import io.byssus.client.WriteResult;
import io.byssus.model.Position;
import io.byssus.proto.kv.v1.WriteResponse;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Converts write responses to the results that callers receive. */
final class WriteResultCodec {
  private WriteResultCodec() {}

  /** The result of a write whose response holds only its log position. */
  static WriteResult logged(int shard, long position) {
    return new WriteResult(
        shard, Position.of(position), OptionalLong.empty(), Optional.empty(), List.of(), 0);
  }

  static WriteResult of(WriteResponse response) {
    return new WriteResult(
        response.getShard(),
        Position.of(response.getPosition()),
        response.getVersion() == 0 ? OptionalLong.empty() : OptionalLong.of(response.getVersion()),
        response.hasFailure() ? Optional.of(failure(response.getFailure())) : Optional.empty(),
        response.getSumsList(),
        response.getSuperseded());
  }

  private static WriteFailure failure(io.byssus.proto.kv.v1.WriteFailure failure) {
    return new WriteFailure(
        failure.getOperation(),
        reason(failure.getReason()),
        failure.getPresent(),
        failure.getVersion() == 0 ? OptionalLong.empty() : OptionalLong.of(failure.getVersion()));
  }

  private static WriteFailureReason reason(io.byssus.proto.kv.v1.WriteFailureReason reason) {
    return switch (reason) {
      case CONDITION_NOT_MET -> WriteFailureReason.CONDITION_NOT_MET;
      case VERSION_NOT_ABOVE -> WriteFailureReason.VERSION_NOT_ABOVE;
      case NOT_A_NUMBER -> WriteFailureReason.NOT_A_NUMBER;
      case OUT_OF_RANGE -> WriteFailureReason.OUT_OF_RANGE;
      case NOT_ALLOWED -> WriteFailureReason.NOT_ALLOWED;
      case WRITE_FAILURE_REASON_UNSPECIFIED, UNRECOGNIZED -> WriteFailureReason.UNKNOWN;
    };
  }
}
