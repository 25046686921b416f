package io.byssus.replayer;

/** Whether a generation is placed on this replayer. */
enum Hosting {
  NONE,
  /** This is its first replayer, which is the last to sleep. */
  PRIMARY,
  SECONDARY
}
