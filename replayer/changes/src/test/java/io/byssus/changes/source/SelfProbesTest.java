package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.database.CopyRequest;
import io.byssus.changes.database.LogEnd;
import io.byssus.changes.database.TableCopy;
import io.byssus.keys.TableName;
import io.byssus.proto.internal.v1.FreshnessReport;
import io.byssus.proto.internal.v1.HeldTable;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.Probe;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.StaleColumns;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

final class SelfProbesTest implements ModelStream {
  private static final TableName TABLE = new TableName("shop", "orders");
  private static final SnapshotRequest WHOLE_TABLE =
      new SnapshotRequest(Optional.of(TABLE), List.of());

  private long nowMs = 10_000;
  private long requests;
  private boolean reached = true;
  private final CaptureStatus status = CaptureStatus.start("self-probes");
  private final DueCopies due = new DueCopies(() -> 0, new CopyProgress(Map.of()));
  private final TableHolds holds = ModelTopics.holds(status);
  private final ProbeResponder responder =
      new ProbeResponder(this, due, holds, () -> requests, () -> requests, () -> nowMs * 1_000_000);
  private final SelfProbes probes =
      new SelfProbes(this, due, status, holds, new ModelTopics(TABLE, () -> 0), () -> nowMs);

  @Override
  public List<SourceRecord> poll() {
    return List.of();
  }

  @Override
  public Optional<TableCopy> copy(CopyRequest request) {
    return Optional.empty();
  }

  @Override
  public Optional<LogEnd> passiveEnd() {
    return Optional.of(new LogEnd(List.of("0/1"), taken -> reached));
  }

  private FreshnessReport pollAt(long timeMs) {
    nowMs = timeMs;
    assertEquals(List.of(), probes.poll(responder, List.of(), 0), "records to write");
    probes.committed();
    return status.freshness().orElseThrow();
  }

  private DueCopies.Due request(SnapshotRequest request, String key) {
    var added = new DueCopies.Due(TABLE, request, ++requests, key);
    due.add(added);
    return added;
  }

  @Test
  void aTimeIsThatOfTheQueryAndIsReportedOnlyAfterTheCommit() {
    probes.poll(responder, List.of(), 0);
    assertEquals(Optional.empty(), status.freshness());
    assertEquals(10_000, pollAt(11_000).getAsOfMs());
    reached = false;
    pollAt(12_000);
    FreshnessReport behind = pollAt(14_000);
    assertEquals(10_000, behind.getAsOfMs());
    assertTrue(behind.getHeldBy().contains("it has not read the database's log up to 0/1"));
    reached = true;
    assertEquals(12_000, pollAt(15_000).getAsOfMs());
    assertEquals("", pollAt(15_001).getHeldBy());
  }

  @Test
  void aStaleColumnKeepsItsTimeUntilItsSnapshotHasEnded() {
    pollAt(10_000);
    due.need(TABLE, new StaleColumns(false, Set.of(), Set.of("note")), false);
    DueCopies.Due snapshot = request(WHOLE_TABLE, RequestReader.OWN);
    pollAt(12_000);
    pollAt(14_000);
    FreshnessReport held = pollAt(16_000);
    assertEquals(16_000, held.getAsOfMs());
    assertEquals(
        List.of(
            HeldTable.newBuilder()
                .setDatabase("shop")
                .setTable("orders")
                .setAsOfMs(10_000)
                .addChangedColumns("note")
                .build()),
        held.getHeldTablesList());
    status.failing(TABLE, "the database user may not read this table");
    assertEquals(Code.TABLE_NOT_CAPTURED, pollAt(18_000).getHeldTables(0).getCause());

    due.done(due.start(snapshot));
    assertEquals(List.of(), pollAt(20_000).getHeldTablesList());
  }

  @Test
  void aMissingColumnKeepsItsTimeUntilItIsBackAndWasReadAgain() {
    holds.columns().define(TABLE, List.of("id", "amount"), false);
    pollAt(10_000);
    holds.columns().define(TABLE, List.of("id", "gross"), false);
    pollAt(12_000);
    HeldTable held = pollAt(20_000).getHeldTables(0);
    assertEquals(Map.of("amount", 10_000L), held.getMissingColumnsMap());

    holds.columns().define(TABLE, List.of("id", "amount"), false);
    assertEquals(Code.COLUMN_MISSING, respond(new ColumnUse(Set.of("amount"), false)).hold());
    due.need(TABLE, new StaleColumns(false, Set.of("amount"), Set.of("gross")), false);
    holds.columns().awaited(TABLE, due.stale(TABLE));
    request(WHOLE_TABLE, RequestReader.OWN);
    held = pollAt(22_000).getHeldTables(0);
    assertEquals(10_000, held.getAsOfMs());
    assertEquals(Map.of("gross", 20_000L), held.getMissingColumnsMap());
  }

  @Test
  void aProbeFailsOnlyForReadersThatNameAMissingColumnOrReadAMissingTable() {
    holds.columns().define(TABLE, List.of("id", "amount"), false);
    holds.columns().define(TABLE, List.of("id"), false);
    var sum = new ColumnUse(Set.of("amount"), false);
    assertEquals(Code.COLUMN_MISSING, respond(sum).hold());
    assertEquals("", respond(ColumnUse.WHOLE_ROWS).heldBy());

    status.exists(TABLE, false);
    assertEquals(Code.TABLE_MISSING, respond(ColumnUse.WHOLE_ROWS).hold());
    assertEquals(Code.TABLE_MISSING, pollAt(12_000).getHeldTables(0).getCause());
    reached = false;
    assertEquals(Code.BEHIND, respond(sum).hold(), "the log may have the correction");
  }

  @Test
  void aProbeFailsWhileASnapshotThatItNeedsKeepsFailing() {
    due.need(TABLE, new StaleColumns(false, Set.of(), Set.of("note")), false);
    request(WHOLE_TABLE, RequestReader.OWN);
    status.failing(TABLE, "the database user may not read this table");
    assertEquals(Code.TABLE_NOT_CAPTURED, respond(ColumnUse.WHOLE_ROWS).hold());
    assertEquals("", respond(new ColumnUse(Set.of("id"), false)).heldBy());
  }

  @Test
  void aNewColumnHoldsWholeRowsOnlyWhileItsSnapshotKeepsFailing() {
    pollAt(10_000);
    due.need(TABLE, new StaleColumns(false, Set.of("note"), Set.of()), false);
    request(WHOLE_TABLE, RequestReader.OWN);
    assertEquals(List.of(), pollAt(12_000).getHeldTables(0).getChangedColumnsList());
    assertEquals(Code.REREADING, respond(ColumnUse.WHOLE_ROWS).hold(), "before reads are marked");
    assertEquals("", respond(new ColumnUse(Set.of("id"), false)).heldBy());
    nowMs = 17_000;
    assertEquals("", respond(ColumnUse.WHOLE_ROWS).heldBy());

    status.failing(TABLE, "the database user may not read this table");

    assertEquals(List.of("note"), pollAt(20_000).getHeldTables(0).getChangedColumnsList());
    assertEquals(Code.TABLE_NOT_CAPTURED, respond(ColumnUse.WHOLE_ROWS).hold());
    assertEquals("", respond(new ColumnUse(Set.of("id"), false)).heldBy());
  }

  private Probe.Response respond(ColumnUse use) {
    var probe =
        new Probe(UUID.randomUUID().toString(), List.of(new Probe.Table(TABLE, use)), false);
    return Stream.generate(() -> responder.poll(List.of(probe), 0))
        .flatMap(List::stream)
        .filter(response -> response.id().equals(probe.id()))
        .findFirst()
        .orElseThrow();
  }

  @Override
  public Optional<LogEnd> end() {
    return passiveEnd();
  }

  @Test
  void aTableThatIsAlwaysStaleAdvancesWithItsSnapshots() {
    pollAt(10_000);
    due.need(TABLE, StaleColumns.ALL, true);
    DueCopies.Due first = request(WHOLE_TABLE, RequestReader.OWN);
    pollAt(12_000);
    pollAt(14_000);
    assertEquals(10_000, pollAt(14_100).getHeldTables(0).getAsOfMs());
    List<DueCopies.Due> running = due.start(first);
    due.need(TABLE, StaleColumns.ALL, true);
    request(WHOLE_TABLE, RequestReader.OWN);
    due.done(running);
    assertEquals(14_000, pollAt(15_000).getHeldTables(0).getAsOfMs());
  }
}
