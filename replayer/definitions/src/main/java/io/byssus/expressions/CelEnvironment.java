package io.byssus.expressions;

import static io.byssus.expressions.CelExpression.JOINED;
import static io.byssus.expressions.CelExpression.SOURCE;

import dev.cel.bundle.Cel;
import dev.cel.bundle.CelBuilder;
import dev.cel.bundle.CelFactory;
import dev.cel.common.CelOptions;
import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import dev.cel.extensions.CelExtensions;
import dev.cel.extensions.CelStringExtensions;
import dev.cel.parser.CelStandardMacro;
import java.util.EnumSet;
import java.util.List;

/** The functions and variables that a {@link CelExpression} can use. */
final class CelEnvironment {
  /** Were it any type, event["a"] would take the type of the first function that it is given to. */
  private static final CelType FIELDS = MapType.create(SimpleType.STRING, SimpleType.DYN);

  private CelEnvironment() {}

  @SuppressWarnings("deprecation") // Stored results depend on the semantics of this runtime.
  static Cel of(List<String> variables) {
    // Earlier releases lack format(), and CostModel cannot bound its result.
    var strings =
        CelExtensions.strings(
            EnumSet.complementOf(EnumSet.of(CelStringExtensions.Function.FORMAT)));
    CelBuilder cel =
        ColumnOverloads.addTo(NumberOverloads.addTo(CelFactory.legacyCelBuilder()))
            .setOptions(CelOptions.current().enableHeterogeneousNumericComparisons(true).build())
            .setStandardMacros(CelStandardMacro.STANDARD_MACROS)
            .addCompilerLibraries(strings, CelExtensions.optional())
            .addRuntimeLibraries(strings, CelExtensions.optional())
            .addFunctionDeclarations(ExactSum.DECLARATION)
            .addFunctionBindings(ExactSum.BINDING);
    for (String variable : variables) {
      cel.addVar(
          variable,
          switch (variable) {
            case JOINED -> ListType.create(FIELDS);
            case SOURCE -> SimpleType.STRING;
            default -> FIELDS;
          });
    }
    return cel.build();
  }
}
