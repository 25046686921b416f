package io.byssus.views.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.Endpoints;
import io.byssus.definitions.Needs;
import io.byssus.definitions.yaml.CheckedDefinition;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.runtime.config.ConfigException;
import io.byssus.runtime.config.ConfigProblem;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings and names of views that read the results of other definitions. */
final class ViewsOverResultsTest {
  private static final DefinitionName SOURCE = new DefinitionName("ChangeSource", "shop");
  private static final DefinitionName SIGNAL = new DefinitionName("Signal", "shop");
  private static final DefinitionName VIEW = new DefinitionName("View", "shop");

  /** All inputs have the same name. */
  private static final String MIXED =
      """
      from: shop, table: shop.customers, joins: [
        {name: page, one: view/shop, by: id},
        {many: Signal/shop, joins: [{one: shop.listings, by: listing}]}]\
      """;

  private static CheckedDefinition definition(String spec) {
    return Definitions.read(
            "{apiVersion: byssus/v1, kind: View, metadata: {name: v}, spec: {" + spec + "}}")
        .get(0);
  }

  private static ViewSpec read(String spec) {
    return (ViewSpec) definition(spec).spec();
  }

  @Test
  void aJoinOfResultsHasDefaultsAndPassesOnTheChangeSource() {
    ViewJoin clicks = read(MIXED).joins().get(1);
    assertEquals("shop", clicks.name());
    assertEquals(List.of("_partition_key"), clicks.by());
    assertEquals(new ViewTable("shop", "shop.listings"), clicks.joins().get(0).table());
    assertEquals(Set.of(SOURCE, SIGNAL, VIEW), Set.copyOf(definition(MIXED).inputs()));
    assertEquals(read("from: View/shop"), read("from: view/shop"));
  }

  @Test
  void resultsNeedPermissions() {
    ViewSpec view = read("from: View/a, joins: [{one: Segment/b, by: id}, {many: Sink/c}]");
    Needs needs = new Needs().serves("v");
    needs.readsResults(new DefinitionName("View", "a"));
    needs.readsResults(new DefinitionName("Segment", "b"));
    needs.readsResults(new DefinitionName("Sink", "c"));
    assertEquals(needs.toList(), ViewSpec.KIND.needs("v", view).toList());
  }

  @Test
  void onlyCapturedTablesAreEndpoints() {
    assertEquals(
        Endpoints.tables("shop", List.of("shop.customers", "shop.listings")),
        ViewSpec.KIND.reads(read(MIXED)));
  }

  @Test
  void inputsOfTheSameNameHaveTheirOwnGroupsAndTopics() {
    List<ViewSource> sources =
        ViewSource.of(
            new ViewNames("c", "v", 9),
            read(MIXED.replace("shop.listings", "shop.customers")),
            Map.of(SOURCE, 1, VIEW, 2, SIGNAL, 3),
            (input, generation) -> generation != 2);
    assertEquals(
        List.of(
            "c.views.v.9.indexers.shop c.changes.shop.1.shop.customers",
            "c.views.v.9.indexers.view.shop c.views.shop.2.results.shop",
            "c.views.v.9.expiry.signal.shop c.signals.shop.3.results.shop",
            "c.views.v.9.indexers.signal.shop c.views.v.9.expiry.signal.shop.results.shop"),
        sources.stream()
            .map(source -> source.stages(topic -> List.of(new TopicPartition(topic, 0))))
            .flatMap(stages -> stages.subList(0, stages.size() - 3).stream())
            .map(stage -> stage.group() + " " + stage.partitions().get(0).topic())
            .toList());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          table: shop.a | spec.from: missing
          from: shop | spec.table: missing
          from: Veiw/a | did you mean View/a?
          from: MergeQueue/a | is not KIND/NAME with one of the kinds
          from: View/a, table: shop.a | spec.table: is only allowed if 'from' is a change source
          from: ChangeSource/shop, table: shop.a | write 'from: shop'
          from: View/a, joins: [{one: Segmet/b, by: id}] | did you mean Segment/b?
          from: View/a, joins: [{one: planners, by: id, many: View/b}] | such as Segment/planners
          from: View/a, joins: [{one: Segment/b}] | spec.joins[0].by: missing
          from: shop, table: shop.a, joins: [{many: shop.b}] | spec.joins[0].by: missing
          from: View/a, joins: [{one: shop.b, by: id}] | set it to the change source that captures shop.b
          from: View/a, joins: [{from: shop, many: Signal/b}] | from: is only allowed for a table of a change source
          from: View/a, joins: [{from: Signal/b, many: results.b, by: id}] | write 'many: KIND/NAME'
          from: View/a, joins: [{one: Signal/b, by: id}] | use 'many' with 'descending: true' and 'limit: 1'
          from: View/a, joins: [{many: Signal/page-views}] | spec.joins[0].name: missing
          """)
  void aMistakeIsReportedOnce(String spec, String expected) {
    List<ConfigProblem> found = assertThrows(ConfigException.class, () -> read(spec)).problems();
    assertTrue(found.size() == 1 && found.get(0).text().contains(expected), found::toString);
  }
}
