package io.byssus.dispatcher.definitions;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionKind.DeadLetterRecovery;
import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.proto.definitions.v1.KindProperties;
import io.byssus.proto.internal.v1.StoredKindProperties;
import java.util.Set;
import java.util.stream.Collectors;

/** Converts the properties of kinds for the components that do not load the families. */
public final class KindDescriptions {
  private KindDescriptions() {}

  /** The kinds whose definitions replayers may manage, so that they can start verifications. */
  public static Set<String> managedByReplayers() {
    return DefinitionKinds.byName().values().stream()
        .filter(kind -> kind.verification().isPresent())
        .map(DefinitionKind::name)
        .collect(Collectors.toSet());
  }

  /** The properties that the control plane stores with a definition. */
  public static StoredKindProperties stored(DefinitionKind<?> kind) {
    return StoredKindProperties.newBuilder()
        .setRunsInConnect(kind.runsInConnect())
        .setCapturesTables(kind.capturesTables())
        .setSelfContained(kind.isSelfContained())
        .build();
  }

  /** The properties that clients receive with a definition. */
  public static KindProperties shown(DefinitionKind<?> kind) {
    KindProperties.Builder shown =
        KindProperties.newBuilder()
            .setReadsInputs(kind.readsInputs())
            .setRecordUnit(kind.recordUnit())
            .setHasDeadLetters(kind.deadLetters() != DeadLetterRecovery.NONE)
            .setReplaysDeadLetters(kind.deadLetters() == DeadLetterRecovery.REPLAY)
            .setSchedulesVerifications(kind.schedulesVerifications());
    kind.verification()
        .ifPresent(
            verify ->
                shown
                    .setVerificationMethod(verify.method())
                    .setVerificationCommand(verify.command()));
    return shown.build();
  }
}
