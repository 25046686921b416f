package io.byssus.simulation.types;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Streams;
import com.google.common.primitives.Doubles;
import io.byssus.simulation.types.Relation.Output;
import io.byssus.simulation.types.Relation.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares results with those of the database. It uses no code of the product. */
final class Oracle {
  static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

  private static final double TOLERANCE = 1e-13;

  private Oracle() {}

  /** A value that differs; {@code use} is that of its {@link Output}. */
  record Difference(String use, String detail) {}

  /** The query for the last relation of a chain. */
  static String query(Database database, List<Relation> chain) {
    Relation last = chain.get(chain.size() - 1);
    return "WITH %s\nSELECT %s%s FROM %s r"
        .formatted(
            chain.stream()
                .map(one -> one.name() + " AS (" + one.sql() + ")")
                .collect(Collectors.joining(",\n")),
            database.text(last.id()),
            last.outputs().stream()
                .map(
                    output ->
                        ", "
                            + (output.isList()
                                ? output.field().sql()
                                : database.text(output.field())))
                .collect(Collectors.joining()),
            last.name());
  }

  /** The differences between the rows of the {@link #query} and the product's results. */
  static List<Difference> compare(
      Relation relation, List<List<String>> expected, List<JsonNode> results) {
    Field id = relation.id();
    Function<JsonNode, String> idOf = row -> text(id.family(), row.path(id.name()));
    List<String> ids = expected.stream().map(row -> id.family().normalize(row.get(0))).toList();
    List<String> found = results.stream().map(idOf).toList();
    if (ids.size() != found.size() || !found.containsAll(ids)) {
      String use = id.equals(Field.SERIAL) ? "rows" : "groups by " + id.label();
      return List.of(new Difference(use, found + " instead of " + ids));
    }
    List<Difference> differences = new ArrayList<>();
    for (int row = 0; row < ids.size(); row++) {
      JsonNode result = results.get(found.indexOf(ids.get(row)));
      for (int i = 0; i < relation.outputs().size(); i++) {
        Output output = relation.outputs().get(i);
        List<String> wanted = expected(output, expected.get(row).get(i + 1));
        List<String> actual = actual(output, result.path(output.field().name()));
        if (!wanted.equals(actual)
            && !(output.shape() == Shape.ROUNDED && areClose(wanted, actual))) {
          differences.add(
              new Difference(
                  output.use(),
                  "%s of %s is %s instead of %s"
                      .formatted(output.field().name(), ids.get(row), actual, wanted)));
        }
      }
    }
    return differences;
  }

  private static List<String> expected(Output output, String text) {
    if (text == null) {
      return List.of();
    }
    Stream<String> items =
        Stream.of(text.split(Pattern.quote(Database.SEPARATOR), -1))
            .map(output.field().family()::normalize);
    return switch (output.shape()) {
      case PREFIX -> items.limit(Shape.MAX_ITEMS).toList();
      case COUNTS ->
          items
              .collect(Collectors.groupingBy(item -> item, Collectors.counting()))
              .entrySet()
              .stream()
              .map(item -> item.getKey() + " x" + item.getValue())
              .sorted()
              .toList();
      default -> items.toList();
    };
  }

  private static List<String> actual(Output output, JsonNode value) {
    Family family = output.field().family();
    if (!output.isList() || !value.isArray()) {
      return value.isNull() && !output.isList() ? List.of() : List.of(text(family, value));
    }
    Stream<JsonNode> items = Streams.stream(value);
    return output.shape() == Shape.COUNTS
        ? items
            .map(item -> text(family, item.path("value")) + " x" + item.path("count"))
            .sorted()
            .toList()
        : items.map(item -> text(family, item)).toList();
  }

  /** A value of the wrong JSON type equals no text of the database. */
  private static String text(Family family, JsonNode value) {
    boolean fits =
        value.isTextual()
            || (family.isNumeric()
                ? value.isNumber()
                : family == Family.BOOLEAN && value.isBoolean());
    try {
      return fits ? family.normalize(value.asText()) : "the JSON " + value;
    } catch (NumberFormatException e) {
      return "the JSON " + value;
    }
  }

  private static boolean areClose(List<String> expected, List<String> actual) {
    if (expected.isEmpty() || actual.isEmpty()) {
      return false;
    }
    Double a = Doubles.tryParse(expected.get(0));
    Double b = Doubles.tryParse(actual.get(0));
    return a != null && b != null && Math.abs(a - b) < TOLERANCE * Math.max(100, Math.abs(a));
  }
}
