package io.byssus.changes.source;

import io.byssus.changes.database.Database;
import io.byssus.changes.database.DatabaseCheck;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.runtime.config.ConfigException;
import io.byssus.runtime.config.ConfigProblem;
import io.byssus.tables.ChangeSourceSpec;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;

/** Compares the hidden columns of a change source that is not stored yet with its database. */
public final class SourceTrial {
  private SourceTrial() {}

  /**
   * Runs the check with which capture would start.
   *
   * @throws ConfigException if an entry matches no column
   * @throws IOException if the database has another problem, which capture reports
   */
  public static void run(RunnableGeneration generation, UnaryOperator<String> secrets)
      throws IOException {
    Database database =
        ChangeSourceConfig.database(
            generation.definition().name(), (ChangeSourceSpec) generation.spec(), secrets);
    DatabaseCheck check = database.check();
    if (!check.problems().isEmpty()) {
      throw new IOException(String.join("; ", check.problems()));
    }
    List<String> unmatched = database.unmatchedEntries(check);
    if (!unmatched.isEmpty()) {
      throw new ConfigException(
          "", unmatched.stream().map(text -> new ConfigProblem(1, 1, text)).toList());
    }
  }
}
