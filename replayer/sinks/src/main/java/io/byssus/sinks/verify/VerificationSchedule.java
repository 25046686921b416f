package io.byssus.sinks.verify;

import io.byssus.client.ByssusClientException;
import io.byssus.client.DefinitionsClient;
import io.byssus.client.OperationsClient;
import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationState;
import io.byssus.clustermap.health.PartStates;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.runtime.ServiceLoop;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Starts a verification whenever one is due, and measures what came of the last ones.
 *
 * <p>Every replayer does so, from the operations that the cluster remembers: so it matters to none
 * which of them lives, and all measure the same. An operation that runs is not started twice.
 */
public final class VerificationSchedule implements GenerationRun {

  private static final Duration INTERVAL = Duration.ofSeconds(15);
  private static final Duration AFTER_FAILURE = Duration.ofMinutes(15);

  private final String name;
  private final VerificationSpec spec;
  private final OperationsClient operations;
  private final DefinitionsClient definitions;
  private final Clock clock = Clock.systemUTC();
  private final VerificationMetrics metrics;
  private final ServiceLoop loop =
      ServiceLoop.named("verification-schedule").interval(INTERVAL).build(this::look);
  private volatile PartStatus status = PartStates.running("schedule", Role.MAIN).build();

  private VerificationSchedule(RunnableGeneration generation, ReplayerContext context) {
    this.name = generation.definition().name();
    this.spec = (VerificationSpec) generation.spec();
    this.operations = context.client().operations();
    this.definitions = context.client().definitions();
    this.metrics = new VerificationMetrics(context.metrics(), name, spec, clock.instant());
  }

  /** Starts it; returns at once. */
  public static VerificationSchedule start(RunnableGeneration generation, ReplayerContext context) {
    var schedule = new VerificationSchedule(generation, context);
    schedule.loop.start();
    return schedule;
  }

  /** Measures, and starts what is due. */
  private void look() {
    PartStatus.Builder now = PartStates.running("schedule", Role.MAIN);
    try {
      List<OperationDescription> mine =
          operations.list().stream()
              .filter(each -> each.kind().equals(Verification.KIND))
              .filter(each -> each.definitionKind().equals(spec.subject().kind()))
              .filter(each -> each.definitionName().equals(spec.subject().name()))
              .filter(each -> each.arguments().equals(arguments()))
              .toList();
      metrics.follow(mine);
      Optional<OperationDescription> last = mine.stream().findFirst();
      last.filter(each -> each.state() != OperationState.RUNNING)
          .ifPresent(
              each ->
                  now.setRecords(each.progress().done())
                      .setProgress(
                          each.state() == OperationState.SUCCEEDED
                              ? each.result().lines().findFirst().orElse("")
                              : "")
                      .setError(each.error()));
      mine.stream()
          .filter(each -> each.state() == OperationState.SUCCEEDED)
          .findFirst()
          .filter(each -> each.progress().problems() > 0)
          .ifPresent(
              each ->
                  now.addWarnings(
                      "the last verification left differences; 'byssus operations watch %d' lists them"
                          .formatted(each.id())));
      boolean due = isDue(last, spec, clock.instant());
      if (due
          && definitions
              .get(spec.subject().kind(), spec.subject().name())
              .serving()
              .filter(serving -> !serving.frozen())
              .isEmpty()) {
        now.setProgress("waiting for " + spec.subject() + " to become ready");
      } else if (due) {
        operations.start(
            Verification.KIND, spec.subject().kind(), spec.subject().name(), arguments());
      }
    } catch (ByssusClientException e) {
      now.setRunning(false)
          .setError("failed to check or start the verification; will retry: " + e.getMessage());
    } catch (RuntimeException e) {

      now.setRunning(false).setError(e.toString());
    }
    status = now.build();
  }

  /** Whether another verification is to begin after the last one. */
  static boolean isDue(Optional<OperationDescription> last, VerificationSpec spec, Instant now) {
    if (last.isEmpty() || last.get().state() == OperationState.RUNNING) {
      return last.isEmpty();
    }
    boolean soon =
        last.get().state() == OperationState.FAILED && spec.every().compareTo(AFTER_FAILURE) > 0;
    return !last.get().started().plus(soon ? AFTER_FAILURE : spec.every()).isAfter(now);
  }

  private Map<String, String> arguments() {
    // So that one that a person asks for is not taken for one that is running by the schedule.
    Map<String, String> arguments = new TreeMap<>(Map.of("schedule", name));
    if (!spec.tables().isEmpty()) {
      arguments.put(Verification.TABLES, String.join(",", spec.tables()));
    }
    if (spec.repair()) {
      arguments.put(Verification.REPAIR, "true");
    }
    return arguments;
  }

  @Override
  public GenerationReport report() {
    return GenerationReport.newBuilder().setReady(true).addParts(status).build();
  }

  @Override
  public void close() {
    loop.close();
    metrics.close();
  }
}
