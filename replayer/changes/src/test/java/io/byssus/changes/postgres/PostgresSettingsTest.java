package io.byssus.changes.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.Lineage;
import io.byssus.definitions.family.Ownership;
import io.byssus.proto.internal.v1.Ancestor;
import io.byssus.runtime.config.HostPort;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.TableSelection;
import io.byssus.tables.postgres.PostgresOrigin;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PostgresSettingsTest {
  @Test
  void namesReachTheTaskUnchangedAndKafkaConnectExpandsOnlyThePassword() {
    String name = "${file:other}, a+b";
    var origin = new PostgresOrigin(new HostPort("::1", 5432), name, name, "pg", Optional.empty());
    List<String> names = List.of(name + ".*", "b.c");
    Map<String, String> config =
        PostgresSettings.of(
            origin,
            new ChangeSourceSpec(origin, names, names, List.of(), 1),
            f -> "${file:" + f + "}");
    assertEquals(
        List.of("${file:pg}"), config.values().stream().filter(v -> v.contains("$")).toList());
    var read = new PostgresSettings(config);
    assertEquals(
        new TableSelection(names, List.of(), names, List.of()), read.selection().entries());
    assertEquals(
        List.of(origin.address(), name, name),
        List.of(read.origin().address(), read.origin().database(), read.origin().user()));
  }

  @Test
  void eachGenerationHasItsOwnValidSlotName() {
    String source = "a-".repeat(40);
    String name = PostgresSettings.slotName(ChangeTopics.of("one", source, Integer.MAX_VALUE), "");
    assertTrue(name.matches("[a-z0-9_]{1,63}"), name);
    assertNotEquals(
        name, PostgresSettings.slotName(ChangeTopics.of("two", source, Integer.MAX_VALUE), ""));
    assertTrue(
        PostgresSettings.slotName(ChangeTopics.of("c", "my-pg", 7), "")
            .startsWith("byssus_my_pg_7_"));
    String tagged =
        PostgresSettings.slotName(
            ChangeTopics.of("one", source, Integer.MAX_VALUE), Ownership.tagOf("id"));
    assertTrue(tagged.matches("[a-z0-9_]{1,63}"), tagged);
  }

  @Test
  void onlySlotsOfThisClusterAndOfThoseItHasTakenOverAreOrphans() {
    String own = slot("b", 9, Ownership.tagOf("copy"));
    String original = slot("a", 5, Ownership.tagOf("original"));
    String released = slot("a", 4, "");
    List<String> slots =
        List.of(
            own,
            original,
            released,
            slot("a", 3, ""),
            slot("c", 4, ""),
            slot("a", 5, Ownership.tagOf("other")),
            "standby");
    assertEquals(List.of(own), orphans(slots, false));
    assertEquals(List.of(own, original, released), orphans(slots, true));
  }

  private static String slot(String cluster, int generation, String tag) {
    return PostgresSettings.slotName(ChangeTopics.of(cluster, "my-pg", generation), tag);
  }

  private static List<String> orphans(List<String> slots, boolean takenOver) {
    Ancestor original = Ancestor.newBuilder().setClusterId("original").setName("a").build();
    var ownership =
        new Ownership(
            new Lineage("copy", List.of(original), List.of(), takenOver, false),
            "b",
            Map.of(3, new Ownership.Entry("", true)));
    return slots.stream().filter(slot -> SlotMonitor.isOrphan(slot, "shop", ownership)).toList();
  }
}
