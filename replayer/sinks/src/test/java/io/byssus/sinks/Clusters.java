package io.byssus.sinks;

import io.byssus.clustermap.Lineage;
import io.byssus.definitions.family.Ownership;
import io.byssus.proto.internal.v1.Ancestor;
import java.util.List;
import java.util.Map;

/** Clusters that all have the name "test". */
public final class Clusters {
  private Clusters() {}

  /** A cluster that was never restored, with one generation that it has tagged. */
  public static Ownership tagging(String id, int generation) {
    return new Ownership(
        new Lineage(id, List.of(), List.of(), false, false),
        "test",
        Map.of(generation, new Ownership.Entry(id, false)));
  }

  /** A successor of "original" with generation 1 frozen, and one generation rebuilt. */
  public static Ownership successor(String id, int rebuilt, String... displaced) {
    Ancestor original = Ancestor.newBuilder().setClusterId("original").setName("test").build();
    return new Ownership(
        new Lineage(id, List.of(original), List.of(displaced), true, false),
        "test",
        Map.of(1, new Ownership.Entry("original", true), rebuilt, new Ownership.Entry(id, false)));
  }

  /** A cluster that was restored from "original", and has rebuilt a frozen generation. */
  public static Ownership restored(
      Map.Entry<Integer, String> frozenWithCreator, int rebuilt, boolean takenOver) {
    Ancestor original = Ancestor.newBuilder().setClusterId("original").setName("test").build();
    return new Ownership(
        new Lineage("copy", List.of(original), List.of(), takenOver, false),
        "test",
        Map.of(
            frozenWithCreator.getKey(),
            new Ownership.Entry(frozenWithCreator.getValue(), true),
            rebuilt,
            new Ownership.Entry("copy", false)));
  }
}
