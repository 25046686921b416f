package io.byssus.client.internal;

import static io.byssus.client.internal.Access.access;

import io.byssus.client.Acknowledgement;
import io.byssus.client.Consistency;
import io.byssus.client.Criticality;
import io.byssus.client.ReadOptions;
import io.byssus.client.ResultReport;
import io.byssus.client.Session;
import io.byssus.client.WriteOptions;
import io.byssus.client.calls.CallTag;
import io.byssus.client.calls.Durations;
import io.byssus.model.CallHeaders;
import io.byssus.proto.kv.v1.ReadContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What calls are like whose options say nothing, as the client was built.
 *
 * @param readDeadline how long reads may take
 * @param writeDeadline how long writes may take
 * @param consistency how strong reads are
 * @param acknowledgement when writes are answered
 * @param criticality how critical calls are
 * @param session the client's own
 * @param requestIds asked once per call
 * @param conditions receives the contexts of reads that have no report
 */
public record CallDefaults(
    Duration readDeadline,
    Duration writeDeadline,
    Consistency consistency,
    Acknowledgement acknowledgement,
    Criticality criticality,
    Session session,
    Supplier<String> requestIds,
    Consumer<ReadContext> conditions) {
  /** The terms of a write that begins now. */
  public WriteTerms write(WriteOptions options, long now) {
    return new WriteTerms(
        options.acknowledgement().orElse(acknowledgement) == Acknowledgement.APPLIED
            ? io.byssus.proto.kv.v1.Acknowledgement.APPLIED
            : io.byssus.proto.kv.v1.Acknowledgement.LOGGED,
        access().positions(options.session().orElse(session)),
        new CallTag(requestId(), toProto(options.criticality().orElse(criticality))),
        now + Durations.nanos(options.deadline().orElse(writeDeadline)));
  }

  /** The terms of a read that begins now. */
  public ReadTerms read(ReadOptions options, long now) {
    Consistency level = options.consistency().orElse(consistency);
    RequestChecks.level(level);
    return new ReadTerms(
        level,
        access().positions(options.session().orElse(session)),
        new CallTag(requestId(), toProto(options.criticality().orElse(criticality))),
        now + readNanos(options),
        options.namespaceId(),
        results(options));
  }

  /** What a read does with the age and the condition of a result. */
  public ResultTerms results(ReadOptions options) {
    Optional<ResultReport> report = options.resultReport();
    return new ResultTerms(
        options
            .maxResultAge()
            .map(age -> Math.max(1, TimeUnit.NANOSECONDS.toMillis(Durations.nanos(age))))
            .orElse(0L),
        report.isEmpty() ? conditions : read -> access().add(report.get(), read));
  }

  public long readNanos(ReadOptions options) {
    return Durations.nanos(options.deadline().orElse(readDeadline));
  }

  /**
   * The id of the next call.
   *
   * @throws IllegalArgumentException where the user's supplier gives what cannot be sent
   */
  public String requestId() {
    String id = requestIds.get();
    if (id == null || !CallHeaders.isRequestId(id)) {
      throw new IllegalArgumentException(
          "a request id must be 1 to 64 characters of A-Z, a-z, 0-9 and . _ : / -, got"
              + " '"
              + id
              + "'");
    }
    return id;
  }

  private static io.byssus.proto.kv.v1.Criticality toProto(Criticality criticality) {
    return switch (criticality) {
      case SHEDDABLE -> io.byssus.proto.kv.v1.Criticality.SHEDDABLE;
      // Not set means the same, and costs no byte.
      case DEFAULT -> io.byssus.proto.kv.v1.Criticality.CRITICALITY_UNSPECIFIED;
      case CRITICAL -> io.byssus.proto.kv.v1.Criticality.CRITICAL;
    };
  }
}
