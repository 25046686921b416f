package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.proto.definitions.v1.GenerationInput;
import io.byssus.proto.definitions.v1.Guarantee;
import io.byssus.proto.internal.v1.GenerationReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class GuaranteesTest {
  private final Map<Integer, List<GenerationInput>> inputs = new HashMap<>();
  private final List<GenerationReport> reports = new ArrayList<>();
  private final GenerationInput shop = add("ChangeSource", "shop", null);

  private GenerationInput add(String kind, String name, Guarantee own, GenerationInput... from) {
    int number = inputs.size() + 1;
    inputs.put(number, List.of(from));
    var report = GenerationReport.newBuilder().setGeneration(number).setReady(true);
    reports.add((own == null ? report : report.setGuarantee(own)).build());
    return GenerationInput.newBuilder().setKind(kind).setName(name).setGeneration(number).build();
  }

  private static Guarantee own(String atomicity) {
    return Guarantee.newBuilder().setAtomicity(atomicity).build();
  }

  private String text(GenerationInput of) {
    return new Guarantees(
            inputs::get,
            number -> number == shop.getGeneration(),
            new GenerationReports(Map.of("replayer", reports), true))
        .of(of.getGeneration())
        .map(one -> String.join(" ", one.getAtomicity(), one.getWeakenedBy(), one.getReason()))
        .orElse("none")
        .strip();
  }

  @Test
  void aSinkInheritsTheGuaranteeOfItsInput() {
    GenerationInput whole = add("View", "whole", own("transaction"), shop);
    GenerationInput rows = add("View", "rows", own("row"), shop);
    assertEquals("none", text(shop));
    assertEquals("transaction", text(whole));
    assertEquals("row", text(rows));
    assertEquals("transaction", text(add("Sink", "a", null, whole)));
    assertEquals("row View/rows has atomicity: row", text(add("Sink", "b", null, rows)));
    assertEquals("row shop is read row by row", text(add("Sink", "c", null, shop)));
    assertEquals("none", text(add("Sink", "d", null, add("Signal", "clicks", null))));
  }

  @Test
  void aWeaknessIsPassedOnToIndirectReaders() {
    Guarantee weak =
        own("transaction").toBuilder().setWeakenedBy("aws").setReason("is not SQL").build();
    GenerationInput mixed = add("View", "mixed", weak, shop);
    GenerationInput total = add("Aggregate", "total", own("transaction"), mixed);
    assertEquals("transaction aws is not SQL", text(add("Sink", "hook", null, total)));
  }

  @Test
  void aGenerationThatHasNotDeterminedItsModeHasNone() {
    assertEquals("none", text(add("View", "starting", own(""), shop)));
  }
}
