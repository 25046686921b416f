package io.byssus.controlplane.state;

import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.proto.internal.v1.StoredKindProperties;
import java.util.Set;

/**
 * Supplies the properties of the definitions that were last applied before cluster format 5. It is
 * the only class of the control plane that names kinds.
 *
 * <p>The state machine replays commands with these lists, so they must never change.
 */
public final class ReleasedKinds {
  private static final String SOURCE = "ChangeSource";
  private static final Set<String> IN_CONNECT = Set.of(SOURCE, "Connector");
  private static final Set<String> SELF_CONTAINED =
      Set.of("Signal", "Session", "Segment", "Aggregate");

  private ReleasedKinds() {}

  /** The stored properties of a definition's kind, or else those that it had in its release. */
  public static StoredKindProperties properties(StoredDefinition definition) {
    if (definition.hasProperties()) {
      return definition.getProperties();
    }
    String kind = definition.getKind();
    return StoredKindProperties.newBuilder()
        .setRunsInConnect(IN_CONNECT.contains(kind))
        .setCapturesTables(kind.equals(SOURCE))
        .setSelfContained(SELF_CONTAINED.contains(kind))
        .build();
  }
}
