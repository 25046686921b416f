package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.changes.database.ColumnNotice.Columns;
import io.byssus.changes.hiding.HiddenColumnGuard;
import io.byssus.keys.TableName;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.byssus.tables.StaleColumns;
import io.byssus.tables.TableSelection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class TableHoldsTest {
  private static final TableName USERS = new TableName("shop", "users");
  private static final TableName BACKUP = new TableName("shop", "backup");

  private final CaptureStatus status = CaptureStatus.start("table-holds");
  private final HiddenColumnGuard guard =
      new HiddenColumnGuard(
          new TableSelection(List.of("shop.*"), List.of(), List.of(), List.of("shop.users.hash")),
          null);
  private final CapturedColumns columns = new CapturedColumns(Map.of(), key -> null);
  private final TableHolds holds = new TableHolds(status, guard, columns);

  @Test
  void aTableThatIsWithheldBeforeARowHasTheColumnIsOnlyHeld() {
    guard.start(Map.of(USERS, columns("1", "id", "name", "hash")), false, Set.of());
    define(USERS, columns("1", "id", "name", "hash"));
    define(USERS, columns("1", "id", "name", "Digest"));
    assertEquals(Optional.of(Code.TABLE_WITHHELD), holds.cause(USERS));
  }

  @Test
  void aTableWhosePublishedColumnMayHaveHiddenValuesIsRefused() {
    Columns backup = columns("2", "id", "hash");
    guard.start(Map.of(USERS, columns("1", "id", "name", "hash"), BACKUP, backup), false, Set.of());
    define(BACKUP, backup);
    assertEquals(Optional.empty(), holds.cause(BACKUP));
    define(BACKUP, columns("2", "id", "hash", "name"));
    assertEquals(Optional.of(Code.HIDDEN_VALUES), holds.cause(BACKUP));
  }

  @Test
  void aNewTaskFindsTheColumnsThatWereDroppedBeforeAndWhileItWasStopped() {
    columns.define(USERS, List.of("id", "a", "b"), false);
    columns.define(USERS, List.of("id", "", "b"), false);
    Map<String, ?> stored = columns.save().orElseThrow().offset();
    var next = new CapturedColumns(Map.of(), key -> stored);
    next.define(USERS, List.of("id", "", "b"), false);
    assertEquals(Optional.empty(), next.save());
    next.define(USERS, List.of("id"), false);
    assertEquals(Set.of("a", "b"), next.missing(USERS));
  }

  @Test
  void aColumnThatHasReturnedHoldsItsReadersUntilItsSnapshotIsDue() {
    columns.define(USERS, List.of("id", "a"), false);
    columns.define(USERS, List.of("id", "b"), false);
    columns.define(USERS, List.of("id", "a"), false);
    columns.awaited(USERS, StaleColumns.NONE);
    assertEquals(Set.of("a", "b"), columns.missing(USERS));

    columns.awaited(USERS, new StaleColumns(false, Set.of("a"), Set.of("b")));
    assertEquals(Set.of("b"), columns.missing(USERS));
  }

  private static Columns columns(String id, String... names) {
    return new Columns(id, List.of(names));
  }

  private void define(TableName table, Columns now) {
    guard.apply(table, now);
    guard.obstacle(table).ifPresent(why -> status.leftOut(table, why));
    columns.define(table, now.names(), guard.obstacle(table).isPresent());
  }
}
