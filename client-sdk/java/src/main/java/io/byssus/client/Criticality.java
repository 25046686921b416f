package io.byssus.client;

/** Which calls a process refuses first when it has as many as it can bear. */
public enum Criticality {
  /** Refused first: batch work that can wait. */
  SHEDDABLE,

  /** Refused when sheddable calls have been. What calls are that say nothing. */
  DEFAULT,

  /** Refused last. */
  CRITICAL
}
