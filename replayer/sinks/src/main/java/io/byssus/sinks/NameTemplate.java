package io.byssus.sinks;

import io.byssus.keys.TableName;
import io.byssus.model.NamespaceNames;
import io.byssus.runtime.config.Section;
import io.byssus.tables.TablePattern;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The names under which a target serves a sink's tables.
 *
 * @param text contains the placeholders {@code {table}} and {@code {database}}. If it is empty, a
 *     name is the sink's, followed by a hyphen and the table's name for a captured table
 */
public record NameTemplate(String text) {
  private static final Pattern SYNTAX = Pattern.compile("(?:[a-z0-9-]|[{](?:table|database)[}])+");

  /** Reads an optional setting. */
  public static NameTemplate read(Section block, String key, String about) {
    return new NameTemplate(
        block
            .matching(
                key,
                SYNTAX,
                "a name made of a-z, 0-9, hyphens and the placeholders {table} and {database}")
            .about(about)
            .orElse(""));
  }

  /** Converts the name of a database or table into its part of a served name. */
  public static String part(String text) {
    return text.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9-]", "-");
  }

  /** The name under which a table is served. */
  public String served(String name, SinkSpec sink, TableName table) {
    return fill(name, sink, part(table.database()), part(table.table()));
  }

  /**
   * The served name for an entry of {@code tables}. For a pattern, the common prefix of the names
   * followed by {@code *}, because tables that are created later are served too.
   */
  public String servedPattern(String name, SinkSpec sink, String tables) {
    if (!TablePattern.isPattern(tables)) {
      return served(name, sink, TableName.parse(tables));
    }
    String database = tables.substring(0, tables.indexOf('.'));
    String served = fill(name, sink, TablePattern.isPattern(database) ? "*" : part(database), "*");
    return served.substring(0, served.indexOf('*') + 1);
  }

  private String fill(String name, SinkSpec sink, String database, String table) {
    String standard = sink.derived().isPresent() ? name : name + "-{table}";
    return (text.isEmpty() ? standard : text)
        .replace("{database}", database)
        .replace("{table}", table);
  }

  /**
   * Reports the tables that would have the same name, or an invalid one.
   *
   * @param key the template's setting
   */
  public void check(String name, SinkSpec sink, String key, Consumer<String> problems) {
    if (sink.derived().isPresent()) {
      return;
    }
    List<String> tables =
        sink.tables().stream().filter(table -> !TablePattern.isPattern(table)).toList();
    boolean several = tables.size() != 1 || sink.tables().size() != 1;
    if (several && !text.isEmpty() && !text.contains("{table}")) {
      problems.accept(key + " must contain {table}, so that each table has its own name");
      return;
    }
    Map<String, String> served = new HashMap<>();
    for (String table : tables) {
      String own = served(name, sink, TableName.parse(table));
      String other = served.putIfAbsent(own, table);
      if (other != null && !other.equals(table)) {
        problems.accept(
            "%s and %s would both be served as %s; add {database} to the name so that the two differ"
                .formatted(other, table, own));
      }
      NamespaceNames.problem(own)
          .ifPresent(
              why -> problems.accept("the name for " + table + " " + why + "; set a shorter name"));
    }
  }
}
