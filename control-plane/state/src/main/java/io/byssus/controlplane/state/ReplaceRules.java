package io.byssus.controlplane.state;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.model.NamespaceNames;
import io.byssus.proto.admin.v1.NamespaceSpec;
import io.byssus.proto.internal.v1.CreateNamespaceCommand;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.ReplaceCommand;
import io.byssus.proto.internal.v1.Replacement;
import io.byssus.proto.internal.v1.Replacement.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The steps of a bulk replace. Repeating a step that starts no load changes nothing. Pure: state
 * and command in, changes out.
 */
public final class ReplaceRules {
  /** The maximum number of staging namespaces of one name. */
  static final int MAX_LOADS = 3;

  static final String LOG_REPLACED =
      "the log was replaced after the load started, and may have lost its writes";

  private final ControlPlaneState state;
  private final ClusterImage image;
  private final ReplaceCommand command;
  private final long nowMs;
  private final NameSwap swap;

  private ReplaceRules(ControlPlaneState state, ReplaceCommand command, long nowMs) {
    this.state = state;
    this.image = state.image();
    this.command = command;
    this.nowMs = nowMs;
    this.swap = new NameSwap(image.revision() + 1, nowMs, command.getKeepMs());
  }

  static Changes change(ControlPlaneState state, ReplaceCommand command, long nowMs) {
    NamespaceNames.problem(command.getName())
        .ifPresent(
            problem -> {
              throw ByssusException.invalid("namespace", problem);
            });
    ReplaceRules rules = new ReplaceRules(state, command, nowMs);
    List<NamespaceEntry> changed =
        switch (command.getStep()) {
          case START, START_FILES -> rules.start();
          case RENEW, LIST_FILES, SEAL, SEAL_FILES, SWITCH -> rules.advance();
          case ABORT -> rules.abort();
          case FAIL_FILES -> rules.fail();
          case ROLL_BACK -> rules.rollBack();
          case EXPIRE -> rules.expire();
          case STEP_UNSPECIFIED, UNRECOGNIZED ->
              throw ByssusException.invalid("step", "must be set");
        };
    Changes changes =
        Changes.of(
            changed.stream()
                .map(each -> MapChange.newBuilder().setNamespace(each).build())
                .toList());
    return command.getStep() == ReplaceCommand.Step.START_FILES
        ? changes.and(FileLoadRules.start(state, command.getName(), nowMs))
        : changes;
  }

  /** The active staging and previous namespaces of the current one. */
  static List<NamespaceEntry> keptBeside(ClusterImage image, NamespaceEntry current) {
    return image.namespaces().stream()
        .filter(entry -> ClusterImage.isActive(entry) && Replacements.isKeptBeside(entry, current))
        .toList();
  }

  /** The namespace that most recently lost its name to the current one, if it is still kept. */
  public static Optional<NamespaceEntry> previous(ClusterImage image, NamespaceEntry current) {
    return keptBeside(image, current).stream()
        .filter(entry -> !Replacements.isStaging(entry))
        .max(Comparator.comparingLong(entry -> entry.getReplacement().getRoleRevision()));
  }

  private List<NamespaceEntry> start() {
    NamespaceEntry current = current();
    // Change retention begins with the switch: a reader of changes copies the new records anyway.
    NamespaceSpec spec =
        NamespaceSpecs.of(current).toBuilder()
            .setName(Replacements.stagingName(state.nextNamespaceId(), command.getName()))
            .clearChangeRetentionMs()
            .build();
    var create = CreateNamespaceCommand.newBuilder().setSpec(spec).build();
    NamespaceEntry.Builder staging =
        NamespaceLifecycle.create(state, create, nowMs).get(0).getNamespace().toBuilder()
            .setReplacement(
                Replacement.newBuilder()
                    .setName(command.getName())
                    .setFirstId(Replacements.firstId(current))
                    .setExpectedId(id(current))
                    .setIncarnation(incarnation()));
    if (command.getStep() == ReplaceCommand.Step.START_FILES) {
      staging.getReplacementBuilder().getFilesBuilder().setOperation(state.operations().last() + 1);
    }
    if (current.hasQuota()) {
      staging.setQuota(current.getQuota());
    }
    staging.addAllCallerLimits(current.getCallerLimitsList());
    List<NamespaceEntry> changed = new ArrayList<>();
    keptBeside(image, current).stream()
        .filter(Replacements::isStaging)
        .sorted(Comparator.comparingLong(ReplaceRules::deleteAtMs).reversed())
        .skip(MAX_LOADS - 1)
        .forEach(abandoned -> changed.add(swap.deleted(abandoned)));
    if (state.format() >= Formats.NAME_MARKS) {
      long version = current.getRules().getVersion() + 1;
      NamespaceEntry.Builder watched = current.toBuilder();
      watched.getRulesBuilder().setVersion(version).setWatchedVersion(version);
      changed.add(watched.build());
      staging.getReplacementBuilder().setWatchedVersion(version);
    }
    changed.add(swap.withRole(staging, Role.LOADING).build());
    return changed;
  }

  private List<NamespaceEntry> advance() {
    NamespaceEntry staging =
        addressed()
            .filter(Replacements::isLoaded)
            .orElseThrow(
                () ->
                    notFound(
                        "namespace '%s' has no load with id %s; start the load again"
                            .formatted(command.getName(), shownId())));
    requireStepOfItsPath(staging);
    if (!Replacements.isStaging(staging) && command.getStep() == ReplaceCommand.Step.RENEW) {
      // A loader that resumed would write to the table that is being served.
      throw new ByssusException(
          ErrorCode.NAMESPACE_CHANGED,
          "load %s has already replaced namespace '%s'".formatted(shownId(), command.getName()));
    }
    if (!Replacements.isStaging(staging)) {
      return List.of();
    }
    NamespaceEntry current = current();
    requireCommittable(staging, current);
    NamespaceEntry.Builder next = staging.toBuilder();
    boolean sealed = staging.getReplacement().getRole() == Role.SEALED;
    if (command.getStep() == ReplaceCommand.Step.RENEW) {
      next.getReplacementBuilder().setDeleteAtMs(nowMs + command.getKeepMs());
      return List.of(next.build());
    }
    if (command.getStep() == ReplaceCommand.Step.LIST_FILES) {
      next.getReplacementBuilder().getFilesBuilder().setManifestSha256(command.getManifestSha256());
      return Replacements.acceptsParts(staging) ? List.of(next.build()) : List.of();
    }
    if (Replacements.acceptsParts(staging)) {
      throw ByssusException.invalid("wait_only", "must not be set before the parts are committed");
    }
    if (command.getStep() != ReplaceCommand.Step.SWITCH) {
      next.getRulesBuilder().setVersion(Replacements.SEALED_VERSION);
      return sealed ? List.of() : List.of(swap.withRole(next, Role.SEALED).build());
    }
    if (!sealed) {
      throw ByssusException.invalid("step", "must be SEAL before it is SWITCH");
    }
    return switchTo(staging, current);
  }

  /** A commit for the other path would switch to an empty table, or wait for files for ever. */
  private void requireStepOfItsPath(NamespaceEntry staging) {
    ReplaceCommand.Step step = command.getStep();
    boolean fromFiles = Replacements.isFromFiles(staging);
    if (fromFiles
        ? step == ReplaceCommand.Step.SEAL
        : step == ReplaceCommand.Step.LIST_FILES || step == ReplaceCommand.Step.SEAL_FILES) {
      throw ByssusException.invalid(
          "staging_id",
          fromFiles
              ? "names a load from files; commit it with CommitFileLoad"
              : "names a load through the log; commit it with CommitLoad");
    }
    ByteString manifest = staging.getReplacement().getFiles().getManifestSha256();
    if (step == ReplaceCommand.Step.LIST_FILES
        && !manifest.isEmpty()
        && !manifest.equals(command.getManifestSha256())) {
      throw ByssusException.invalid(
          "shards", "differ from the parts that were committed first; start the load again");
    }
  }

  private void requireCommittable(NamespaceEntry staging, NamespaceEntry current) {
    Replacement load = staging.getReplacement();
    String problem;
    if (!load.getFiles().getError().isEmpty()) {
      problem = load.getFiles().getError();
    } else if (load.getExpectedId() != id(current)) {
      problem = "the namespace was replaced, rolled back or recreated after the load started";
    } else if (load.getIncarnation() != incarnation()) {
      problem = LOG_REPLACED;
    } else if (!ClusterImage.isActive(staging)) {
      problem =
          ("its staging namespace '%s' was deleted, because the load was aborted, was not renewed"
                  + " in time, or was superseded by other loads or a rollback")
              .formatted(staging.getRules().getName());
    } else {
      return;
    }
    throw new ByssusException(
        ErrorCode.NAMESPACE_CHANGED,
        "load %s cannot replace namespace '%s': %s; start the load again"
            .formatted(shownId(), command.getName(), problem));
  }

  private List<NamespaceEntry> abort() {
    return addressed().filter(Replacements::isOpenLoad).map(swap::deleted).stream().toList();
  }

  private List<NamespaceEntry> fail() {
    return addressed()
        .filter(entry -> Replacements.isOpenLoad(entry) && Replacements.isFromFiles(entry))
        .map(entry -> swap.deleted(FileLoadRules.failed(entry, command.getError())))
        .stream()
        .toList();
  }

  private List<NamespaceEntry> expire() {
    return addressed().filter(entry -> isExpired(entry, nowMs)).map(swap::deleted).stream()
        .toList();
  }

  static boolean isExpired(NamespaceEntry entry, long nowMs) {
    return Replacements.isKept(entry) && ClusterImage.isActive(entry) && nowMs >= deleteAtMs(entry);
  }

  private List<NamespaceEntry> rollBack() {
    NamespaceEntry current = current();
    int wanted = command.getNamespaceId();
    if (wanted == id(current)) {
      return List.of();
    }
    Optional<NamespaceEntry> previous = previous(image, current);
    if (previous.isEmpty()) {
      throw notFound(
          ("namespace '%s' has no previous table: it was never replaced, or that table has been"
                  + " deleted. To recover older records, use 'byssus backup restore-namespace'")
              .formatted(command.getName()));
    }
    if (wanted != 0 && wanted != id(previous.get())) {
      throw notFound(
          "the previous table of namespace '%s' has id %d, not %s"
              .formatted(command.getName(), id(previous.get()), shownId()));
    }
    boolean repeated = wanted == 0 && id(previous.get()) > id(current);
    return repeated ? List.of() : switchTo(previous.get(), current);
  }

  /** Other loads are deleted, or a later rollback would make their expected id valid again. */
  private List<NamespaceEntry> switchTo(NamespaceEntry incoming, NamespaceEntry outgoing) {
    NamespaceEntry.Builder previous = swap.replaced(outgoing).toBuilder();
    if (state.format() >= Formats.NAME_MARKS) {
      previous.getRulesBuilder().setRetiredVersion(previous.getRules().getVersion());
    }
    NamespaceLifecycle.requireFree(state, previous.getRules().getName());
    List<NamespaceEntry> changed = new ArrayList<>();
    changed.add(swap.named(incoming, outgoing));
    changed.add(previous.build());
    keptBeside(image, outgoing).stream()
        .filter(entry -> id(entry) != id(incoming))
        .forEach(entry -> changed.add(swap.deleted(entry)));
    return changed;
  }

  private NamespaceEntry current() {
    String name = command.getName();
    if (name.startsWith("_")) {
      throw ByssusException.invalid(
          "namespace", "must not begin with _, because such namespaces belong to Byssus");
    }
    NamespaceEntry current = image.namespace(name).orElseThrow(() -> image.namespaceNotFound(name));
    if (!ClusterImage.isOwnName(current, name)) {
      throw NamespaceLifecycle.readOnly(state, name, "change or roll back");
    }
    return current;
  }

  /** The id must belong to the name, because the caller's permission was checked on the name. */
  private Optional<NamespaceEntry> addressed() {
    return image
        .namespace(command.getNamespaceId())
        .filter(entry -> entry.getReplacement().getName().equals(command.getName()));
  }

  private int incarnation() {
    return LogSwitch.incarnation(RequestChecks.initialised(image));
  }

  private String shownId() {
    return Integer.toUnsignedString(command.getNamespaceId());
  }

  private static ByssusException notFound(String message) {
    return new ByssusException(ErrorCode.NAMESPACE_NOT_FOUND, message);
  }

  private static long deleteAtMs(NamespaceEntry entry) {
    return entry.getReplacement().getDeleteAtMs();
  }

  private static int id(NamespaceEntry entry) {
    return entry.getRules().getNamespaceId();
  }
}
