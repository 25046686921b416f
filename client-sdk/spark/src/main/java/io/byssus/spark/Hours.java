package io.byssus.spark;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.expr;
import static org.apache.spark.sql.functions.lit;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;

/** Sets of UTC hours, each given by its first instant, and filters on {@code event_time}. */
final class Hours {
  static final Duration HOUR = Duration.ofHours(1);

  /** Spark and Iceberg traverse a filter recursively, so its depth must be bounded. */
  static final int MAX_RANGES = 32;

  /** The times from {@code from}, inclusive, to {@code until}, exclusive. */
  record Range(Instant from, Instant until) {}

  private Hours() {}

  /** The start of a row's hour in seconds. The session's hours may start at another minute. */
  static Column start() {
    return expr("unix_seconds(event_time) - pmod(unix_seconds(event_time), 3600)");
  }

  /** The hours that contain rows. */
  static NavigableSet<Instant> of(Dataset<Row> rows) {
    return rows.select(start()).distinct().collectAsList().stream()
        .map(row -> Instant.ofEpochSecond(row.getLong(0)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Selects the rows of these hours. The ranges let Iceberg skip files; the set is exact. */
  static Column filter(NavigableSet<Instant> hours) {
    Column time = col("event_time");
    return cover(hours).stream()
        .map(range -> time.geq(lit(range.from())).and(time.lt(lit(range.until()))))
        .reduce(lit(false), Column::or)
        .and(start().isin(hours.stream().map(Instant::getEpochSecond).toArray()));
  }

  /** At most {@link #MAX_RANGES} ranges that contain the hours and omit the widest gaps. */
  static List<Range> cover(NavigableSet<Instant> hours) {
    List<Instant> all = List.copyOf(hours);
    if (all.isEmpty()) {
      return List.of();
    }
    NavigableSet<Integer> ends =
        IntStream.range(0, all.size() - 1)
            .boxed()
            .filter(i -> !all.get(i).plus(HOUR).equals(all.get(i + 1)))
            .sorted(
                Comparator.comparing((Integer i) -> Duration.between(all.get(i), all.get(i + 1)))
                    .reversed())
            .limit(MAX_RANGES - 1)
            .collect(Collectors.toCollection(TreeSet::new));
    ends.add(all.size() - 1);
    List<Range> ranges = new ArrayList<>();
    int first = 0;
    for (int last : ends) {
      ranges.add(new Range(all.get(first), all.get(last).plus(HOUR)));
      first = last + 1;
    }
    return Collections.unmodifiableList(ranges);
  }
}
