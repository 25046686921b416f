package io.byssus.views.spec;

import io.byssus.runtime.config.Section;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * An index on the documents of a view. It has at least one of the two fields.
 *
 * @param by the field that a query selects by equality
 * @param orderBy the field by which the selected documents are ordered
 */
public record ViewIndex(String name, Optional<String> by, Optional<Order> orderBy) {
  private static final int MAX_INDEXES = 5;
  private static final Pattern NAME = Pattern.compile("[A-Za-z][\\w-]{0,62}");
  private static final Pattern FIELD = Pattern.compile("[^.]+([.][^.]+){0,19}");
  private static final String FIELD_SHAPE = "a field, such as country or customer.country";

  /** How the values of a field compare. */
  public enum FieldType {
    NUMBER,
    TEXT,
    TIME;

    /** The name in a definition. */
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The ordered field. */
  public record Order(String field, FieldType type) {}

  /** The names that lead from a document to a field. */
  public static List<String> path(String field) {
    return List.of(field.split("[.]", -1));
  }

  /**
   * Reads the indexes of a view.
   *
   * @param problem why the documents cannot have a field
   */
  static List<ViewIndex> readAll(Section spec, Function<String, Optional<String>> problem) {
    List<ViewIndex> indexes =
        spec
            .sections("indexes", index -> read(index, problem))
            .about("the indexes that 'byssus views find' queries")
            .check(all -> all.size() <= MAX_INDEXES, "at most " + MAX_INDEXES + " indexes")
            .orElse(List.of())
            .stream()
            .filter(index -> index != null)
            .toList();
    Set<String> names = new HashSet<>();
    for (ViewIndex index : indexes) {
      if (!index.name.isEmpty() && !names.add(index.name)) {
        spec.problem("indexes", "two indexes are named " + index.name + "; rename one");
      }
    }
    return indexes;
  }

  private static ViewIndex read(Section index, Function<String, Optional<String>> problem) {
    String name =
        index
            .matching("name", NAME, "a letter followed by up to 62 letters, digits, '-' or '_'")
            .about("the name that queries use")
            .required();
    Optional<String> by =
        index
            .matching("by", FIELD, FIELD_SHAPE)
            .about(
                "the document's field that a query selects by equality; without it, all documents"
                    + " are in one order, which one shard stores")
            .optional();
    Optional<Order> orderBy =
        index
            .properties("orderBy")
            .about("the document's field by which results are ordered, with its type")
            .check(
                fields -> order(fields).isPresent(),
                "one field with its type (number, text or time), as in {price: number}")
            .optional()
            .flatMap(ViewIndex::order);
    by.flatMap(problem).ifPresent(text -> index.problem("by", text));
    orderBy.map(Order::field).flatMap(problem).ifPresent(text -> index.problem("orderBy", text));
    if (!index.isDescribing() && by.isEmpty() && orderBy.isEmpty()) {
      index.problem("by", "an index needs 'by', 'orderBy' or both");
    }
    return new ViewIndex(name, by, orderBy);
  }

  private static Optional<Order> order(Map<String, String> fields) {
    if (fields.size() != 1) {
      return Optional.empty();
    }
    String field = fields.keySet().iterator().next();
    return Arrays.stream(FieldType.values())
        .filter(type -> type.text().equals(fields.get(field)) && FIELD.matcher(field).matches())
        .findFirst()
        .map(type -> new Order(field, type));
  }
}
