package io.byssus.mergequeue.worker;

import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.ReadOptions;
import io.byssus.client.Scan;
import io.byssus.client.ScanCursor;
import io.byssus.client.StoredRecord;
import io.byssus.client.WriteOptions;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The output of checks, in the namespace {@code QUEUE-checks}. For each change and check it keeps
 * the last passed run and the last failed run, for a week.
 */
public final class CheckLogs {
  /** The change number under which checks of the branch itself are stored. */
  public static final long BRANCH = 0;

  private static final Duration TTL = Duration.ofDays(7);
  private static final String PASSED = "passed/";
  private static final String FAILED = "failed/";
  private static final ReadOptions NEWEST =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);

  private final Namespace namespace;

  /**
   * One run of a check.
   *
   * @param heading one line with the result, the commit, the attempt and the worker
   * @param output standard output and standard error, without control characters
   */
  public record Log(String check, boolean passed, String heading, String output) {}

  /** The logs of a queue. */
  public CheckLogs(ByssusClient client, String queue) {
    this.namespace = client.namespace(CheckMemory.namespace(queue));
  }

  void put(long change, Log log) {
    namespace.put(
        Key.of(partition(change), (log.passed() ? PASSED : FAILED) + log.check()),
        log.heading() + "\n" + log.output(),
        WriteOptions.defaults().withTtl(TTL));
  }

  /** Returns all logs of a change, oldest first. */
  public List<Log> all(long change) {
    try (ScanCursor records = namespace.scan(Scan.of(partition(change)), NEWEST)) {
      return records.stream()
          .sorted(Comparator.comparing(StoredRecord::version, Long::compareUnsigned))
          .map(CheckLogs::parse)
          .toList();
    }
  }

  /** Returns the last run of each check of a change, oldest first. */
  public List<Log> latest(long change) {
    Map<String, Log> latest = new LinkedHashMap<>();
    for (Log log : all(change)) {
      latest.remove(log.check());
      latest.put(log.check(), log);
    }
    return List.copyOf(latest.values());
  }

  /** Returns the failed run of the check that the reason of an eviction names, if any. */
  public Optional<Log> failure(long change, String reason) {
    if (!reason.startsWith("check '")) {
      return Optional.empty();
    }
    String check = reason.split("'", -1)[1];
    return namespace.get(Key.of(partition(change), FAILED + check), NEWEST).map(CheckLogs::parse);
  }

  private static String partition(long change) {
    return "log/" + change;
  }

  private static Log parse(StoredRecord record) {
    String key = record.key().sortKeyUtf8();
    String[] parts = record.valueUtf8().split("\n", 2);
    return new Log(
        key.substring(key.indexOf('/') + 1),
        key.startsWith(PASSED),
        parts[0],
        parts.length > 1 ? parts[1] : "");
  }
}
