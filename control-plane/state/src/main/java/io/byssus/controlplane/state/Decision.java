package io.byssus.controlplane.state;

import io.byssus.model.ByssusException;

/** What a command comes to, given a state. */
public sealed interface Decision {
  /** What changes; nothing where the command was rejected. */
  default Changes changes() {
    return Changes.NONE;
  }

  /**
   * The command is granted.
   *
   * @param changes none where everything is as the command wants it
   */
  record Accepted(Changes changes) implements Decision {}

  /** The command replaces the whole state, which changes cannot express. */
  record Replaced(ControlPlaneState state) implements Decision {}

  /** The command is refused, and nothing changes. */
  record Rejected(ByssusException reason) implements Decision {}
}
