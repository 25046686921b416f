package io.byssus.views.spec;

import io.byssus.runtime.config.OneOrMore;
import io.byssus.runtime.config.Section;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An index on the documents of a view. It has at least one field.
 *
 * @param each a list for whose every element the document is indexed. In the other fields, the
 *     list's name stands for the element
 * @param by the fields that a query selects by equality
 * @param orderBy the fields by which the selected documents are ordered
 * @param composite whether the definition uses a form that format 4 does not have
 */
public record ViewIndex(
    String name, Optional<String> each, List<String> by, List<Order> orderBy, boolean composite) {
  /** The limit for {@code by}, and for {@code orderBy}. */
  public static final int MAX_FIELDS = 8;

  private static final int MAX_INDEXES = 5;
  private static final Pattern NAME = Pattern.compile("[A-Za-z][\\w-]{0,62}");
  private static final Pattern FIELD = Pattern.compile("[^.]+([.][^.]+){0,19}");
  private static final String FIELD_SHAPE = "a field, such as country or customer.country";
  private static final Pattern ORDER =
      Pattern.compile(
          "(?<type>number|text|time)( +(?<direction>asc|desc))?( +nulls +(?<nulls>first|last))?");

  /** How the values of a field compare. */
  public enum FieldType {
    NUMBER,
    TEXT,
    TIME
  }

  /** The place of documents whose ordered field is missing or null. */
  public enum Nulls {
    FIRST,
    LAST,
    /** Last, in the encoding of format 4: the index is ordered by one field with just a type. */
    PLAIN
  }

  /** An ordered field. */
  public record Order(String field, FieldType type, boolean descending, Nulls nulls) {}

  /** The names that lead from a document to a field. */
  public static List<String> path(String field) {
    return List.of(field.split("[.]", -1));
  }

  /** The fields of {@code by}, followed by those of {@code orderBy}. */
  public List<String> fields() {
    return Stream.concat(by.stream(), orderBy.stream().map(Order::field)).toList();
  }

  /** Whether a field is the element of {@link #each}, or a part of it. */
  public boolean isInElement(String field) {
    return each.filter(list -> (field + ".").startsWith(list + ".")).isPresent();
  }

  /** Reads the indexes of a view. */
  static List<ViewIndex> readAll(Section spec, IndexedFields known) {
    List<ViewIndex> indexes =
        spec
            .sections("indexes", index -> read(index, known))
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

  private static ViewIndex read(Section settings, IndexedFields known) {
    String name =
        settings
            .matching("name", NAME, "a letter followed by up to 62 letters, digits, '-' or '_'")
            .about("the name that queries use")
            .required();
    Optional<String> each =
        settings
            .matching("each", FIELD, FIELD_SHAPE)
            .about(
                "a list field, such as tags. The document is indexed once per element. In 'by' and"
                    + " 'orderBy', the list's name means the element")
            .optional();
    List<String> by =
        OneOrMore.read(settings, "by", one -> one.matching("by", FIELD, FIELD_SHAPE))
            .about(
                "the document's fields that a query selects by equality; if omitted, one shard"
                    + " stores the whole index as one sorted list")
            .check(all -> all.size() <= MAX_FIELDS, "at most " + MAX_FIELDS + " fields")
            .orElse(List.of());
    List<Order> orderBy = readOrder(settings);
    boolean composite =
        settings.hasKey("each")
            || OneOrMore.isList(settings, "by")
            || OneOrMore.isList(settings, "orderBy")
            || orderBy.stream().anyMatch(order -> order.nulls() != Nulls.PLAIN);
    var index = new ViewIndex(name, each, by, orderBy, composite);
    index.check(settings, known);
    return index;
  }

  private static List<Order> readOrder(Section settings) {
    List<Map<String, String>> fields =
        OneOrMore.read(
                settings,
                "orderBy",
                one ->
                    one.properties("orderBy")
                        .check(
                            field -> order(field, true).isPresent(),
                            "one field with its type (number, text or time), as in {price: number},"
                                + " or a list of such, as in [{rank: number desc nulls first},"
                                + " {name: text}]"))
            .about("the document's fields by which results are ordered")
            .check(all -> all.size() <= MAX_FIELDS, "at most " + MAX_FIELDS + " fields")
            .orElse(List.of());
    return fields.stream().flatMap(field -> order(field, fields.size() == 1).stream()).toList();
  }

  private static Optional<Order> order(Map<String, String> setting, boolean only) {
    if (setting.size() != 1) {
      return Optional.empty();
    }
    String field = setting.keySet().iterator().next();
    Matcher words = ORDER.matcher(setting.get(field));
    if (!words.matches() || !FIELD.matcher(field).matches()) {
      return Optional.empty();
    }
    Nulls unstated = only && words.group("direction") == null ? Nulls.PLAIN : Nulls.LAST;
    return Optional.of(
        new Order(
            field,
            FieldType.valueOf(words.group("type").toUpperCase(Locale.ROOT)),
            "desc".equals(words.group("direction")),
            words.group("nulls") == null
                ? unstated
                : Nulls.valueOf(words.group("nulls").toUpperCase(Locale.ROOT))));
  }

  private void check(Section settings, IndexedFields known) {
    each.flatMap(known::listProblem).ifPresent(text -> settings.problem("each", text));
    List<String> fields = fields();
    for (int i = 0; i < fields.size(); i++) {
      String key = i < by.size() ? "by" : "orderBy";
      known.problem(this, fields.get(i)).ifPresent(text -> settings.problem(key, text));
    }
    if (orderBy.isEmpty() && OneOrMore.isOne(settings, "orderBy")) {
      // The invalid orderBy has been reported.
      return;
    }
    if (!settings.isDescribing() && fields.isEmpty()) {
      settings.problem("by", "an index needs 'by', 'orderBy' or both");
    } else if (each.isPresent() && fields.stream().noneMatch(this::isInElement)) {
      settings.problem(
          "each",
          "no field uses the element; name %1$s, or a field such as %1$s.id, in 'by' or 'orderBy'"
              .formatted(each.get()));
    }
  }
}
