package io.byssus.tables.plan;

import io.byssus.proto.definitions.v1.Guarantee;
import io.byssus.runtime.config.Section;
import java.util.Locale;
import java.util.Optional;

/** The unit in which a database's changes become visible in a definition's results. */
public enum Atomicity {
  /** Each changed row by itself. */
  ROW,
  /** Whole transactions. One replayer publishes the results. */
  TRANSACTION;

  /** The key of the setting. */
  public static final String KEY = "atomicity";

  /** Reads the setting; empty if the definition does not set it. */
  public static Optional<Atomicity> read(Section spec) {
    return spec.oneOf(KEY, Atomicity.class)
        .about(
            "with 'transaction', results show only whole transactions of a SQL database. New"
                + " definitions default to 'transaction' if their inputs allow it. Rebuilds keep"
                + " the atomicity")
        .optional();
  }

  /** The status of a generation. For {@code row}, the weakness is the reason for that default. */
  public Guarantee guarantee(Optional<Weakness> weakness) {
    Guarantee.Builder guarantee = Guarantee.newBuilder().setAtomicity(text());
    weakness.ifPresent(one -> guarantee.setWeakenedBy(one.input()).setReason(one.reason()));
    return guarantee.build();
  }

  /** The value as users write it. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
