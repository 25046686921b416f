package io.byssus.signals.spec;

import io.byssus.runtime.config.Section;
import java.util.List;
import java.util.Optional;

/** Which results of a row a session or an aggregate publishes. Its state is the same with both. */
public enum Publishing {
  /** Every result. */
  ALL,
  /** The last result in each Kafka transaction. */
  LATEST;

  static final String KEY = "publish";

  /** Reads the setting; empty if the definition does not set it. */
  static Optional<Publishing> read(Section spec) {
    return spec.oneOf(KEY, Publishing.class)
        .about(
            "'all' (default) publishes every result; 'latest' is faster, and skips a result that is"
                + " replaced before it is committed. Changing this setting needs no rebuild")
        .optional();
  }

  /** States that a definition does not publish every change; empty if it does. */
  public static List<String> warnings(EventSpec spec) {
    return spec.publishesEveryChange()
        ? List.of()
        : List.of(
            "with 'publish: latest', subscribers, webhooks and other definitions do not receive"
                + " every change, but only each row's latest result per commit");
  }
}
