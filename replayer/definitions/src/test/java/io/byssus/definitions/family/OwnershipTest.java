package io.byssus.definitions.family;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.clustermap.Lineage;
import io.byssus.proto.internal.v1.Ancestor;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnershipTest {
  /** Cluster c may have been restored from b, and b from a. */
  @ParameterizedTest
  @CsvSource({
    "original, c,  false, THIS_CLUSTER,    name-c",
    "original, c,  true,  THIS_CLUSTER,    name-c",
    "original, '', false, THIS_CLUSTER,    name-c",
    "original, '', true,  UNKNOWN,         name-c",
    "restored, c,  false, THIS_CLUSTER,    name-c",
    "restored, b,  true,  ANOTHER_CLUSTER, name-b",
    "restored, '', true,  ANOTHER_CLUSTER, name-a",
    "successor, a, true,  THIS_CLUSTER,    name-a",
    "successor, b, true,  THIS_CLUSTER,    name-b",
    "successor, '', true, THIS_CLUSTER,    name-a",
    "fenced,   c,  false, ANOTHER_CLUSTER, name-c",
    "fenced,   '', false, ANOTHER_CLUSTER, name-c"
  })
  void aGenerationBelongsToItsCreatorUntilATakeOver(
      String role, String creator, boolean frozen, Ownership.Owner owner, String name) {
    List<Ancestor> ancestors =
        role.equals("restored") || role.equals("successor")
            ? Stream.of("b", "a")
                .map(id -> Ancestor.newBuilder().setClusterId(id).setName("name-" + id).build())
                .toList()
            : List.of();
    var ownership =
        new Ownership(
            new Lineage("c", ancestors, List.of(), role.equals("successor"), role.equals("fenced")),
            "name-c",
            Map.of(1, new Ownership.Entry(creator, frozen)));
    assertEquals(owner, ownership.owner(1));
    assertEquals(name, ownership.creatorName(1));
    assertEquals(owner != Ownership.Owner.ANOTHER_CLUSTER, ownership.owns(1, ownership.tag(1)));
  }
}
