package io.byssus.model;

/** A limit in a definition's {@code alerts} block. Durations are in seconds. */
public enum Alert {
  /** Input records that wait to be processed. */
  LAG("maxLag"),
  /** How far the results are behind their databases and event topics. */
  STALENESS("maxStaleness"),
  /** The time since the last input record was processed. */
  SILENCE("maxSilence"),
  /** Dead letters in the last hour. */
  DEAD_LETTERS("maxDeadLetters");

  private final String setting;

  Alert(String setting) {
    this.setting = setting;
  }

  /** Its name in definitions, reports and metrics. */
  public String setting() {
    return setting;
  }
}
