package io.byssus.systemtests.capture;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.ReadOptions;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StoredRecord;
import io.byssus.testkit.Violation;
import io.byssus.testkit.Violations;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the namespaces into which the tables are carried. */
final class MirrorReader {
  private static final Pattern NUMBER = Pattern.compile("\"n\":\"(\\d+)\"");
  private static final ReadOptions LATEST =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);
  private static final long PAUSE_MILLIS = 20;

  private final ByssusClient client;

  MirrorReader(ByssusClient client) {
    this.client = client;
  }

  /** The records of a table's namespace, as {@link Shop#rows} has the rows. */
  Map<String, String> records(String table) {
    Map<String, String> records = new HashMap<>();
    try (ScanAllCursor all =
        client.namespace(table.replace('_', '-')).scanAll(ScanAll.defaults(), LATEST)) {
      for (StoredRecord record : all) {
        Key key = record.key();
        records.put(key.partitionKeyUtf8() + "/" + key.sortKeyUtf8(), record.valueUtf8());
      }
    }
    return records;
  }

  /**
   * Reads the writers' rows, which are never deleted and only grow, until it is enough.
   *
   * @return how often it read one
   */
  long watch(int writers, BooleanSupplier enough, Violations violations)
      throws InterruptedException {
    long[] newest = new long[writers];
    long reads = 0;
    while (!enough.getAsBoolean()) {
      int writer = (int) (reads % writers);
      try {
        Optional<StoredRecord> record =
            client.namespace(Row.WRITERS).get(Key.of(String.valueOf(writer)), LATEST);
        long now = record.map(r -> number(r.valueUtf8())).orElse(0L);
        if (now < newest[writer]) {
          violations.found(
              Violation.WENT_BACK,
              "namespace writers, row " + writer + ": " + now + " after " + newest[writer]);
        }
        newest[writer] = now;
        reads++;
      } catch (ByssusClientException e) {
        // What serves it is being killed.
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
    return reads;
  }

  static long number(String row) {
    Matcher number = NUMBER.matcher(row);
    return number.find() ? Long.parseLong(number.group(1)) : 0;
  }
}
