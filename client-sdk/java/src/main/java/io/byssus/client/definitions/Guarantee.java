package io.byssus.client.definitions;

import java.util.Optional;

/**
 * Whether a generation's results show only whole commits of their SQL databases.
 *
 * @param atomicity {@code transaction} or {@code row}. A definition without this setting, such as a
 *     sink, inherits the value of its input.
 * @param weakenedBy an input whose changes can appear in parts, or that prevents {@code
 *     transaction}: a table, a change source or {@code KIND/NAME}. It can be an indirect input.
 * @param reason completes a sentence that begins with {@code weakenedBy}; empty without one
 */
public record Guarantee(String atomicity, Optional<String> weakenedBy, String reason) {
  /** Whether every result has the value of some commit of each of its databases. */
  public boolean showsWholeCommits() {
    return atomicity.equals("transaction") && weakenedBy.isEmpty();
  }

  /** One line for people, such as {@code transaction, except that aws is not a SQL database}. */
  @Override
  public String toString() {
    String link = atomicity.equals("transaction") ? ", except that " : ", because ";
    return atomicity + weakenedBy.map(input -> link + input + " " + reason).orElse("");
  }
}
