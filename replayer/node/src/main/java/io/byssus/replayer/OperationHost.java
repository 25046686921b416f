package io.byssus.replayer;

import io.byssus.client.UnavailableException;
import io.byssus.clustermap.Threads;
import io.byssus.definitions.family.Family;
import io.byssus.definitions.family.OperationTask;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.OperationReport;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.proto.operations.v1.OperationState;
import io.byssus.runtime.AssignedTasks;
import io.byssus.runtime.HostedOperation;
import io.byssus.runtime.secrets.Secrets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the operations that the control plane gives to this process, each on a thread of its own.
 * Their ends are reported until the control plane has taken note.
 */
final class OperationHost implements AutoCloseable {
  /** How often an operation starts if the store is unavailable while it runs. */
  static final int MAX_ATTEMPTS = 10;

  private static final Logger log = LoggerFactory.getLogger(OperationHost.class);

  private final AssignedTasks<Operation, Hosted> hosted =
      new AssignedTasks<>(Operation::getId, this::start, one -> one.operation.cancel());
  private final ExecutorService threads = Threads.perTask("operation");
  private volatile Known known = new Known(List.of(), generation -> null);
  private volatile Optional<Function<ReadGeneration, ReplayerContext>> contexts = Optional.empty();

  private record Known(
      List<ReadGeneration> generations, Function<ReadGeneration, ReplayerContext> context) {}

  private record Hosted(int generation, HostedOperation operation) {}

  /** Takes note of the generations that there are. */
  void knows(List<ReadGeneration> generations, Function<ReadGeneration, ReplayerContext> context) {
    known = new Known(generations, context);
    contexts = Optional.of(context);
  }

  /** The context for other work outside a generation's run; empty before {@link #knows}. */
  Optional<ReplayerContext> context(ReadGeneration generation) {
    return contexts.map(each -> each.apply(generation));
  }

  /** Begins and gives up what is due; these are all that this process is to do. Returns at once. */
  synchronized void follow(List<Operation> operations) {
    operations.stream().filter(this::isOutdated).forEach(each -> hosted.cancel(each.getId()));
    hosted.assign(operations);
  }

  private Optional<ReadGeneration> generation(Operation operation) {
    return known.generations().stream()
        .filter(each -> !each.removing())
        .filter(
            each ->
                each.generation().definition().kind().equals(operation.getDefinitionKind())
                    && each.generation().definition().name().equals(operation.getDefinitionName()))
        .min(Comparator.comparingInt(OperationHost::rank));
  }

  private static int rank(ReadGeneration generation) {
    return generation.generation().state() == GenerationState.SERVING ? 0 : 1;
  }

  /**
   * Whether an operation must restart because it runs on another generation. Its result would
   * otherwise describe data that is no longer served, also to a caller who requests it later.
   */
  private boolean isOutdated(Operation operation) {
    return hosted
        .get(operation.getId())
        .filter(one -> one.operation.report().getState() == OperationState.RUNNING)
        .flatMap(
            one -> generation(operation).filter(now -> now.generation().number() != one.generation))
        .isPresent();
  }

  /** Returns empty until the operation's definition has arrived, with a later heartbeat. */
  private Optional<Hosted> start(Operation operation) {
    return generation(operation)
        .map(
            on ->
                new Hosted(
                    on.generation().number(),
                    HostedOperation.start(
                        operation, threads, progress -> work(operation, on, progress))));
  }

  private String work(
      Operation operation, ReadGeneration generation, Consumer<OperationProgress> progress)
      throws Exception {
    if (generation.frozen()) {
      throw generation.generation().definition().frozenError();
    }
    if (generation.generation().paused()) {
      throw new IllegalStateException(
          "%1$s is paused; run 'byssus resume %1$s' first"
              .formatted(generation.generation().definition()));
    }
    OperationTask task =
        new OperationTask(
            operation.getKind(),
            operation.getArgumentsMap(),
            progress,
            known.generations().stream().map(ReadGeneration::generation).toList());
    Family family =
        generation.family().orElseThrow(() -> new IllegalStateException(generation.problem()));
    for (int attempt = 1; ; attempt++) {
      try {
        return family.operate(task, generation.generation(), known.context().apply(generation));
      } catch (UnavailableException e) {
        // The client has retried until its deadline, so no further pause is needed.
        if (attempt == MAX_ATTEMPTS || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        log.info(
            "Operation {} starts again, because the store was unavailable: {}",
            operation.getId(),
            e.getMessage());
      }
    }
  }

  /** How each operation goes. */
  List<OperationReport> reports() {
    return hosted.all().stream().map(one -> redacted(one.operation.report())).toList();
  }

  private static OperationReport redacted(OperationReport report) {
    return report.toBuilder().setError(Secrets.redact(report.getError())).build();
  }

  /** Gives up what runs here; another replayer begins it anew. */
  @Override
  public void close() {
    threads.shutdownNow();
  }
}
