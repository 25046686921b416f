package io.byssus.signals.topology;

import com.google.protobuf.NullValue;
import io.byssus.expressions.CelExpression;
import io.byssus.expressions.JsonNumbers;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.TableSource;
import java.math.BigInteger;
import java.util.Map;
import java.util.Optional;

/** Evaluates a user, an id or a join key as text; 7 and 7.0 are both "7". A string is unchanged. */
final class KeyReader {
  private final String what;
  private final CelExpression expression;
  private final boolean overTable;

  /** Compiles an expression; {@code what} names it in errors. */
  KeyReader(String what, String text, EventSource source) {
    this.what = what;
    this.expression =
        source.table().flatMap(TableSource::condition).isPresent()
            ? new CelExpression(text, TableSource.ROW_VARIABLES)
            : CelExpression.forKey(text);
    this.overTable = source.table().isPresent();
  }

  String what() {
    return what;
  }

  /** The text; empty if it is NULL in a table's row. */
  Optional<String> read(Map<String, Object> variables) throws BadEventException {
    Object value = expression.evaluate(variables);
    if (value instanceof String text) {
      return Optional.of(text);
    }
    if (overTable && value instanceof NullValue) {
      return Optional.empty();
    }
    // A larger double may have been rounded, which would merge different users.
    boolean exact =
        value instanceof Number && !(value instanceof Double number && Math.abs(number) >= 0x1p53);
    Object whole = exact ? JsonNumbers.canonical(value) : value;
    if (whole instanceof Long || whole instanceof BigInteger || whole instanceof Boolean) {
      return Optional.of(whole.toString());
    }
    throw new BadEventException("its " + what + " must be a string or an integer, got " + value);
  }
}
