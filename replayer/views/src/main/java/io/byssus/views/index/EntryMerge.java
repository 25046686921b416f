package io.byssus.views.index;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.byssus.keys.RowKey;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.kv.v1.ScanRecord;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.ScanResponse;
import io.byssus.proto.kv.v1.ScanResult;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Merges the entries under several {@code by} values into one sequence without duplicates. It first
 * reads a few entries of each value, and then more only of those values that can still contribute.
 * One call at a time.
 */
final class EntryMerge {
  /** Reached only if many values have the same documents, or the entries are very long. */
  private static final long MAX_ENTRIES = 50_000;

  private static final long MAX_BYTES = 16 << 20;
  private static final int GROWTH = 4;

  private final IndexRange range;
  private final Function<List<ScanRequest>, CompletableFuture<List<ScanResult>>> store;
  private final Executor inCall;
  private final List<Cursor> open = new ArrayList<>();
  private final NavigableSet<ByteString> buffered;
  private long entries;
  private long bytes;

  /** The scan of one value. */
  private static final class Cursor {
    final RowKey target;

    /** The last entry that it has read; null before the first. */
    ByteString last;

    /** Empty at the end. */
    Optional<ScanRequest> next;

    int size;

    Cursor(RowKey target, Optional<ScanRequest> first) {
      this.target = target;
      this.next = first;
    }
  }

  /** Merges the entries that follow {@code last}. */
  EntryMerge(
      IndexRange range,
      Optional<ByteString> last,
      Function<List<ScanRequest>, CompletableFuture<List<ScanResult>>> store,
      Executor inCall) {
    this.range = range;
    this.store = store;
    this.inCall = inCall;
    this.buffered = new TreeSet<>(range.order());
    range.targets().forEach(target -> open.add(new Cursor(target, range.scan(target, last))));
    open.removeIf(cursor -> cursor.next.isEmpty());
  }

  /**
   * Takes the next entries. It returns fewer only at the end, or if it {@link #isOverBudget}, and
   * none only at the end. It reads one entry ahead, so that {@link #hasMore} is exact.
   */
  CompletableFuture<List<ByteString>> take(int count) {
    ByteString ahead = Iterables.get(buffered, count, null);
    List<Cursor> behind =
        open.stream().filter(cursor -> ahead == null || precedes(cursor, ahead)).toList();
    if (behind.isEmpty() || (isOverBudget() && isFirstCertain())) {
      List<ByteString> taken = new ArrayList<>();
      while (taken.size() < count && (behind.isEmpty() ? !buffered.isEmpty() : isFirstCertain())) {
        taken.add(buffered.pollFirst());
      }
      return CompletableFuture.completedFuture(taken);
    }
    List<ScanRequest> scans = new ArrayList<>();
    for (Cursor cursor : behind) {
      int share = 2 + 2 * count / open.size();
      cursor.size = Math.min(count + 1, Math.max(share, GROWTH * cursor.size));
      scans.add(cursor.next.orElseThrow().toBuilder().setLimit(cursor.size).build());
    }
    return store
        .apply(scans)
        .thenComposeAsync(
            results -> {
              add(behind, results);
              return take(count);
            },
            inCall);
  }

  /** Whether a cursor may still have an entry that precedes this one. */
  private boolean precedes(Cursor cursor, ByteString entry) {
    return cursor.last == null || range.order().compare(cursor.last, entry) < 0;
  }

  private boolean isFirstCertain() {
    return !buffered.isEmpty() && open.stream().noneMatch(one -> precedes(one, buffered.first()));
  }

  private void add(List<Cursor> cursors, List<ScanResult> results) {
    boolean advanced = results.stream().anyMatch(ScanResult::hasPage);
    for (int i = 0; i < cursors.size(); i++) {
      ScanResult result = results.get(i);
      if (result.hasPage()) {
        add(cursors.get(i), result.getPage());
      } else if (!advanced || !IndexSearch.didNotFit(result.getError())) {
        throw GrpcErrors.fromKeyError(result.getError());
      }
    }
    open.removeIf(cursor -> cursor.next.isEmpty());
  }

  private void add(Cursor cursor, ScanResponse page) {
    for (ScanRecord record : page.getRecordsList()) {
      cursor.last = record.getSortKey();
      buffered.add(cursor.last);
      entries++;
      bytes += cursor.last.size();
    }
    ByteString token = page.getNextPageToken();
    if (token.isEmpty() && page.getRecordsCount() < cursor.size) {
      cursor.next = Optional.empty();
    } else if (page.getRecordsCount() > 0) {
      cursor.next = range.scan(cursor.target, Optional.of(cursor.last));
    } else {
      cursor.next = cursor.next.map(scan -> scan.toBuilder().setPageToken(token).build());
    }
  }

  boolean hasMore() {
    return !buffered.isEmpty() || !open.isEmpty();
  }

  boolean isOverBudget() {
    return entries >= MAX_ENTRIES || bytes >= MAX_BYTES;
  }
}
