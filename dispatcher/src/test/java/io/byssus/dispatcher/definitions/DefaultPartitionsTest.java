package io.byssus.dispatcher.definitions;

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

class DefaultPartitionsTest {
  private static final String HEAD =
      "apiVersion: byssus/v1\nkind: Source\nmetadata: {name: shop}\n";
  private static final String OMITTED = HEAD + "spec:\n  table: a # the orders\n";
  private static final String ONE = OMITTED + "  partitions: 1\n";
  private static final String FOUR = OMITTED + "  partitions: 4\n";
  private static final String EIGHT = OMITTED + "  partitions: 8\n";

  private static Generation generation(GenerationState state, String yaml) {
    return Generation.newBuilder().setState(state).setYaml(yaml).build();
  }

  private static String stored(String yaml, int brokers, Generation... generations) {
    CheckedDefinition resolved =
        new DefaultPartitions(() -> brokers == 1)
            .resolve(Definitions.read(yaml).get(0), List.of(generations));
    assertEquals(Definitions.read(resolved.yaml()).get(0).spec(), resolved.spec());
    return resolved.yaml();
  }

  @Test
  void aNewDefinitionGetsOnePartitionOnlyWithOneBroker() {
    assertEquals(ONE, stored(OMITTED, 1));
    assertEquals(OMITTED, stored(OMITTED, 3));
    assertEquals(ONE, stored(OMITTED, 1, generation(REMOVING, OMITTED)));
  }

  @Test
  void anExplicitNumberIsKept() {
    assertEquals(FOUR, stored(FOUR, 1, generation(SERVING, ONE)));
    assertEquals(EIGHT, stored(EIGHT, 1));
  }

  @Test
  void aDefinitionKeepsItsDefaultWhateverTheNumberOfBrokers() {
    assertEquals(ONE, stored(OMITTED, 3, generation(SERVING, ONE)));
    assertEquals(ONE, stored(OMITTED, 3, generation(SERVING, ONE.replace(": a", ": b"))));
    assertEquals(OMITTED, stored(OMITTED, 1, generation(SERVING, OMITTED), generation(KEPT, ONE)));
    assertEquals(OMITTED, stored(OMITTED, 1, generation(SERVING, FOUR)));
  }

  @Test
  void removingAnotherNumberReturnsToTheKeptGeneration() {
    assertEquals(ONE, stored(OMITTED, 3, generation(SERVING, EIGHT), generation(KEPT, ONE)));
    assertEquals(
        OMITTED, stored(OMITTED, 1, generation(SERVING, EIGHT), generation(KEPT, OMITTED)));
  }

  @Test
  void theTextKeepsItsForm() {
    assertEquals(
        HEAD + "spec: {partitions: 1, table: a}\n", stored(HEAD + "spec: {table: a}\n", 1));
    String first = "spec:\n    table: |\n      \uD83D\uDE00\n      b\n";
    assertEquals(first + "    partitions: 1\n" + HEAD, stored(first + HEAD, 1));
    assertEquals(
        "{apiVersion: \"byssus/v1\", kind: \"Source\", metadata: {name: \"shop\"}, spec:"
            + " {partitions: 1, table: \"a\"}}\n",
        stored(HEAD + "spec: &anchor {table: a}\n", 1));
  }
}
