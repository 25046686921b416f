package io.byssus.controlplane.state;

/**
 * The formats below the floor from which commands have other effects. A Raft log can hold commands
 * that were committed under any format, and must replay to the same state.
 */
final class ReleasedFormats {
  /** A namespace records the name that it last served. */
  static final int FORMER_NAMES = 3;

  /** A generation records when its names were first served. */
  static final int SERVED_TIMES = 3;

  /** A generation records the cluster that created it. */
  static final int CREATORS = 4;

  /** A generation has types, and records when it began to serve. */
  static final int TYPES = 5;

  /** A result's quota passes to the next generation that serves it. */
  static final int SERVED_QUOTAS = 5;

  private ReleasedFormats() {}
}
