package io.byssus.definitions.family;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.proto.definitions.v1.TryDefinitionResponse;
import io.byssus.runtime.Meters;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleSupplier;

/**
 * The registration point of a feature family: its kinds of definitions, its gRPC services and the
 * engine that runs its definitions in replayers.
 *
 * <p>An implementation is listed in {@code META-INF/services} and loaded by {@link Families}.
 * Dispatchers and the command line load it too, so its constructor, {@link #kinds} and {@link
 * #dispatcherServices} must not use the engine's classes.
 */
public interface Family {
  /** The kinds of definitions that belong to this family. */
  List<DefinitionKind<?>> kinds();

  /** Creates the family's public gRPC services. Called once by each dispatcher. */
  default List<BindableService> dispatcherServices(DispatcherContext context) {
    return List.of();
  }

  /** The methods of those services whose handlers never block, and so run on event loops. */
  default List<MethodDescriptor<?, ?>> eventLoopMethods() {
    return List.of();
  }

  /**
   * The methods of its dispatcher services that honour the header {@code idempotency-key}, which
   * they read from {@link DispatcherContext#IDEMPOTENCY_KEY}.
   */
  default List<MethodDescriptor<?, ?>> keyedMethods() {
    return List.of();
  }

  /**
   * The Kafka topics with names chosen by users that the family creates if they are missing. A
   * dispatcher calls this to have their replication checked.
   */
  default Set<String> eventTopics(DispatcherContext context) {
    return Set.of();
  }

  /** Creates the gRPC services that the family serves in each replayer. */
  default List<BindableService> replayerServices() {
    return List.of();
  }

  /**
   * Whether a changed definition of a kind keeps its connectors, which go on from where they were.
   * Its newest generation that is not KEPT then has them. Else each generation has its own, which
   * begin anew.
   */
  default boolean keepsConnectors(String kind) {
    return false;
  }

  /**
   * Whether {@link #start} is also called for a {@linkplain RunnableGeneration#paused paused}
   * generation, because its run serves reads. Such a run must not change anything outside.
   */
  default boolean runsWhilePaused() {
    return false;
  }

  /**
   * Starts this process's part of a generation. Each replayer on which it is placed does so, and
   * consumer groups divide the work. Must not block: the run retries what fails, and shows it in
   * {@link GenerationRun#report}.
   *
   * @throws TakeOverRequiredException if it could change an outside object of another cluster
   */
  GenerationRun start(RunnableGeneration generation, ReplayerContext context);

  /** Whether a generation must run on all eligible replayers, because only some can do its work. */
  default boolean needsEveryReplayer(RunnableGeneration generation) {
    return false;
  }

  /**
   * Whether a generation's run may be closed while it has no work. Such a run implements {@link
   * GenerationRun#workTopics} and {@link GenerationRun#nextWork}.
   */
  default boolean canSleep(RunnableGeneration generation) {
    return false;
  }

  /**
   * How replayers measure the freshness of a definition. Empty if it has none, or if its run
   * reports its own.
   */
  default Optional<MeasuredFlow.Resolver> measuredFlow(DefinitionName definition) {
    return Optional.empty();
  }

  /**
   * Registers the family's own gauge for the age of a measured generation, if it has one. The name
   * must end with {@code .staleness}, which keeps the gauge current during a sleep.
   */
  default void exportStaleness(Meters meters, DoubleSupplier seconds) {}

  /**
   * Starts to monitor the outside objects of a generation that is paused, frozen or being removed.
   * Returns at once, and changes nothing.
   */
  default Optional<GenerationRun> monitor(RunnableGeneration generation, ReplayerContext context) {
    return Optional.empty();
  }

  /**
   * Removes what a generation has left: topics, consumer groups, namespaces. May be called again,
   * and by several replayers at once.
   *
   * @throws TakeOverRequiredException if only outside objects of another cluster remain
   * @throws RuntimeException where something could not be removed; it is tried again
   */
  void remove(RunnableGeneration generation, ReplayerContext context);

  /**
   * Does long work for a definition, such as a verification. One replayer of the cluster does it,
   * on a thread that is interrupted when the work is to be given up; where that replayer dies,
   * another begins anew.
   *
   * @param generation the one that serves, or the one that is built if none serves yet. If another
   *     generation takes its place, the work is interrupted and starts again on that one.
   * @return what came of it, for people
   * @throws Exception where it failed; the message says why, with the next step
   */
  default String operate(OperationTask task, RunnableGeneration generation, ReplayerContext context)
      throws Exception {
    throw new UnsupportedOperationException(
        "there is no operation '" + task.kind() + "' for " + generation.definition());
  }

  /**
   * Compares a definition with its tables and computes a few results, without creating anything.
   * Called in a replayer, within the caller's gRPC context, if {@link DefinitionKind#hasTrials} or
   * {@link DefinitionKind#isCheckedBeforeApply}.
   *
   * @throws io.byssus.runtime.config.ConfigException if it does not fit its tables
   * @throws IOException if an input cannot be read
   */
  default TryDefinitionResponse trial(TrialTask task, ReplayerContext context) throws IOException {
    throw new UnsupportedOperationException(task.generation().definition() + " cannot be tried");
  }
}
