package io.byssus.controlplane.namespaces;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.state.ReplacePlanner;
import io.byssus.controlplane.state.ReplaceRules;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.AbortLoadRequest;
import io.byssus.proto.admin.v1.AbortLoadResponse;
import io.byssus.proto.admin.v1.CommitLoadRequest;
import io.byssus.proto.admin.v1.CommitLoadResponse;
import io.byssus.proto.admin.v1.RenewLoadRequest;
import io.byssus.proto.admin.v1.RenewLoadResponse;
import io.byssus.proto.admin.v1.ReplaceServiceGrpc;
import io.byssus.proto.admin.v1.RollBackNamespaceRequest;
import io.byssus.proto.admin.v1.RollBackNamespaceResponse;
import io.byssus.proto.admin.v1.StartLoadRequest;
import io.byssus.proto.admin.v1.StartLoadResponse;
import io.byssus.proto.admin.v1.SwitchProgress;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.ReplaceCommand;
import io.byssus.proto.internal.v1.ReplaceCommand.Step;
import io.byssus.runtime.Await;
import io.byssus.runtime.Rpcs;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ServerServiceDefinition;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's side of a bulk replace. It keeps no state of its own: a switch advances only while
 * its caller repeats the call, on whichever member leads.
 */
public final class ReplaceService implements BindableService {
  private static final Logger log = LoggerFactory.getLogger(ReplaceService.class);
  private static final Duration MAX_WAIT = Duration.ofSeconds(4);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(25);

  private final Leadership leadership;
  private final Duration keep;

  /**
   * @param keep how long staging and previous namespaces are kept
   */
  public ReplaceService(Leadership leadership, Duration keep) {
    this.leadership = leadership;
    this.keep = keep;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(ReplaceServiceGrpc.getServiceDescriptor())
        .unary(ReplaceServiceGrpc.getStartLoadMethod(), this::startLoad)
        .unary(ReplaceServiceGrpc.getRenewLoadMethod(), this::renewLoad)
        .unary(ReplaceServiceGrpc.getCommitLoadMethod(), this::commitLoad)
        .unary(ReplaceServiceGrpc.getAbortLoadMethod(), this::abortLoad)
        .unary(ReplaceServiceGrpc.getRollBackNamespaceMethod(), this::rollBackNamespace)
        .build();
  }

  private StartLoadResponse startLoad(StartLoadRequest request) {
    return StartLoadResponse.newBuilder()
        .setStaging(NamespaceAdmin.described(start(Step.START, request.getNamespace())))
        .setKeepMs(keep.toMillis())
        .build();
  }

  /** Creates a staging namespace. */
  NamespaceEntry start(Step step, String name) {
    ClusterImage image = submit(step, name, 0);
    NamespaceEntry staging = image.namespaces().stream().reduce((a, b) -> b).orElseThrow();
    // A dispatcher needs the entry to find the name whose permissions apply to the load's writes.
    await(POLL_INTERVAL, () -> dispatcherBehind(staging));
    return staging;
  }

  long keepMillis() {
    return keep.toMillis();
  }

  private RenewLoadResponse renewLoad(RenewLoadRequest request) {
    int id = request.getStagingId();
    ClusterImage image = submit(Step.RENEW, request.getNamespace(), id);
    return RenewLoadResponse.newBuilder()
        .setStaging(NamespaceAdmin.described(image.namespace(id).orElseThrow()))
        .setKeepMs(keep.toMillis())
        .build();
  }

  private CommitLoadResponse commitLoad(CommitLoadRequest request) {
    String name = request.getNamespace();
    Optional<String> obstacle =
        await(
            POLL_INTERVAL,
            () -> commit(Step.SEAL, name, request.getStagingId(), request.getDiscardWrites()));
    return CommitLoadResponse.newBuilder().setProgress(progress(name, obstacle)).build();
  }

  /** Takes the steps that are possible now, and returns what the next one waits for. */
  Optional<String> commit(Step seal, String name, int id, boolean discardWrites) {
    LeaderTerm term = leadership.term();
    ClusterImage image = term.submit(command(seal, name, id)).image();
    NamespaceEntry loaded = image.namespace(id).orElseThrow();
    if (Replacements.isStaging(loaded)) {
      Optional<String> obstacle =
          ReplacePlanner.obstacle(image, loaded, term.reports(), term.millis());
      if (!discardWrites) {
        requireNoWrites(loaded);
      }
      if (obstacle.isPresent()) {
        return obstacle;
      }
      loaded = term.submit(command(Step.SWITCH, name, id)).image().namespace(id).orElseThrow();
      log.info("Replaced a namespace: name={} id={}", name, id);
    }
    Optional<String> unconfirmed = unconfirmed(loaded);
    if (unconfirmed.isEmpty() && !discardWrites && !Replacements.isKept(loaded)) {
      requireNoWrites(loaded);
    }
    return unconfirmed;
  }

  /** Fails if the namespace that a load replaces has received a write since the load started. */
  void requireNoWrites(NamespaceEntry load) {
    LeaderTerm term = leadership.term();
    int id = load.getRules().getNamespaceId();
    if (!ReplacePlanner.isOvertaken(term.state().image(), id, term.reports())) {
      return;
    }
    String name = Replacements.name(load);
    throw new ByssusException(
        ErrorCode.NAMESPACE_CHANGED,
        Replacements.isStaging(load)
            ? ("namespace '%s' was not replaced: it received writes during the load, which the"
                    + " replace would discard. Stop its writers and load again, or accept the loss"
                    + " with --discard-writes (discardWrites in Java and Spark)")
                .formatted(name)
            : ("namespace '%s' was replaced, but received writes during the switch, which are only"
                    + " in its previous table. To get them back, run 'byssus namespaces rollback"
                    + " %1$s'")
                .formatted(name));
  }

  private Optional<String> unconfirmed(NamespaceEntry current) {
    LeaderTerm term = leadership.term();
    return ReplacePlanner.unconfirmed(term.state().image(), current, term.reports(), term.millis());
  }

  private AbortLoadResponse abortLoad(AbortLoadRequest request) {
    submit(Step.ABORT, request.getNamespace(), request.getStagingId());
    return AbortLoadResponse.getDefaultInstance();
  }

  private RollBackNamespaceResponse rollBackNamespace(RollBackNamespaceRequest request) {
    String name = request.getNamespace();
    ClusterImage before = leadership.require().image();
    ClusterImage after =
        request.getWaitOnly() ? before : submit(Step.ROLL_BACK, name, request.getToId());
    NamespaceEntry current = after.namespace(name).orElseThrow(() -> after.namespaceNotFound(name));
    boolean changed = current.getReplacement().getRoleRevision() > before.revision();
    if (changed) {
      log.info("Rolled a namespace back: name={} id={}", name, current.getRules().getNamespaceId());
    }
    return RollBackNamespaceResponse.newBuilder()
        .setProgress(progress(name, await(POLL_INTERVAL, () -> unconfirmed(current))))
        .setChanged(changed)
        .build();
  }

  private Optional<String> dispatcherBehind(NamespaceEntry entry) {
    LeaderTerm term = leadership.term();
    return ReplacePlanner.dispatcherBehind(
        term.state().image(), entry, term.reports(), term.millis());
  }

  SwitchProgress progress(String name, Optional<String> obstacle) {
    ClusterImage image = leadership.require().image();
    NamespaceEntry current = image.namespace(name).orElseThrow(() -> image.namespaceNotFound(name));
    SwitchProgress.Builder progress =
        SwitchProgress.newBuilder()
            .setCurrent(NamespaceAdmin.described(current))
            .setWaitingFor(obstacle.orElse(""));
    ReplaceRules.previous(image, current)
        .ifPresent(previous -> progress.setPrevious(NamespaceAdmin.described(previous)));
    return progress.build();
  }

  ClusterImage submit(Step step, String name, int id) {
    return leadership.submit(command(step, name, id)).image();
  }

  ControlCommand.Builder command(Step step, String name, int id) {
    return ControlCommand.newBuilder()
        .setReplace(
            ReplaceCommand.newBuilder()
                .setStep(step)
                .setName(name)
                .setNamespaceId(id)
                .setKeepMs(keep.toMillis()));
  }

  /** Waits for at most half of the call's time, and returns the obstacle that remains. */
  static Optional<String> await(Duration interval, Supplier<Optional<String>> obstacle) {
    Deadline deadline = Context.current().getDeadline();
    long nanos = deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.NANOSECONDS);
    Duration wait = Duration.ofNanos(Math.min(MAX_WAIT.toNanos(), nanos / 2));
    try {
      // A loader that was killed must not switch the name later.
      return Await.value(
          wait,
          interval,
          () ->
              Context.current().isCancelled()
                  ? Optional.of("the call was cancelled")
                  : obstacle.get(),
          left -> left.isEmpty() || Context.current().isCancelled());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ByssusException(ErrorCode.SHUTTING_DOWN, "this member is stopping", e);
    }
  }
}
