package io.byssus.views.spec;

import io.byssus.definitions.DefinitionName;
import io.byssus.runtime.config.Section;
import io.byssus.runtime.config.Setting;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.TableName;
import java.util.regex.Pattern;

/**
 * A table that a view reads.
 *
 * @param source the change source that captures it
 * @param table its name, as {@code DATABASE.TABLE}
 */
public record ViewTable(String source, String table) {
  private static final Pattern TABLE = Pattern.compile("[^.*]+[.][^.*]+");

  static Setting<String> read(Section spec, String key) {
    return spec.matching(key, TABLE, "DATABASE.TABLE, such as shop.orders");
  }

  /** The definition that captures it. */
  public DefinitionName input() {
    return new DefinitionName(ChangeSourceSpec.KIND.name(), source);
  }

  /** Its name. */
  public TableName name() {
    return TableName.parse(table);
  }
}
