package io.byssus.dispatcher.writes;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.FieldProblem;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.internal.v1.WriteOutcome;
import io.byssus.proto.kv.v1.WriteError;
import io.byssus.proto.kv.v1.WriteResponse;
import io.byssus.proto.kv.v1.WriteResult;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.CompletionException;

/** Says to a caller what became of its write. */
final class WriteAnswers {
  private final Clock clock;

  WriteAnswers(Clock clock) {
    this.clock = clock;
  }

  /** The write is durable in the log. */
  WriteResponse logged(int shard, long position) {
    return response(shard, position).build();
  }

  /**
   * A replica tells what became of the write, or of the copy of it that came first.
   *
   * @throws ByssusException WRITE_EXPIRED, INDETERMINATE
   */
  WriteResponse applied(int shard, long position, WriteOutcome outcome) {
    return switch (outcome.getKind()) {
      case OUTCOME_APPLIED ->
          response(shard, position)
              .setVersion(outcome.getVersion())
              .addAllSums(outcome.getSumsList())
              .setSuperseded(outcome.getSuperseded())
              .build();
      case OUTCOME_FAILED -> response(shard, position).setFailure(outcome.getFailure()).build();
      case OUTCOME_NOT_APPLIED ->
          throw new ByssusException(
              ErrorCode.WRITE_EXPIRED,
              "this attempt of the write was discarded: it reached the log after its expiry time"
                  + " (accept_until_ms), or after the client had stopped waiting for it");
      case OUTCOME_KIND_UNSPECIFIED, UNRECOGNIZED ->
          throw new ByssusException(
              ErrorCode.INDETERMINATE, "the write is logged, but its outcome is no longer known");
    };
  }

  /** The write is durable in the log, and nobody told in time what became of it. */
  static ByssusException untold(Throwable failure) {
    return new ByssusException(
        ErrorCode.INDETERMINATE,
        "the write is logged, but no replica reported its outcome",
        failure);
  }

  /** The shard may have taken the write for an earlier one; see decision 0064. */
  static ByssusException collided() {
    return new ByssusException(
        ErrorCode.INDETERMINATE,
        "the write may have been discarded as a duplicate, because the cluster was restored into"
            + " more shards; restart this client");
  }

  /** A write of a stream has failed. */
  static WriteResult failed(long number, ByssusException error) {
    WriteError.Builder details =
        WriteError.newBuilder()
            .setReason(error.code().name())
            .setMessage(String.valueOf(error.getMessage()))
            .setDiskFull(error.metadata().containsKey(GrpcErrors.DISK_FULL))
            .setRetryAfterMs(retryAfterMillis(error));
    for (FieldProblem problem : error.problems()) {
      details.addProblemsBuilder().setField(problem.field()).setProblem(problem.problem());
    }
    return WriteResult.newBuilder().setNumber(number).setError(details).build();
  }

  private static long retryAfterMillis(ByssusException error) {
    return GrpcErrors.retryAfter(error).map(Duration::toMillis).orElse(0L);
  }

  /** A failure of whatever part of the way. */
  static ByssusException error(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return GrpcErrors.fromGrpc(cause, ErrorCode.NO_REPLICA);
  }

  private WriteResponse.Builder response(int shard, long position) {
    return WriteResponse.newBuilder()
        .setShard(shard)
        .setPosition(position)
        .setDispatcherTimeMs(clock.millis());
  }
}
