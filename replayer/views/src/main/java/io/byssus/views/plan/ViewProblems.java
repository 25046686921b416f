package io.byssus.views.plan;

import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.tables.SourceDatabases;
import io.byssus.views.pipeline.ViewPlan;
import io.byssus.views.spec.ViewSpec;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out why the documents of a running generation may be wrong. Columns, keys and collations
 * can change in the database, but not in a generation. One thread updates it; any thread reports.
 */
public final class ViewProblems {
  private static final Logger log = LoggerFactory.getLogger(ViewProblems.class);
  private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);

  /** The first failure after a check often follows a migration, so the next check comes early. */
  private static final Duration CHECK_INTERVAL_AFTER_FAILURE = Duration.ofSeconds(5);

  /** How long the failure of a filter is an error. Afterwards it is a warning. */
  private static final Duration FILTER_ERROR_DURATION = Duration.ofMinutes(10);

  private final ViewSpec spec;
  private final SourceDatabases databases;
  private final LongAdder schemaErrors = new LongAdder();
  private Instant checkedAt = Instant.MIN;
  private long failuresAtCheck;
  private boolean failing;
  private Instant filterFailedAt = Instant.MIN;
  private long filterFailures;
  private volatile Findings schema = new Findings(List.of(), List.of());
  private volatile Findings filters = new Findings(List.of(), List.of());

  private record Findings(List<String> errors, List<String> warnings) {}

  public ViewProblems(ViewSpec spec, SourceDatabases databases) {
    this.spec = spec;
    this.databases = databases;
  }

  /** Shows a warning until the next check of the tables succeeds. */
  void warn(String warning) {
    schema = new Findings(List.of(), List.of(warning));
  }

  /**
   * Updates the findings, and reads the table definitions if a check is due.
   *
   * @param failures how many filters, fields and documents have failed so far
   */
  public void update(ViewPlan plan, long failures, Instant now) {
    if (plan.filterFailures() != filterFailures) {
      filterFailures = plan.filterFailures();
      filterFailedAt = now;
    }
    List<String> failed = Stream.of(plan.filterProblem()).filter(text -> !text.isEmpty()).toList();
    filters =
        now.isBefore(filterFailedAt.plus(FILTER_ERROR_DURATION))
            ? new Findings(failed, List.of())
            : new Findings(List.of(), failed);

    boolean newFailures = failures != failuresAtCheck;
    Duration interval = newFailures && !failing ? CHECK_INTERVAL_AFTER_FAILURE : CHECK_INTERVAL;
    if (!now.isBefore(checkedAt.plus(interval))) {
      checkedAt = now;
      failuresAtCheck = failures;
      failing = newFailures;
      checkSchema(plan);
    }
  }

  private void checkSchema(ViewPlan plan) {
    try {
      ViewCatalog catalog = ViewCatalog.read(spec, databases);
      var expressions = new ExpressionCheck(catalog, plan.layout());
      List<String> warnings = new ArrayList<>(catalog.warnings(plan.layout()));
      warnings.addAll(expressions.warnings());
      List<String> errors =
          expressions.errors().stream()
              .map(
                  error ->
                      "an expression is invalid for the current columns; correct the view or the"
                          + " table: "
                          + error)
              .toList();
      schema =
          new Findings(Stream.concat(missingTables(catalog), errors.stream()).toList(), warnings);
      schemaErrors.add(schema.errors.size());
    } catch (IOException | RuntimeException e) {
      // The change source reports an unreachable database; the last findings stay.
      log.info("Failed to check the tables of a view of {}: {}", spec.root().table(), e.toString());
    }
  }

  private Stream<String> missingTables(ViewCatalog catalog) {
    return spec.tables()
        .distinct()
        .filter(table -> catalog.tables().get(table).columns().isEmpty())
        .map(
            table ->
                "table "
                    + table.table()
                    + " was dropped or renamed, or can no longer be read; correct the view or the"
                    + " table");
  }

  /**
   * The errors that all checks of the tables have found. They need a count of their own, because
   * some invalid filters are false instead of failing, such as a comparison of text with a boolean.
   */
  public long schemaErrors() {
    return schemaErrors.sum();
  }

  /** Adds the findings. They do not stop the part. */
  public void report(PartStatus.Builder part) {
    List<String> errors = new ArrayList<>(List.of(part.getError()));
    for (Findings findings : List.of(schema, filters)) {
      errors.addAll(findings.errors);
      part.addAllWarnings(findings.warnings);
    }
    errors.remove("");
    part.setError(String.join("; ", errors));
  }
}
