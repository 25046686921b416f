package io.byssus.cli.signals;

import io.byssus.cli.imports.WholeRow.Cell;
import io.byssus.client.definitions.GenerationInput;
import io.byssus.expressions.ValueType;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.SpecTypes;
import io.byssus.signals.values.Fold;
import io.byssus.signals.values.PastValues;
import io.byssus.tables.TableInput;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Looks up the past values of one generation of an Aggregate, and counts the labels whose values
 * are empty or uncertain. Thread-safe.
 */
final class AggregateLookup {
  /** From this share of labels without a match, the keys are probably wrong. */
  private static final int WARNING_PERCENT = 90;

  private final String name;
  private final AggregateSpec spec;
  private final String keyColumn;
  private final KnownPast past;
  private final boolean keepsVersions;
  private final ItemStore items;
  private final AtomicLong estimated = new AtomicLong();
  private final AtomicLong incomplete = new AtomicLong();
  private final AtomicLong unmatched = new AtomicLong();
  private final AtomicLong keyless = new AtomicLong();

  /** The smallest key without a match, so that the example does not depend on the threads. */
  private final AtomicReference<String> example = new AtomicReference<>();

  /**
   * @param spec with the generation's types
   * @param keyColumn the labels' column with this Aggregate's keys
   */
  AggregateLookup(
      String name, AggregateSpec spec, String keyColumn, KnownPast past, ItemStore items) {
    this.name = name;
    this.spec = spec;
    this.keyColumn = keyColumn;
    this.past = past;
    this.keepsVersions = spec.events().stream().anyMatch(spec::keepsVersions);
    this.items = items;
  }

  String name() {
    return name;
  }

  AggregateSpec spec() {
    return spec;
  }

  String keyColumn() {
    return keyColumn;
  }

  /** See {@link LabelKey#resolve}. */
  String key(Cell cell) {
    return LabelKey.resolve(cell, spec.key(), items::has);
  }

  /** The values of a {@link #key} as JSON, for each label's time in ascending order. */
  List<String> values(String key, List<Long> timesMs) {
    if (key.isEmpty()) {
      keyless.addAndGet(timesMs.size());
      return Collections.nCopies(timesMs.size(), Fold.empty(spec));
    }
    var found = new AtomicBoolean();
    List<PastValues.Result> results =
        PastValues.read(
            spec,
            timesMs,
            past.fromMs(),
            (from, to, visitor) ->
                items.of(key).scan(from, to, visitor.andThen((at, item) -> found.set(true))));
    if (!found.get() && !items.has(key)) {
      unmatched.addAndGet(timesMs.size());
      example.updateAndGet(other -> other == null || key.compareTo(other) < 0 ? key : other);
    }
    for (int i = 0; i < results.size(); i++) {
      boolean unknown =
          past.isAfterStop(timesMs.get(i))
              || (keepsVersions ? past.isInGap(timesMs.get(i)) : past.unversioned().isPresent());
      incomplete.addAndGet(results.get(i).incomplete() ? 1 : 0);
      estimated.addAndGet(unknown || results.get(i).estimated() ? 1 : 0);
    }
    return results.stream().map(PastValues.Result::json).toList();
  }

  /** The lines for standard error after this many labels. */
  List<String> report(long labels) {
    long missed = unmatched.get() + keyless.get();
    List<String> lines = new ArrayList<>();
    lines.add(
        format("%s: %,d of %,d labels matched no key", name, missed, labels)
            + (keyless.get() == 0
                ? ""
                : format(", including %,d with an empty key", keyless.get())));
    if (missed > 0 && missed * 100 >= labels * WARNING_PERCENT) {
      lines.add(
          format(
              "warning: %s: %s labels matched no key. %s",
              name, missed == labels ? "all" : "nearly all", hint()));
    }
    if (estimated.get() > 0) {
      lines.add(
          format(
              "warning: %s: the values of %,d of %,d labels may include later changes of rows"
                  + " or lack earlier ones, because %s",
              name, estimated.get(), labels, whyUnknown()));
    }
    if (incomplete.get() > 0) {
      lines.add(
          format(
              "warning: %1$s: the values of %2$,d of %3$,d labels omit rows for which an 'of'"
                  + " failed, as for versions from before a column was renamed. The aggregate's"
                  + " dead letters have the errors",
              name, incomplete.get(), labels));
    }
    return lines;
  }

  private String hint() {
    String type =
        spec.key().equals(ValueType.UNKNOWN) ? "no declared type" : "the type " + spec.key();
    String given = example.get() == null ? "is empty" : "has keys such as '" + example.get() + "'";
    return items
        .anyKey()
        .map(
            stored ->
                format(
                    "The column %s %s; the aggregate's keys, such as '%s', have %s. Check"
                        + " --key-column and how the keys are written",
                    keyColumn, given, stored, type))
        .orElse(
            format(
                "The aggregate has no events or rows; 'byssus describe aggregate %s' shows its"
                    + " status",
                name));
  }

  private String whyUnknown() {
    if (past.stop().isPresent()) {
      return past.stop().get().reason() + "; run the command again when it has caught up";
    } else if (spec.events().get(0).type().isEmpty()) {
      return "its generation was created before cluster format 5 and keeps no earlier versions;"
          + " apply a changed definition to rebuild it";
    } else if (!keepsVersions && past.unversioned().isPresent()) {
      GenerationInput input = past.unversioned().get();
      return input.kind().equals(TableInput.SINK)
          ? "it keeps no earlier versions of the responses of Sink " + input.name()
          : format(
              "%s %s was created before cluster format 5; apply a changed definition to rebuild it",
              input.kind(), input.name());
    }
    return spec.events().stream()
        .filter(spec::lacksVersions)
        .findFirst()
        .map(
            source ->
                SpecTypes.isMutable(source)
                    ? "it keeps no earlier versions of results that it counts under another user"
                    : "it keeps no earlier versions of a view that reads no captured table")
        .orElseGet(past::limits);
  }

  private static String format(String pattern, Object... arguments) {
    return String.format(Locale.ROOT, pattern, arguments);
  }
}
