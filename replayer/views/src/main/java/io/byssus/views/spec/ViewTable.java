package io.byssus.views.spec;

import io.byssus.definitions.DefinitionName;
import io.byssus.keys.TableName;
import io.byssus.runtime.config.Section;
import io.byssus.runtime.config.Setting;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.TableInput;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A table that a view reads. Both texts are stored in layouts. For the results of a definition both
 * are {@code KIND/NAME}, which no change source can be named.
 *
 * @param source the change source that captures it
 * @param table its name, as {@code DATABASE.TABLE}
 */
public record ViewTable(String source, String table) {
  /** Lets reading continue after a table was reported as invalid. */
  static final ViewTable INVALID = new ViewTable("", "a.a");

  private static final String CAPTURED = "[^.*]+[.][^.*]+";
  private static final Pattern ROOT = Pattern.compile(CAPTURED);
  private static final Pattern JOINED = Pattern.compile(CAPTURED + "|[^.*]+/[^.*]+");

  static Setting<String> readRoot(Section spec, String key) {
    return spec.matching(key, ROOT, "DATABASE.TABLE, such as shop.orders");
  }

  static Setting<String> readJoined(Section spec, String key) {
    return spec.matching(
        key, JOINED, "DATABASE.TABLE, such as shop.orders, or KIND/NAME, such as Segment/planners");
  }

  /** Whether a setting's text is meant as {@code KIND/NAME}. A table's name can have a slash. */
  public static boolean namesResults(String text) {
    return text.contains("/") && !text.contains(".");
  }

  /** The results that a setting names; empty after a problem was reported. */
  static Optional<ViewTable> results(Section spec, String key, String text) {
    Optional<DefinitionName> input = TableInput.reference(spec, key, text);
    if (input.isPresent() && !TableInput.isDerived(input.get())) {
      spec.problem(
          key,
          "a change source has several tables; write 'from: %s' and name a table as DATABASE.TABLE"
              .formatted(input.get().name()));
      return Optional.empty();
    }
    return input.map(TableInput::derived).map(String::valueOf).map(id -> new ViewTable(id, id));
  }

  /** Whether it consists of the results of a definition. */
  public boolean isDerived() {
    return namesResults(source) && source.equals(table);
  }

  /** The definition that captures or computes it. */
  public DefinitionName input() {
    return isDerived()
        ? TableInput.parse(source)
        : new DefinitionName(ChangeSourceSpec.KIND.name(), source);
  }

  /** Its name among the topics of {@link #input}. */
  public TableName name() {
    return isDerived() ? TableInput.derived(input()).table() : TableName.parse(table);
  }
}
