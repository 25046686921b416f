package io.byssus.tables.origin;

import java.util.Optional;
import java.util.function.Predicate;

/**
 * A reason why ordinary writes can make capture read rows of a table again.
 *
 * @param column the column that is stale meanwhile; empty for a cascade, which affects all
 */
public record Reread(Kind kind, String column) {
  /** The table has a foreign key whose action is not logged. */
  public static final Reread CASCADE = new Reread(Kind.CASCADE, "");

  /** What the database's log omits. */
  public enum Kind {
    CASCADE,
    GENERATED,
    TOASTED
  }

  /** Describes this reason if it can hold a reader of some columns. */
  Optional<String> cause(Predicate<String> used) {
    if (kind != Kind.CASCADE && !used.test(column)) {
      return Optional.empty();
    }
    return Optional.of(
        switch (kind) {
          case CASCADE -> "has a foreign key with an ON DELETE action";
          case GENERATED -> "has the generated column " + column + ", which the WAL omits";
          case TOASTED ->
              "can have TOASTed values in column " + column + " without REPLICA IDENTITY FULL";
        });
  }

  /** Whether it applies to a source that hides columns. A mask needs no TOASTed value. */
  boolean applies(Predicate<String> leftOut, Predicate<String> masked) {
    return kind == Kind.CASCADE
        || !(leftOut.test(column) || (kind == Kind.TOASTED && masked.test(column)));
  }
}
