package io.byssus.signals.topology;

import com.google.protobuf.NullValue;
import io.byssus.expressions.CelExpression;
import io.byssus.expressions.JsonNumbers;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.TableSource;
import java.math.BigInteger;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Evaluates a user, an id or a join key as text; 7 and 7.0 are both "7". */
final class KeyReader {
  private static final Pattern COLUMN = Pattern.compile("(event|row)[.]\\w+");
  private static final Pattern WHOLE_DECIMAL = Pattern.compile("(-?(?:0|[1-9]\\d*))[.]0+");

  private final String what;
  private final CelExpression expression;
  private final boolean overTable;

  /** Whether the value is a column's. A table's topic does not distinguish DECIMAL from text. */
  private final boolean isColumn;

  /** Compiles an expression; {@code what} names it in errors. */
  KeyReader(String what, String text, EventSource source) {
    this.what = what;
    this.expression =
        source.table().flatMap(TableSource::condition).isPresent()
            ? new CelExpression(text, TableSource.ROW_VARIABLES)
            : CelExpression.forKey(text);
    this.overTable = source.table().isPresent();
    this.isColumn =
        overTable && COLUMN.matcher(text).matches() && !text.endsWith("._partition_key");
  }

  String what() {
    return what;
  }

  /** The text; empty if it is NULL in a table's row. */
  Optional<String> read(Map<String, Object> variables) throws BadEventException {
    Object value = expression.evaluate(variables);
    if (value instanceof String text) {
      Matcher decimal = isColumn ? WHOLE_DECIMAL.matcher(text) : null;
      return Optional.of(decimal != null && decimal.matches() ? decimal.group(1) : text);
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
