package io.byssus.tables;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.TableName;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TableSelectionTest {
  private final TableSelection selection =
      new TableSelection(
          List.of("*.*", "a._prices_old", "a.tmp_named"),
          List.of("a.tmp_*"),
          List.of(),
          List.of("a.users.hash"));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a._users_gho",
        "a._users_ghc",
        "a._users_20260102030405_del",
        "a.__users_new",
        "a._users_old_20260102_030405",
        "a._spirit_sentinel",
        "a.lhmn_users",
        "a.lhma_2026_01_02_03_04_05_000_users",
        "a._vt_vrp_6ace8bcef73211ea87e9f875a4d24e90_20200915120410_",
        "a._4e5dcf80_354b_11eb_82cd_f875a4d24e90_20201203114014_vrepl",
        "repack.log_16385",
        "public.pgosc_at_users_1a2b3c",
        "public._pgroll_del_users",
        "a.TMP_users",
        "a.tmp_named"
      })
  void shadowTablesAndExcludedTablesAreNotSelected(String table) {
    assertFalse(selection.selects(TableName.parse(table)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"a.users_new", "a._prisma_migrations", "a._prices_old", "a.log_1", "b.tmp_users"})
  void otherTablesAreSelected(String table) {
    assertTrue(selection.selects(TableName.parse(table)));
  }

  @Test
  void aTemporaryCopyOfAColumnIsHiddenLikeTheColumn() {
    var users = new TableName("a", "users");
    assertTrue(selection.masks(users, "_pgroll_new_hash"));
    assertFalse(selection.hides(users, "_pgroll_new_name"));
  }
}
