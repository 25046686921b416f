package io.byssus.cli.signals;

import com.google.common.base.Suppliers;
import io.byssus.cli.imports.WholeRow.Cell;
import io.byssus.client.definitions.GenerationInput;
import io.byssus.expressions.ValueType;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.spec.SpecTypes;
import io.byssus.signals.values.Fold;
import io.byssus.signals.values.PastValues;
import io.byssus.tables.TableInput;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Looks up the past values of one generation of an Aggregate, and counts the labels whose values
 * are empty or uncertain. Thread-safe.
 */
final class AggregateLookup {
  /** From this share of labels without a match, the keys are probably wrong. */
  private static final int WARNING_PERCENT = 90;

  private static final String ESTIMATED =
      "may include later changes of rows or lack earlier ones, because ";
  private static final String INCOMPLETE =
      "depend on rows that could not be evaluated, as the aggregate's dead letters show";

  private final String name;
  private final AggregateSpec spec;
  private final String keyColumn;
  private final KnownPast past;
  private final boolean keepsVersions;
  private final ItemStore items;
  private final Supplier<Boolean> hasUnassigned;
  private final AtomicLong estimated = new AtomicLong();
  private final AtomicLong incomplete = new AtomicLong();
  private final AtomicLong unmatched = new AtomicLong();
  private final AtomicLong keyless = new AtomicLong();

  /** The smallest key without a match, so that the example does not depend on the threads. */
  private final AtomicReference<String> example = new AtomicReference<>();

  /**
   * The values of one label.
   *
   * @param doubt why they are not exact, as a predicate of "the values"
   */
  record Result(String json, Optional<String> doubt) {}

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
    this.hasUnassigned = Suppliers.memoize(() -> items.has(SignalKey.UNASSIGNED));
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
  List<Result> values(String key, List<Long> timesMs) {
    if (key.isEmpty()) {
      keyless.addAndGet(timesMs.size());
      return Collections.nCopies(timesMs.size(), new Result(Fold.empty(spec), Optional.empty()));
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
    List<PastValues.Result> unassigned =
        hasUnassigned.get()
            ? PastValues.read(spec, timesMs, past.fromMs(), items.of(SignalKey.UNASSIGNED))
            : results;
    return IntStream.range(0, results.size())
        .mapToObj(i -> result(results.get(i), unassigned.get(i).incomplete(), timesMs.get(i)))
        .toList();
  }

  private Result result(PastValues.Result values, boolean mayLackRows, long timeMs) {
    boolean failed = values.incomplete() || mayLackRows;
    boolean unknown =
        values.estimated()
            || past.isAfterStop(timeMs)
            || (keepsVersions
                ? past.isInGap(timeMs, 0)
                : past.unversioned().isPresent() || past.isInGap(timeMs, spec.longestMs()));
    incomplete.addAndGet(failed ? 1 : 0);
    estimated.addAndGet(unknown ? 1 : 0);
    return new Result(
        values.json(),
        unknown
            ? Optional.of(ESTIMATED + whyUnknown())
            : Optional.of(INCOMPLETE).filter(any -> failed));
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
              "warning: %s: the values of %,d of %,d labels %s",
              name, estimated.get(), labels, ESTIMATED + whyUnknown()));
    }
    if (incomplete.get() > 0) {
      lines.add(
          format(
              "warning: %s: the values of %,d of %,d labels %s",
              name, incomplete.get(), labels, INCOMPLETE));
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
                    : "it keeps no earlier versions of "
                        + source.name()
                        + ", which reads no captured table")
        .orElseGet(() -> past.limits(keepsVersions));
  }

  private static String format(String pattern, Object... arguments) {
    return String.format(Locale.ROOT, pattern, arguments);
  }
}
