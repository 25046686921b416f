package io.byssus.definitions;

import io.byssus.runtime.config.Section;

/** The setting {@code partitions}, which several kinds have. */
public final class Partitions {
  /** The setting's key in a spec. */
  public static final String KEY = "partitions";

  /**
   * The number that a stored text without the setting has. It must never change. A dispatcher that
   * chooses another number writes it into the text.
   */
  public static final int DEFAULT = 4;

  private static final int MAX = 256;

  private Partitions() {}

  /** Reads the setting; {@code about} describes it for the kind. */
  public static int read(Section spec, String about) {
    return spec.integer(KEY, 1, MAX)
        .about(about + ". On single-broker Kafka, new definitions default to 1")
        .orElse(DEFAULT);
  }
}
