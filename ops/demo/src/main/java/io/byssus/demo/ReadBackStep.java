package io.byssus.demo;

import com.google.common.collect.Lists;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.MultiGetResult;
import io.byssus.client.Namespace;
import io.byssus.client.ReadOptions;
import io.byssus.client.Scan;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.ScanCursor;
import io.byssus.client.StoredRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/** Reads every record back in three ways, and compares each with its row. */
final class ReadBackStep {
  private static final int KEYS_PER_CALL = 500;
  private static final int CALLS_IN_FLIGHT = 8;
  private static final int GETS = 20_000;
  private static final int GETS_IN_FLIGHT = 64;
  static final ReadOptions OWN_WRITES = ReadOptions.defaults().withConsistency(Consistency.SESSION);

  private final DemoScreen screen;

  ReadBackStep(DemoScreen screen) {
    this.screen = screen;
  }

  /** Every row by its key, many keys per call. */
  void multiGetAll(List<Row> rows, Namespace namespace) throws InterruptedException {
    Latencies latencies = new Latencies();
    Differences differences = new Differences();
    AtomicLong compared = new AtomicLong();
    Flight flight = new Flight(CALLS_IN_FLIGHT, latencies);
    long begin = System.nanoTime();
    for (List<Row> some : Lists.partition(rows, KEYS_PER_CALL)) {
      List<Key> keys = some.stream().map(Row::key).toList();
      flight.launch(
          () -> namespace.multiGetAsync(keys, OWN_WRITES),
          answer -> {
            differences.addAll(compare(some, answer));
            screen.progress(
                compared.addAndGet(some.size()), rows.size(), System.nanoTime() - begin);
          });
    }
    flight.land();
    long nanos = System.nanoTime() - begin;
    differences.mustBeNone("every record matches its row in the input file");
    screen.measured(
        "records read, " + KEYS_PER_CALL + " per call", compared.get(), nanos, latencies);
    screen.checked("records that match the input file", compared.get());
    screen.line(String.format("all %,d records match the input file", compared.get()));
  }

  /** The differences between rows and what was answered for their keys, in the same order. */
  static Differences compare(List<Row> rows, MultiGetResult answer) {
    Differences differences = new Differences();
    if (answer.results().size() != rows.size()) {
      differences.add(
          answer.results().size() + " results were returned for " + rows.size() + " keys");
      return differences;
    }
    for (int i = 0; i < rows.size(); i++) {
      Row row = rows.get(i);
      Row read = answer.results().get(i).record().map(Row::of).orElse(null);
      if (read == null) {
        differences.add(row + " is missing");
      } else if (!read.equals(row)) {
        differences.add(
            read + " has the value " + read.valueUtf8() + ", expected " + row.valueUtf8());
      }
    }
    return differences;
  }

  /** Every country from its first record to its last: nothing missing, nothing more, in order. */
  @SuppressWarnings("StreamToIterable") // The comparison iterates once.
  void scanAll(Map<String, List<Row>> byCountry, Namespace namespace) {
    Latencies latencies = new Latencies();
    long records = 0;
    long begin = System.nanoTime();
    for (Map.Entry<String, List<Row>> country : byCountry.entrySet()) {
      long scanBegin = System.nanoTime();
      try (ScanCursor cursor = namespace.scan(Scan.of(country.getKey()), OWN_WRITES)) {
        OrderedCheck.compare(country.getValue(), cursor.stream().map(Row::of)::iterator)
            .mustBeNone("a scan of " + country.getKey() + " returns exactly its rows, in order");
      }
      latencies.record(System.nanoTime() - scanBegin);
      records += country.getValue().size();
    }
    long nanos = System.nanoTime() - begin;
    screen.measured("records scanned, country by country", records, nanos, latencies);
    screen.checked("country scans that are complete and in order", byCountry.size());
    screen.line(
        String.format(
            "scanned %,d records of %,d countries; all are in key order",
            records, byCountry.size()));
  }

  /** Scans a whole namespace, and fails unless it holds exactly the expected rows. */
  void compareNamespace(List<Row> expected, Namespace namespace, String what) {
    List<Row> read = new ArrayList<>();
    ReadOptions strong = ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);
    try (ScanAllCursor all = namespace.scanAll(ScanAll.defaults(), strong)) {
      all.forEach(record -> read.add(Row.of(record)));
    }
    Comparator<Row> byKey = Comparator.comparing(Row::key);
    read.sort(byKey);
    OrderedCheck.compare(expected.stream().sorted(byKey).toList(), read)
        .mustBeNone(namespace.name() + " holds exactly the expected records " + what);
    screen.checked("records of " + namespace.name() + " " + what, read.size());
    screen.line(
        String.format(
            "%s: all %,d records match; none is missing or extra", namespace.name(), read.size()));
  }

  /** Some records one by one, for the latency of a read. */
  void getSome(List<Row> rows, Namespace namespace, RandomGenerator random)
      throws InterruptedException {
    Latencies latencies = new Latencies();
    Differences differences = new Differences();
    Flight flight = new Flight(GETS_IN_FLIGHT, latencies);
    long begin = System.nanoTime();
    for (int i = 0; i < GETS; i++) {
      Row row = rows.get(random.nextInt(rows.size()));
      flight.launch(
          () -> namespace.getAsync(row.key()),
          answer -> {
            if (!answer.map(Row::of).map(row::equals).orElse(false)) {
              differences.add(
                  row
                      + " differs from the input file; the read returned "
                      + answer.map(StoredRecord::valueUtf8).orElse("no record"));
            }
          });
    }
    flight.land();
    long nanos = System.nanoTime() - begin;
    differences.mustBeNone("every single-record read matches the input file");
    screen.measured("single-record reads, " + GETS_IN_FLIGHT + " in flight", nanos, latencies);
    screen.checked("single-record reads that match the input file", latencies.count());
  }
}
