package io.byssus.dispatcher.definitions;

import static io.byssus.proto.definitions.v1.GenerationState.BUILDING;
import static io.byssus.proto.definitions.v1.GenerationState.KEPT;
import static io.byssus.proto.definitions.v1.GenerationState.REMOVING;
import static io.byssus.proto.definitions.v1.GenerationState.SERVING;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.definitions.yaml.CheckedDefinition;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReconnectionPlannerTest {
  /** The words are the table, the user, the address and the database. */
  private static String yaml(String words) {
    return """
    apiVersion: byssus/v1
    kind: Source
    metadata: {name: shop}
    spec:
      table: %s
      server:
        user: %s
        address: %s
        database: %s
    """
        .formatted((Object[]) words.split(" "));
  }

  private static Generation generation(int number, GenerationState state, String words) {
    return Generation.newBuilder().setNumber(number).setState(state).setYaml(yaml(words)).build();
  }

  /** Each change as its generation and spec, and whether it moves and has the applied text. */
  private static List<String> plan(String words, Generation... generations) {
    CheckedDefinition applied = Definitions.read(yaml(words)).get(0);
    return ReconnectionPlanner.plan(applied, List.of(generations)).stream()
        .map(
            change ->
                change.getGeneration()
                    + Definitions.read(change.getYaml())
                        .get(0)
                        .spec()
                        .toString()
                        .replaceAll("Source|table=|partitions=4|server=Optional|[\\[\\], ]+", " ")
                        .replaceAll(" +", " ")
                        .stripTrailing()
                    + (change.getNewAddress() ? ", moves" : "")
                    + (change.getYaml().equals(applied.yaml()) ? ", applied" : ""))
        .toList();
  }

  @Test
  void everyGenerationOfTheDatabaseGetsANewLogin() {
    assertEquals(
        List.of("5 b bob x shop, applied", "4 a bob x shop", "1 c bob x shop"),
        plan(
            "b bob x shop",
            generation(5, BUILDING, "b ada x shop"),
            generation(4, SERVING, "a older x shop"),
            generation(3, KEPT, "a ada y shop"),
            generation(2, KEPT, "a ada x crm"),
            generation(1, REMOVING, "c ada x shop")));
  }

  @Test
  void theServingGenerationGetsALoginThatComesWithAnotherChange() {
    assertEquals(
        List.of("1 a bob x shop"), plan("b bob x shop", generation(1, SERVING, "a ada x shop")));
    assertEquals(List.of(), plan("b ada x shop", generation(1, SERVING, "a ada x shop")));
    assertEquals(List.of(), plan("a bob x crm", generation(1, SERVING, "a ada x shop")));
  }

  @Test
  void onlyTheGenerationsAtTheCurrentAddressMove() {
    assertEquals(
        List.of("3 a ada z shop, moves, applied", "2 b ada z shop, moves"),
        plan(
            "a ada z shop",
            generation(3, SERVING, "a ada x shop"),
            generation(2, KEPT, "b ada x shop"),
            generation(1, KEPT, "a ada y shop")));
  }

  @Test
  void theAddressOfAKeptGenerationLeadsBackToThatGeneration() {
    Generation[] migrated = {
      generation(2, SERVING, "a ada y shop"), generation(1, KEPT, "a ada x shop")
    };
    assertEquals(List.of(), plan("a ada x shop", migrated));
    assertEquals(List.of("1 a bob x shop, applied"), plan("a bob x shop", migrated));
  }

  @Test
  void noTextLeadsBackToAGenerationThatARebuildReplaced() {
    Generation replaced =
        generation(1, KEPT, "a ada x shop").toBuilder()
            .setYaml("# Rebuild 1: replaced\n" + yaml("a ada x shop"))
            .build();
    assertEquals(
        List.of("3 b bob x shop", "1 a bob x shop"),
        plan("a bob x shop", generation(3, SERVING, "b ada x shop"), replaced));
  }

  @Test
  void aFrozenGenerationKeepsItsAddress() {
    Generation frozen = generation(1, SERVING, "a ada x shop").toBuilder().setFrozen(true).build();
    assertEquals(List.of(), plan("a bob y shop", frozen));
    assertEquals(
        List.of("2 a ada y shop, moves, applied"),
        plan("a ada y shop", generation(2, BUILDING, "a ada x shop"), frozen));
  }
}
