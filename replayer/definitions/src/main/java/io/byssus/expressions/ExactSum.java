package io.byssus.expressions;

import dev.cel.common.CelFunctionDecl;
import dev.cel.common.CelOverloadDecl;
import dev.cel.common.types.ListType;
import dev.cel.common.types.SimpleType;
import dev.cel.runtime.CelFunctionBinding;
import java.math.BigDecimal;
import java.util.List;

/**
 * The function {@code sum(list)}. Whole numbers add up to one. Decimals are texts, as databases'
 * changes have them, and so is their sum, to the last digit. Nulls count as nothing.
 */
final class ExactSum {
  static final String OVERLOAD = "sum_list";
  private static final int MAX_SCALE = 1_000;

  static final CelFunctionDecl DECLARATION =
      CelFunctionDecl.newFunctionDeclaration(
          "sum",
          CelOverloadDecl.newGlobalOverload(
              OVERLOAD, SimpleType.DYN, ListType.create(SimpleType.DYN)));

  static final CelFunctionBinding BINDING =
      CelFunctionBinding.from(OVERLOAD, List.class, ExactSum::of);

  private BigDecimal sum = BigDecimal.ZERO;
  private boolean exact;
  private boolean floating;
  private boolean decimal;

  static Object of(List<?> numbers) {
    ExactSum total = new ExactSum();
    numbers.forEach(total::add);
    return total.value();
  }

  void add(Object number) {
    if (number instanceof Number || number instanceof String) {
      var term = new BigDecimal(number.toString());
      if (Math.abs((long) term.scale()) > MAX_SCALE) {
        throw new IllegalArgumentException("sum: the exponent of " + number + " exceeds 1000");
      }
      sum = sum.add(term);
      exact |= number instanceof String;
      floating |= number instanceof Double;
      decimal |= number instanceof BigDecimal;
    }
  }

  private Object value() {
    if (floating) {
      return sum.doubleValue();
    }
    if (exact) {
      return sum.toPlainString();
    }
    return decimal ? sum : JsonNumbers.narrow(sum.toBigIntegerExact());
  }

  /** A short list whose sum has the same value and type. */
  List<Object> terms() {
    return floating ? List.of(sum, 0.0) : List.of(value());
  }
}
