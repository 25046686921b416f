package io.byssus.systemtests.replace;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Key;
import io.byssus.client.MultiGetResult;
import io.byssus.client.Namespace;
import io.byssus.client.Scan;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.ScanPage;
import io.byssus.client.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Reads a namespace in every way, and checks that each result comes from one complete table. Every
 * table has the same keys, and one value for all of them. It also runs with the jars of earlier
 * releases, so it uses only what their SDKs have.
 */
final class TableReader {
  static final String NAMESPACE = "tariffs";
  static final int PARTITIONS = 110;
  static final int SORT_KEYS = 10;
  static final List<Key> KEYS =
      IntStream.range(0, PARTITIONS * SORT_KEYS)
          .mapToObj(i -> Key.of("p" + i / SORT_KEYS, "s" + i % SORT_KEYS))
          .toList();

  /** The value of tables that must never get the name. */
  static final String UNCOMMITTED = "uncommitted";

  static final String PRESENT = "present";
  private static final int KEYS_PER_REQUEST = 1_000;

  private final Namespace namespace;
  private final String release;
  private final Consumer<String> report;

  /**
   * @param report receives "saw VALUE", "failed …" and "WRONG …"
   */
  TableReader(ByssusClient client, String release, Consumer<String> report) {
    this.namespace = client.namespace(NAMESPACE);
    this.release = release;
    this.report = report;
  }

  /** Reads until the process is killed. Arguments: the release and the dispatchers' addresses. */
  public static void main(String[] arguments) {
    Set<String> reported = new TreeSet<>();
    List<TableReader> readers = new ArrayList<>();
    for (boolean direct : List.of(false, true)) {
      ByssusClient client =
          ByssusClient.builder().endpoints(arguments[1].split(",")).directReads(direct).build();
      Consumer<String> print =
          line -> {
            String tagged = (direct ? "direct " : "dispatched ") + line;
            if (reported.add(tagged)) {
              System.out.println(tagged);
            }
          };
      readers.add(new TableReader(client, arguments[0], print));
    }
    ProcessHandle test = ProcessHandle.current().parent().orElseThrow();
    while (test.isAlive()) {
      readers.forEach(TableReader::round);
    }
  }

  void round() {
    read("get", 1, () -> namespace.get(KEYS.get(7)).stream().toList());
    List<Key> keys = release.equals(PRESENT) ? KEYS : KEYS.subList(0, KEYS_PER_REQUEST);
    read("multi-get", keys.size(), () -> multiGet(keys));
    read("pages", SORT_KEYS, this::pages);
    if (!release.equals("d1b5257")) {
      read("multi-scan", KEYS.size(), this::multiScan);
      read("export", KEYS.size(), this::export);
    }
  }

  private interface Read {
    List<StoredRecord> records();
  }

  private void read(String kind, int expected, Read read) {
    List<StoredRecord> records;
    try {
      records = read.records();
    } catch (ByssusClientException e) {
      report.accept("failed " + kind + ": " + e.code());
      return;
    }
    Set<String> values = new TreeSet<>();
    records.forEach(record -> values.add(record.valueUtf8()));
    report.accept(
        records.size() == expected && values.size() == 1 && !values.contains(UNCOMMITTED)
            ? "saw " + values.iterator().next()
            : "WRONG " + kind + ": " + records.size() + " records with the values " + values);
  }

  private List<StoredRecord> multiGet(List<Key> keys) {
    MultiGetResult result = namespace.multiGet(keys);
    if (!result.failures().isEmpty()) {
      throw result.failures().values().iterator().next();
    }
    return List.copyOf(result.records().values());
  }

  private List<StoredRecord> pages() {
    Scan scan = Scan.of("p3").limit(2);
    ScanPage page = namespace.scanPage(scan);
    List<StoredRecord> records = new ArrayList<>(page.records());
    while (page.nextPage().isPresent()) {
      page = namespace.scanPage(scan.after(page.nextPage().get()));
      records.addAll(page.records());
    }
    return records;
  }

  private List<StoredRecord> multiScan() {
    List<Scan> scans = IntStream.range(0, PARTITIONS).mapToObj(i -> Scan.of("p" + i)).toList();
    return namespace.multiScan(scans).pages().stream()
        .flatMap(page -> page.records().stream())
        .toList();
  }

  private List<StoredRecord> export() {
    List<StoredRecord> records = new ArrayList<>();
    try (ScanAllCursor all = namespace.scanAll(ScanAll.defaults().withParallelism(1))) {
      all.forEach(records::add);
    }
    return records;
  }
}
