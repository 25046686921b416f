package io.byssus.views.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.NullValue;
import io.byssus.views.pipeline.RowFilter.Verdict;
import io.byssus.views.spec.ViewJoin;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ViewPlanTest {
  private final ViewSpec spec =
      new ViewSpec(
          new ViewTable("shop", "shop.film"),
          "row.length > 60",
          List.of(
              new ViewJoin(
                  "language",
                  new ViewTable("shop", "shop.language"),
                  false,
                  List.of("language_id"),
                  List.of(),
                  "true",
                  Optional.empty(),
                  false,
                  1,
                  List.of())),
          "true",
          Map.of(),
          Optional.empty(),
          1,
          List.of(),
          Optional.empty());
  private final ViewPlan plan = new ViewPlan(spec, ViewLayout.plain(spec));

  @Test
  void aColumnThatIsNullIsNoProblem() {
    assertEquals(Verdict.EXCLUDED, plan.root().test(Map.of("length", NullValue.NULL_VALUE)));
    assertEquals(Set.of(), plan.references(0, Map.of("language_id", NullValue.NULL_VALUE)));
    assertEquals("", plan.problem() + plan.filterProblem());
  }

  @Test
  void aColumnThatIsGoneIsNamed() {
    assertEquals(Verdict.EXCLUDED, plan.root().test(Map.of("minutes", 90L)));
    assertTrue(plan.filterProblem().contains("'length'"), plan.filterProblem());
    plan.references(0, Map.of("tongue_id", 1L));
    assertTrue(plan.problem().contains("language_id"), plan.problem());
  }
}
