package io.byssus.cli.signals;

import io.byssus.cli.imports.ImportInput.KeyedRow;
import io.byssus.clustermap.Threads;
import io.byssus.events.TimeFormat;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.values.PastValues;
import io.byssus.tables.RowKey;
import io.byssus.tables.types.Values;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;

/**
 * Appends the values of aggregates to labels, and writes them in their order. It holds one batch of
 * labels, in which those of one key share one pass over the key's items.
 */
final class TrainingSet implements AutoCloseable {
  private static final int MAX_BATCH_ROWS = 10_000;
  private static final int MAX_BATCH_CHARACTERS = 8 << 20;
  private static final int THREADS = 8;

  private final List<Features> features;
  private final Collection<String> appended;
  private final TimeFormat timeFormat;
  private final Clock clock;
  private final PrintStream out;
  private final ExecutorService scans = Threads.pool("training-set", THREADS);
  private final List<Label> batch = new ArrayList<>();
  private final Map<String, Long> estimated = new ConcurrentHashMap<>();
  private long characters;
  private long written;

  /**
   * A generation of an Aggregate.
   *
   * @param spec with the generation's types
   * @param knownFromMs see {@link PastValues#read}
   * @param items returns the items of a partition key; thread-safe
   */
  record Features(
      String name,
      AggregateSpec spec,
      long knownFromMs,
      Function<String, PastValues.Items> items) {}

  private record Label(KeyedRow row, long timeMs, StringBuilder line) {}

  /** The values of one Aggregate become fields; with several, each becomes an object. */
  TrainingSet(List<Features> features, TimeFormat timeFormat, Clock clock, PrintStream out) {
    this.features = features;
    this.timeFormat = timeFormat;
    this.clock = clock;
    this.out = out;
    this.appended =
        features.size() == 1
            ? features.get(0).spec().fields().keySet()
            : features.stream().map(Features::name).toList();
  }

  /** Adds a label; returns whether a batch was written. */
  boolean add(KeyedRow row) throws IOException, InterruptedException {
    for (String field : row.fields()) {
      if (appended.contains(field)) {
        throw invalid(row, "its column " + field + " would also be appended; rename the column");
      }
    }
    try {
      var line = new StringBuilder().append(row.json(), 0, row.json().lastIndexOf('}'));
      batch.add(new Label(row, timeFormat.toMillis(row.second()), line));
    } catch (IllegalArgumentException e) {
      throw invalid(
          row,
          e.getMessage().replace("timeZone", "--time-zone").replace("timeUnit", "--time-unit"));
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
    List<Label> sorted = new ArrayList<>(batch);
    sorted.sort(
        Comparator.comparing((Label one) -> one.row().first()).thenComparingLong(Label::timeMs));
    for (Features one : features) {
      append(one, sorted);
      // After the scans, because items expire while they run.
      batch.forEach(label -> checkAge(one, label));
    }
    var text = new StringBuilder();
    batch.forEach(label -> text.append(label.line()).append("}\n"));
    out.print(text);
    if (out.checkError()) {
      throw new IOException("failed to write the training set to standard output");
    }
    written += batch.size();
    batch.clear();
    characters = 0;
  }

  long written() {
    return written;
  }

  /** What the user must know about the labels that were written; a sentence each. */
  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    for (Features one : features) {
      long count = estimated.getOrDefault(one.name(), 0L);
      if (count > 0) {
        warnings.add(
            String.format(
                Locale.ROOT,
                "%s: the values of %,d of %,d labels may include later changes of rows, because %s",
                one.name(),
                count,
                written,
                whyUnknown(one)));
      }
    }
    return warnings;
  }

  private static String whyUnknown(Features aggregate) {
    AggregateSpec spec = aggregate.spec();
    if (spec.events().get(0).type().isEmpty()) {
      return "its generation was created before cluster format 5 and keeps no earlier versions; apply a changed definition to rebuild it";
    } else if (spec.events().stream().anyMatch(spec::lacksVersions)) {
      return "it keeps no earlier versions of results that it counts under another user";
    }
    return "the rows' versions are unknown before their first snapshot, or before "
        + Instant.ofEpochMilli(aggregate.knownFromMs());
  }

  private void append(Features aggregate, List<Label> sorted) throws InterruptedException {
    List<Callable<Object>> passes = new ArrayList<>();
    long longestMs = aggregate.spec().isOverTable() ? Long.MAX_VALUE : aggregate.spec().longestMs();
    int start = 0;
    for (int end = 1; end <= sorted.size(); end++) {
      Label last = sorted.get(end - 1);
      // A pass does not read the items between windows that do not overlap.
      if (end == sorted.size()
          || !sorted.get(end).row().first().equals(last.row().first())
          || sorted.get(end).timeMs() - last.timeMs() > longestMs) {
        List<Label> labels = sorted.subList(start, end);
        passes.add(Executors.callable(() -> fold(aggregate, labels)));
        start = end;
      }
    }
    for (Future<Object> pass : scans.invokeAll(passes)) {
      try {
        pass.get();
      } catch (ExecutionException e) {
        throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
      }
    }
  }

  private void fold(Features aggregate, List<Label> labels) {
    String key = Values.key(labels.get(0).row().first(), aggregate.spec().key());
    List<PastValues.Result> results =
        PastValues.read(
            aggregate.spec(),
            labels.stream().map(Label::timeMs).toList(),
            aggregate.knownFromMs(),
            aggregate.items().apply(RowKey.of(List.of(key, "")).partitionKey()));
    estimated.merge(
        aggregate.name(), results.stream().filter(PastValues.Result::estimated).count(), Long::sum);
    for (int i = 0; i < labels.size(); i++) {
      String values = results.get(i).json();
      StringBuilder line = labels.get(i).line().append(',');
      if (features.size() == 1) {
        line.append(values, 1, values.length() - 1);
      } else {
        line.append('"').append(aggregate.name()).append("\":").append(values);
      }
    }
  }

  private void checkAge(Features aggregate, Label label) {
    // The other half of the margin covers differences between clocks.
    long keptMs =
        aggregate.spec().keepFor().plus(AggregateSpec.READ_MARGIN.dividedBy(2)).toMillis();
    if (label.timeMs() < clock.millis() - keptMs) {
      throw invalid(
          label.row(),
          ("its time %s is older than 'keepFor' of Aggregate %s, so the events before it have"
                  + " expired. Remove the row, or raise 'keepFor' and wait for the rebuild")
              .formatted(Instant.ofEpochMilli(label.timeMs()), aggregate.name()));
    }
  }

  private static ByssusException invalid(KeyedRow row, String problem) {
    return new ByssusException(ErrorCode.INVALID_REQUEST, row.place() + ": " + problem);
  }

  @Override
  public void close() {
    scans.shutdownNow();
  }
}
