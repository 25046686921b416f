package io.byssus.cli.signals;

import io.byssus.cli.imports.WholeRow;
import io.byssus.cli.imports.WholeRow.Cell;
import io.byssus.clustermap.Threads;
import io.byssus.events.TimeFormat;
import io.byssus.expressions.ValueType;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.signals.spec.AggregateSpec;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Appends the values of aggregates to labels, and writes them in their order. It holds one batch of
 * labels, in which those of one key share one pass over the key's items.
 */
final class TrainingSet implements AutoCloseable {
  private static final int MAX_BATCH_ROWS = 10_000;
  private static final int MAX_BATCH_CHARACTERS = 8 << 20;
  private static final int THREADS = 8;

  private final List<AggregateLookup> aggregates;
  private final Map<String, ValueType> appended;
  private final String timeColumn;
  private final TimeFormat timeFormat;
  private final boolean allowInexact;
  private final Clock clock;
  private final Sink sink;
  private final ExecutorService scans = Threads.pool("training-set", THREADS);
  private final List<Label> batch = new ArrayList<>();
  private long characters;
  private long written;

  /** Receives the labels with their values. */
  interface Sink {
    void write(List<Label> labels) throws IOException;
  }

  /**
   * A row of the input.
   *
   * @param values the appended JSON fields, each after a comma
   */
  record Label(WholeRow row, Instant time, StringBuilder values) {
    /** The row and its values as one JSON object. */
    String json() {
      return row.json().substring(0, row.json().lastIndexOf('}')) + values + "}";
    }
  }

  private record KeyedLabel(String key, long timeMs, Label label) {}

  TrainingSet(
      List<AggregateLookup> aggregates,
      String timeColumn,
      TimeFormat timeFormat,
      boolean allowInexact,
      Clock clock,
      Sink sink) {
    this.aggregates = aggregates;
    this.appended = appended(aggregates);
    this.timeColumn = timeColumn;
    this.timeFormat = timeFormat;
    this.allowInexact = allowInexact;
    this.clock = clock;
    this.sink = sink;
  }

  /** The values of one Aggregate become fields; with several, each becomes an object. */
  static Map<String, ValueType> appended(List<AggregateLookup> aggregates) {
    if (aggregates.size() == 1) {
      return aggregates.get(0).spec().fields();
    }
    Map<String, ValueType> fields = new LinkedHashMap<>();
    aggregates.forEach(one -> fields.put(one.name(), new ValueType.Row(one.spec().fields())));
    return fields;
  }

  /** Adds a label; returns whether a batch was written. */
  boolean add(WholeRow row) throws IOException, InterruptedException {
    for (String field : row.fields()) {
      if (appended.containsKey(field)) {
        throw invalid(row, "its column " + field + " would also be appended; rename the column");
      }
    }
    Cell time = row.cell(timeColumn);
    if (time.text().isEmpty()) {
      throw noValue(row, timeColumn);
    }
    try {
      batch.add(new Label(row, LabelTime.read(time, timeFormat), new StringBuilder()));
    } catch (IllegalArgumentException e) {
      throw invalid(row, e.getMessage());
    }
    characters += row.json().length();
    boolean full = batch.size() == MAX_BATCH_ROWS || characters >= MAX_BATCH_CHARACTERS;
    if (full) {
      flush();
    }
    return full;
  }

  /** Writes the labels that were added. */
  void flush() throws IOException, InterruptedException {
    for (AggregateLookup one : aggregates) {
      // Spark omits null fields from JSON, so single rows may lack the column.
      if (written == 0
          && !batch.isEmpty()
          && batch.stream().noneMatch(label -> label.row().cells().containsKey(one.keyColumn()))) {
        throw noValue(batch.get(0).row(), one.keyColumn());
      }
      Map<WholeRow, String> doubts = Collections.synchronizedMap(new IdentityHashMap<>());
      append(one, sortByKey(one), doubts);
      // After the scans, because items expire while they run.
      batch.forEach(label -> checkAge(one, label));
      if (!allowInexact) {
        batch.forEach(label -> checkExact(one, label.row(), doubts.get(label.row())));
      }
    }
    sink.write(batch);
    written += batch.size();
    batch.clear();
    characters = 0;
  }

  long written() {
    return written;
  }

  /** The counts and warnings about the labels that were written; a line each. */
  List<String> report() {
    return aggregates.stream().flatMap(one -> one.report(written).stream()).toList();
  }

  private List<KeyedLabel> sortByKey(AggregateLookup aggregate) throws InterruptedException {
    Map<Cell, WholeRow> firstRows = new LinkedHashMap<>();
    batch.forEach(
        label -> firstRows.putIfAbsent(label.row().cell(aggregate.keyColumn()), label.row()));
    Map<Cell, String> keys = new ConcurrentHashMap<>();
    List<Runnable> lookups = new ArrayList<>();
    firstRows.forEach((cell, row) -> lookups.add(() -> keys.put(cell, key(aggregate, cell, row))));
    runAll(lookups);
    return batch.stream()
        .map(
            label ->
                new KeyedLabel(
                    keys.get(label.row().cell(aggregate.keyColumn())),
                    label.time().toEpochMilli(),
                    label))
        .sorted(Comparator.comparing(KeyedLabel::key).thenComparingLong(KeyedLabel::timeMs))
        .toList();
  }

  private static String key(AggregateLookup aggregate, Cell cell, WholeRow row) {
    try {
      return aggregate.key(cell);
    } catch (IllegalArgumentException e) {
      throw invalid(row, e.getMessage());
    }
  }

  private void append(
      AggregateLookup aggregate, List<KeyedLabel> sorted, Map<WholeRow, String> doubts)
      throws InterruptedException {
    List<Runnable> passes = new ArrayList<>();
    long longestMs = aggregate.spec().isOverTable() ? Long.MAX_VALUE : aggregate.spec().longestMs();
    int start = 0;
    for (int end = 1; end <= sorted.size(); end++) {
      KeyedLabel last = sorted.get(end - 1);
      // A pass does not read the items between windows that do not overlap.
      if (end == sorted.size()
          || !sorted.get(end).key().equals(last.key())
          || sorted.get(end).timeMs() - last.timeMs() > longestMs) {
        List<KeyedLabel> labels = sorted.subList(start, end);
        passes.add(() -> fold(aggregate, labels, doubts));
        start = end;
      }
    }
    runAll(passes);
  }

  private void runAll(List<Runnable> tasks) throws InterruptedException {
    List<Callable<Object>> calls = tasks.stream().map(Executors::callable).toList();
    for (Future<Object> task : scans.invokeAll(calls)) {
      try {
        task.get();
      } catch (ExecutionException e) {
        throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
      }
    }
  }

  private void fold(
      AggregateLookup aggregate, List<KeyedLabel> labels, Map<WholeRow, String> doubts) {
    List<AggregateLookup.Result> results =
        aggregate.values(labels.get(0).key(), labels.stream().map(KeyedLabel::timeMs).toList());
    for (int i = 0; i < labels.size(); i++) {
      String values = results.get(i).json();
      WholeRow row = labels.get(i).label().row();
      results.get(i).doubt().ifPresent(why -> doubts.put(row, why));
      StringBuilder line = labels.get(i).label().values().append(',');
      if (aggregates.size() == 1) {
        line.append(values, 1, values.length() - 1);
      } else {
        line.append('"').append(aggregate.name()).append("\":").append(values);
      }
    }
  }

  private void checkAge(AggregateLookup aggregate, Label label) {
    // The other half of the margin covers differences between clocks.
    long keptMs =
        aggregate.spec().keepFor().plus(AggregateSpec.READ_MARGIN.dividedBy(2)).toMillis();
    if (label.time().toEpochMilli() < clock.millis() - keptMs) {
      throw invalid(
          label.row(),
          ("its time %s is older than 'keepFor' of Aggregate %s, so the events before it have"
                  + " expired. Remove the row, or raise 'keepFor' and wait for the rebuild")
              .formatted(label.time(), aggregate.name()));
    }
  }

  private static void checkExact(AggregateLookup aggregate, WholeRow row, String doubt) {
    if (doubt != null) {
      throw invalid(
          row,
          "its values of Aggregate %s %s. Remove such labels, or accept them with --allow-inexact"
              .formatted(aggregate.name(), doubt));
    }
  }

  private static ByssusException noValue(WholeRow row, String column) {
    return invalid(
        row,
        "it has no value in the column "
            + column
            + "; its columns are "
            + String.join(", ", row.fields()));
  }

  private static ByssusException invalid(WholeRow row, String problem) {
    return new ByssusException(ErrorCode.INVALID_REQUEST, row.place() + ": " + problem);
  }

  @Override
  public void close() {
    scans.shutdownNow();
  }
}
