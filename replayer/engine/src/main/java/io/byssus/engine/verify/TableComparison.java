package io.byssus.engine.verify;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.byssus.engine.verify.Differences.Kind;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.SnapshotRequests;
import io.byssus.tables.flow.SourceRows;
import io.byssus.tables.origin.DatabaseException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Compares a table with its mirror while both change.
 *
 * <p>First its rows are looked up in the mirror, in the order of their keys, then the mirror's rows
 * in the table. What seems to differ may only have been read at two moments, so that such rows are
 * judged: read anew from the table, then from the mirror once that has everything that was
 * committed before; and only those count that did not change meanwhile, which their topic shows.
 * Others are judged again.
 */
public final class TableComparison {
  /** What is asked for to have rows mended. */
  public interface Repair {
    /** Requests that rows are published again. */
    void repair(Set<RowKey> rows) throws InterruptedException;
  }

  private static final Comparator<RowKey> NUMBERS_IN_ORDER =
      Comparator.<RowKey>comparingInt(key -> key.partitionKey().length())
          .thenComparing(RowKey::partitionKey)
          .thenComparingInt(key -> key.sortKey().length())
          .thenComparing(RowKey::sortKey);

  private static final int PAGE = 1_000;
  private static final int MOST_SUSPECTS = 10_000;

  /** Rows that change each time are left to the next verification. */
  private static final int MOST_ROUNDS = 5;

  private static final int MOST_ATTEMPTS = 5;

  private final TableName table;
  private final SourceRows rows;
  private final Mirror mirror;
  private final ChangeWindow window;
  private final Optional<Repair> repair;
  private final Consumer<Differences> progress;
  private final Differences differences;
  private final Set<RowKey> suspects = new HashSet<>();

  /**
   * A comparison that is still to be made.
   *
   * @param repair mends what differs; empty: it stays
   * @param progress receives how far it is
   */
  public TableComparison(
      TableName table,
      SourceRows rows,
      Mirror mirror,
      ChangeWindow window,
      Optional<Repair> repair,
      Consumer<Differences> progress) {
    this.table = table;
    this.rows = rows;
    this.mirror = mirror;
    this.window = window;
    this.repair = repair;
    this.progress = progress;
    this.differences = new Differences(table);
  }

  /** Compares; returns what differs. Empty: there is no such table any more. */
  public Optional<Differences> run() throws DatabaseException, InterruptedException {
    boolean there = compareRows() && findLeftovers() && judge();
    return there ? Optional.of(differences) : Optional.empty();
  }

  private boolean compareRows() throws DatabaseException, InterruptedException {
    Map<RowKey, Optional<ByteString>> page = new LinkedHashMap<>();
    Optional<RowKey> last = Optional.empty();
    do {
      Optional<RowKey> from = last;
      page.clear();
      if (!read(() -> rows.after(from, PAGE, row -> page.put(row.key(), mirror.expected(row))))) {
        return false;
      }
      Map<RowKey, ByteString> mirrored = mirror.read(page.keySet(), false);
      for (Map.Entry<RowKey, Optional<ByteString>> row : page.entrySet()) {
        last = Optional.of(row.getKey());
        if (!row.getValue().equals(Optional.ofNullable(mirrored.get(row.getKey())))) {
          suspects.add(row.getKey());
        }
      }
      differences.compared(page.size());
      progress.accept(differences);
    } while (judgeMany() && page.size() == PAGE);
    return true;
  }

  /** Finds what the mirror has and the table has not. */
  private boolean findLeftovers() throws DatabaseException, InterruptedException {
    for (var pages = Iterators.partition(mirror.keys(), PAGE); pages.hasNext(); ) {
      List<RowKey> page = pages.next();
      Set<RowKey> present = new HashSet<>();
      if (!read(() -> present.addAll(rows.present(page)))) {
        return false;
      }
      page.stream().filter(key -> !present.contains(key)).forEach(suspects::add);
      judgeMany();
    }
    return true;
  }

  private interface Read {
    void run() throws DatabaseException;
  }

  /**
   * Reads from the table, with its columns as they are now. The database works for this at most
   * half of the time.
   *
   * @return false where there is no such table any more
   */
  private boolean read(Read read) throws DatabaseException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      long begin = System.nanoTime();
      try {
        if (!rows.open(table)) {
          return false;
        }
        read.run();
        Await.pause(Duration.ofNanos(System.nanoTime() - begin));
        return true;
      } catch (DatabaseException e) {
        // The table was altered just now, or the connection was lost.
        if (attempt == MOST_ATTEMPTS) {
          throw e;
        }
        Await.pause(Duration.ofSeconds(attempt));
      }
    }
  }

  private boolean judgeMany() throws DatabaseException, InterruptedException {
    return suspects.size() < MOST_SUSPECTS || judge();
  }

  /** Judges what seemed to differ; false where there is no such table any more. */
  private boolean judge() throws DatabaseException, InterruptedException {
    // Before the rows are judged, so that it cannot remove a row that is inserted afterwards.
    Consumer<Set<RowKey>> remover = mirror.remover(repair.isPresent() ? suspects : Set.of());
    Optional<Map<RowKey, Kind>> differ = judge(suspects);
    suspects.clear();
    if (differ.isEmpty()) {
      return false;
    }
    differ.get().forEach(differences::add);
    progress.accept(differences);
    if (repair.isPresent() && !differ.get().isEmpty()) {
      repair.get().repair(differ.get().keySet());
      remover.accept(Maps.filterValues(differ.get(), Kind.ONLY_IN_MIRROR::equals).keySet());
      int left = judge(differ.get().keySet()).map(Map::size).orElse(0);
      differences.repaired(differ.get().size() - left);
      progress.accept(differences);
    }
    return true;
  }

  /** Those of some rows that differ; empty where there is no such table any more. */
  private Optional<Map<RowKey, Kind>> judge(Set<RowKey> keys)
      throws DatabaseException, InterruptedException {
    Map<RowKey, Kind> differ = new TreeMap<>(NUMBERS_IN_ORDER);
    Set<RowKey> open = new HashSet<>(keys);
    for (int round = 0; round < MOST_ROUNDS && !open.isEmpty(); round++) {
      window.begin(open);
      Map<RowKey, ByteString> right = new HashMap<>();
      for (List<RowKey> page : Lists.partition(List.copyOf(open), PAGE)) {
        if (!read(
            () ->
                rows.withKeys(
                    page, row -> mirror.expected(row).ifPresent(s -> right.put(row.key(), s))))) {
          return Optional.empty();
        }
      }
      if (!window.awaitMirror(() -> read(() -> {}))) {
        return Optional.empty();
      }
      Map<RowKey, ByteString> mirrored = mirror.read(open, true);
      for (RowKey key : window.end()) {
        open.remove(key);
        kind(right.get(key), mirrored.get(key)).ifPresent(kind -> differ.put(key, kind));
      }
    }
    differences.unsettled(open.size());
    return Optional.of(differ);
  }

  private static Optional<Kind> kind(ByteString right, ByteString mirrored) {
    if (right == null) {
      return mirrored == null ? Optional.empty() : Optional.of(Kind.ONLY_IN_MIRROR);
    }
    if (mirrored == null) {
      return Optional.of(Kind.ONLY_IN_TABLE);
    }
    return right.equals(mirrored) ? Optional.empty() : Optional.of(Kind.DIFFERENT);
  }

  /** Repairs rows by snapshots, which every mirror of the table gets. */
  public static Repair bySnapshots(KafkaClients kafka, ChangeTopics topics, TableName table) {
    return keys -> {
      List<String> all = keys.stream().map(RowKey::partitionKey).distinct().toList();
      List<SnapshotRequest> requests =
          Lists.partition(all, SnapshotRequest.MAX_KEYS).stream()
              .map(some -> new SnapshotRequest(Optional.of(table), some))
              .toList();
      new SnapshotRequests(kafka).add(topics, requests);
    };
  }
}
