package io.byssus.tables.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.DefinitionName;
import io.byssus.keys.TableName;
import io.byssus.proto.internal.v1.FreshnessReport;
import io.byssus.proto.internal.v1.HeldTable;
import io.byssus.tables.ColumnUse;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class HeldTablesTest {
  private static final FreshnessReport REPORT =
      FreshnessReport.newBuilder()
          .setAsOfMs(900)
          .addHeldTables(
              HeldTable.newBuilder()
                  .setDatabase("shop")
                  .setTable("orders")
                  .setAsOfMs(100)
                  .addChangedColumns("note"))
          .build();

  private static FreshnessReport read(String table, String column) {
    return HeldTables.narrow(
        new DefinitionName("ChangeSource", "shop"),
        REPORT,
        Map.of(new TableName("shop", table), new ColumnUse(Set.of(column), false)));
  }

  @Test
  void aNewColumnMarksWholeRowsWithoutAgeingThem() {
    FreshnessReport.Builder report = REPORT.toBuilder();
    report.getHeldTablesBuilder(0).clearChangedColumns().addAddedColumns("note");
    FreshnessReport whole =
        HeldTables.narrow(
            new DefinitionName("ChangeSource", "shop"),
            report.build(),
            Map.of(new TableName("shop", "orders"), ColumnUse.WHOLE_ROWS));
    assertTrue(whole.getNewColumn());
    assertEquals("", whole.getHeldBy());
    assertEquals(900, whole.getAsOfMs());
  }

  @Test
  void aHeldTableAgesOnlyTheReadersOfItsStaleColumns() {
    assertEquals(900, read("customers", "note").getAsOfMs());
    assertEquals(900, read("orders", "amount").getAsOfMs());
    assertEquals("", read("orders", "amount").getHeldBy());
    assertEquals(100, read("orders", "note").getAsOfMs());
    assertEquals(
        "ChangeSource shop is behind, because it must read rows of the table shop.orders again;"
            + " see 'byssus describe ChangeSource shop'",
        read("orders", "note").getHeldBy());
  }
}
