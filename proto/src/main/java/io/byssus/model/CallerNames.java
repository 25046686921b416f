package io.byssus.model;

import java.util.Optional;

/**
 * The names under which quotas and traffic reports count callers. A principal contains a colon and
 * a name that a client sets cannot, so no client can choose the name of an identity.
 */
public final class CallerNames {
  /** All clients that have neither an identity nor a name. */
  public static final String ANONYMOUS = "anonymous";

  /** The sum of the callers that are not tracked separately. */
  public static final String OTHER = "(other)";

  private static final int MAX_CHARACTERS = 64;

  private CallerNames() {}

  /** Why a client cannot set this name; empty if it can. */
  public static Optional<String> problem(String name) {
    boolean valid = !name.isEmpty() && name.length() <= MAX_CHARACTERS;
    for (int i = 0; valid && i < name.length(); i++) {
      char c = name.charAt(i);
      valid = c < 128 && (Character.isLetterOrDigit(c) || c == '.' || c == '_' || c == '-');
    }
    return valid
        ? Optional.empty()
        : Optional.of(
            "must be 1 to 64 of the characters A-Z, a-z, 0-9, '.', '_' and '-', such as checkout");
  }
}
