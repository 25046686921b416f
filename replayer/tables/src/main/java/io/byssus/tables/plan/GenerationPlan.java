package io.byssus.tables.plan;

import com.google.protobuf.ByteString;
import io.byssus.expressions.JsonValues;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.Guarantee;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.tables.types.StoredTypes;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * What a generation needs beyond its definition. It is stored before anything is created for the
 * generation, and never changes. See decision 0121.
 *
 * @param types empty if the generation computes without types
 * @param atomicity the generation's own mode; a view's applies if its definition sets none
 * @param weakness the input because of which the mode is {@code row}
 * @param marks whether it writes marks, and stops at those of its inputs
 * @param decisions a JSON object that only its family reads
 */
public record GenerationPlan(
    Optional<StoredTypes> types,
    Atomicity atomicity,
    Optional<Weakness> weakness,
    boolean marks,
    Map<String, Object> decisions) {
  /** A plan with the mode {@code row}, for which no input is the reason. */
  public static GenerationPlan of(Optional<StoredTypes> types, Map<String, Object> decisions) {
    return new GenerationPlan(types, Atomicity.ROW, Optional.empty(), false, decisions);
  }

  /** The plan that the control plane has stored with a generation. */
  public static Optional<GenerationPlan> stored(Generation generation) {
    if (!generation.hasPlan()) {
      return Optional.empty();
    }
    Guarantee mode = generation.getPlan().getAtomicity();
    return Optional.of(
        new GenerationPlan(
            StoredTypes.of(generation),
            Atomicity.valueOf(mode.getAtomicity().toUpperCase(Locale.ROOT)),
            Optional.of(new Weakness(mode.getWeakenedBy(), mode.getReason()))
                .filter(one -> !one.input().isEmpty()),
            generation.getPlan().getMarks(),
            JsonValues.readObject(generation.getPlan().getDecisions().toByteArray())));
  }

  /** The fields of a report that propose this plan. */
  public GenerationReport toProposal() {
    GenerationReport.Builder report = GenerationReport.newBuilder();
    types.map(StoredTypes::toProto).ifPresent(report::setTypes);
    report
        .getPlanBuilder()
        .setAtomicity(atomicity.guarantee(weakness))
        .setMarks(marks)
        .setDecisions(ByteString.copyFrom(JsonValues.write(decisions)));
    return report.build();
  }
}
