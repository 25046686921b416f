package io.byssus.views.pipeline;

import io.byssus.views.spec.ViewJoin;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The views of the model, one for each shape of joins. Columns {@code a} and {@code b} hold keys:
 * see {@link ModelDatabase}.
 */
final class ModelViews {
  /** All of them, planned once. */
  static final List<PlannedView> ALL =
      List.of(
          view("film", one("language", "a")),
          view("language", many("film", "a")),
          view("film", many("casting", "a", one("actor", "b"))),
          view("film", one("language", "a", one("country", "a"))),
          view("country", many("language", "a", many("film", "a"))),
          view("film", one("film", "b"), many("film", "b", one("language", "a"))),
          new PlannedView(
              new ViewSpec(
                  table("film"),
                  "row.published == 1",
                  List.of(one("language", "a"), many("casting", "a")),
                  "true",
                  Map.of(),
                  Optional.empty(),
                  1,
                  List.of(),
                  Optional.empty())),
          view("language", firstTwo("film", "a", false)),
          view("film", firstTwo("casting", "a", true, one("actor", "b"))));

  /**
   * Views with joins through the index of values. The columns {@code a} and {@code b} are not
   * unique, like a unique column in the mirror while the changes of two rows overtake each other.
   */
  static final List<PlannedView> BY_VALUE =
      List.of(
          view("film", byValue(one("language", "a"), "b")),
          view("language", byValue(many("film", "a"), "b")),
          view("film", byValue(many("casting", "a", byValue(one("actor", "b"), "a")), "id")),
          view("film", byValue(one("language", "a", byValue(one("country", "a"), "b")), "b")),
          view("film", byValue(one("film", "a"), "b"), byValue(many("film", "a"), "b")),
          view("language", byValue(firstTwo("film", "a", true), "b")));

  private ModelViews() {}

  private static ViewLayout layout(ViewSpec spec) {
    return new ViewLayout(
        spec.allJoins()
            .map(join -> new JoinKey(join.references(), List.of(Comparison.EXACT)))
            .toList(),
        true);
  }

  private static ViewJoin byValue(ViewJoin join, String references) {
    return new ViewJoin(
        join.name(),
        join.table(),
        join.many(),
        join.by(),
        List.of(references),
        join.where(),
        join.orderBy(),
        join.descending(),
        join.limit(),
        join.joins());
  }

  /** A view with its plan. */
  record PlannedView(ViewSpec spec, ViewPlan plan, DocumentTemplate template) {
    PlannedView(ViewSpec spec) {
      this(
          spec,
          new ViewPlan(spec, layout(spec)),
          new DocumentTemplate(spec, Optional.empty(), ViewLayout.plain(spec)));
    }
  }

  private static PlannedView view(String root, ViewJoin... joins) {
    return new PlannedView(
        new ViewSpec(
            table(root),
            "true",
            List.of(joins),
            "true",
            Map.of(),
            Optional.empty(),
            1,
            List.of(),
            Optional.empty()));
  }

  private static ViewTable table(String name) {
    return new ViewTable("model", "model." + name);
  }

  private static ViewJoin one(String table, String by, ViewJoin... joins) {
    return join("the_" + table, table, false, by, Optional.empty(), false, 100, joins);
  }

  private static ViewJoin many(String table, String by, ViewJoin... joins) {
    return join(table + "s", table, true, by, Optional.empty(), false, 100, joins);
  }

  private static ViewJoin firstTwo(String table, String by, boolean descending, ViewJoin... joins) {
    return join(table + "s", table, true, by, Optional.of("place"), descending, 2, joins);
  }

  private static ViewJoin join(
      String name,
      String table,
      boolean many,
      String by,
      Optional<String> orderBy,
      boolean descending,
      int limit,
      ViewJoin... joins) {
    return new ViewJoin(
        name,
        table(table),
        many,
        List.of(by),
        List.of(),
        "true",
        orderBy,
        descending,
        limit,
        List.of(joins));
  }
}
