package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.database.CopyRequest;
import io.byssus.changes.database.LogEnd;
import io.byssus.changes.database.TableCopy;
import io.byssus.keys.TableName;
import io.byssus.tables.Cut;
import io.byssus.tables.StaleColumns;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

/** The rules that {@link CopyModel} does not reach. */
final class CutPlannerTest {
  private static final TableName TABLE = new TableName("d", "t");
  private static final Optional<Cut> USABLE = Optional.of(new Cut(Map.of("rows", List.of(7L))));
  private static final Optional<Cut> OMITTED = Optional.of(new Cut(Map.of()));

  private boolean atEnd = true;
  private boolean skipping;
  private boolean uncapturable;
  private StaleColumns ahead = StaleColumns.NONE;
  private long missing;
  private long nanos;
  private final CutPlanner planner =
      new CutPlanner(
          new FixedStream(),
          new ModelTopics(TABLE, () -> 7),
          table -> StaleColumns.NONE,
          table -> uncapturable,
          () -> nanos);

  private Optional<Cut> nextCut(Runnable poll) {
    planner.request("rows");
    planner.begin();
    poll.run();
    planner.end(0, missing, List.of());
    return planner.begin();
  }

  @Test
  void aTableIsOmittedWhileItsChangesAreSkippedOrAhead() {
    assertEquals(OMITTED, nextCut(() -> ahead = StaleColumns.ALL));
    var large = new StaleColumns(false, Set.of(), Set.of("large"));
    assertEquals(
        USABLE.map(cut -> Map.of("rows", large)), nextCut(() -> ahead = large).map(Cut::stale));
    assertEquals(USABLE, nextCut(() -> ahead = StaleColumns.NONE));
    assertEquals(OMITTED, nextCut(() -> skipping = true));
    assertEquals(
        OMITTED,
        nextCut(
            () -> {
              planner.committed(0);
              skipping = false;
              planner.noticed(TABLE);
            }));
    assertEquals(USABLE, nextCut(() -> planner.committed(0)));
  }

  @Test
  void aTableThatCannotBeCapturedIsOmittedAndNamed() {
    Cut held = nextCut(() -> uncapturable = true).orElseThrow();
    assertEquals(Map.of(), held.offsets());
    assertTrue(Cut.fromJson(held.toJson()).isUncapturable("rows"));
    assertEquals(
        OMITTED,
        nextCut(
            () -> {
              planner.committed(0);
              planner.changed();
              uncapturable = false;
            }));
    assertEquals(USABLE, nextCut(() -> planner.committed(0)));
  }

  @Test
  void cutsWaitForTheEndOfTheLogAfterASnapshotHasFoundNoTable() {
    assertEquals(USABLE, nextCut(() -> {}));
    assertEquals(Optional.empty(), nextCut(() -> missing++));
    assertEquals(Optional.empty(), nextCut(() -> atEnd = false));
    assertEquals(USABLE, nextCut(() -> atEnd = true));
  }

  @Test
  void aCutBeforeAllRecordsOfAPollExcludesTheTransactionMarkerBeforeThem() {
    assertEquals(USABLE, nextCut(() -> {}));
    var row = new SourceRecord(Map.of(), Map.of(), "rows", 0, null, null);
    planner.request("rows");
    planner.begin();
    planner.committed(0);
    planner.changed();
    planner.end(1, missing, List.of(row));
    planner.written(row, 8);
    assertEquals(USABLE, planner.begin());

    planner.committed(1);
    planner.changed();
    planner.end(2, missing, List.of(row, row));
    planner.written(row, 10);
    planner.written(row, 11);
    assertEquals(Optional.of(new Cut(Map.of("rows", List.of(11L)))), planner.begin());
  }

  @Test
  void aRequestExpires() {
    assertEquals(USABLE, nextCut(() -> nanos += TimeUnit.MINUTES.toNanos(2)));
    skipping = true;
    planner.end(0, missing, List.of());
    assertEquals(Optional.empty(), planner.begin());
  }

  private final class FixedStream implements ModelStream {
    @Override
    public Optional<LogEnd> end() {
      return Optional.of(new LogEnd(List.of("0"), taken -> atEnd));
    }

    @Override
    public boolean isSkipping(TableName table) {
      return skipping;
    }

    @Override
    public StaleColumns ahead(TableName table) {
      return ahead;
    }

    @Override
    public List<SourceRecord> poll() {
      return List.of();
    }

    @Override
    public Optional<TableCopy> copy(CopyRequest request) {
      return Optional.empty();
    }
  }
}
