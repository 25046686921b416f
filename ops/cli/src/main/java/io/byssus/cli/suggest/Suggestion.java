package io.byssus.cli.suggest;

import io.byssus.definitions.yaml.Definitions;
import io.byssus.keys.TableName;
import io.byssus.model.ByssusException;
import io.byssus.model.NamespaceNames;
import io.byssus.runtime.config.ConfigException;
import io.byssus.runtime.config.Spelling;
import io.byssus.sinks.NameTemplate;
import io.byssus.tables.origin.Table;
import io.byssus.views.spec.ViewJoin;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/** The definitions for the tables of a database that capture accepts. */
final class Suggestion {
  private static final int MAX_NAME_LENGTH = 24;

  /** The namespaces that the control plane accepts for one definition. */
  private static final int MAX_MIRRORS = 1_000;

  private final String source;
  private final SortedMap<String, Table> tables;
  private final DefinitionWriter yaml;
  private final Notes notes;
  private final Set<String> namespaces = new HashSet<>();

  /** Continues {@code yaml}, which has the change source. */
  Suggestion(String source, SortedMap<String, Table> tables, DefinitionWriter yaml, Notes notes) {
    this.source = source;
    this.tables = tables;
    this.yaml = yaml;
    this.notes = notes;
  }

  /** Converts the name of a database or table into that of a definition. */
  static String name(String text, String fallback) {
    String name =
        text.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-").replaceFirst("^[^a-z]+", "");
    name = name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH)).replaceFirst("-$", "");
    return name.isEmpty() ? fallback : name;
  }

  String write(List<String> views) {
    List<String> roots = views.stream().map(this::find).distinct().toList();
    addMirrors();
    roots.forEach(this::addView);
    int needed = neededBy(views).size();
    if (!views.isEmpty() && needed < tables.size()) {
      notes.add(
          "the source captures %d tables, but the views need only %d; --only-views leaves out the others"
              .formatted(tables.size(), needed));
    }
    try {
      Definitions.read(yaml.toString());
    } catch (ConfigException e) {
      notes.add(
          "apply will refuse this output; select fewer tables or views: "
              + e.problems().get(0).text());
    }
    return yaml.toString();
  }

  /** The tables that the views of these tables read. */
  SortedSet<String> neededBy(List<String> views) {
    SortedSet<String> needed = new TreeSet<>();
    for (String view : views) {
      String root = find(view);
      needed.add(root);
      addTables(new JoinPlanner(tables, unreported -> {}).plan(root), needed);
    }
    return needed;
  }

  private static void addTables(List<ViewJoin> joins, Set<String> found) {
    for (ViewJoin join : joins) {
      found.add(join.table().table());
      addTables(join.joins(), found);
    }
  }

  private void addMirrors() {
    boolean ambiguous =
        tables.keySet().stream().map(table -> TableName.parse(table).table()).distinct().count()
            < tables.size();
    List<String> mirrored = new ArrayList<>();
    List<String> notMirrored = new ArrayList<>();
    for (String table : tables.keySet()) {
      String namespace =
          source + "-" + NameTemplate.part(ambiguous ? table : TableName.parse(table).table());
      (NamespaceNames.problem(namespace).isEmpty() && namespaces.add(namespace)
              ? mirrored
              : notMirrored)
          .add(table);
    }
    notes.list(
        "not mirrored, because the namespace's name would be too long or taken; add sinks for them",
        notMirrored);
    if (mirrored.size() > MAX_MIRRORS) {
      notes.add(
          "no sink is printed, because %d tables exceed its limit of %d mirrors; select fewer with --tables or --only-views"
              .formatted(mirrored.size(), MAX_MIRRORS));
    } else if (!mirrored.isEmpty()) {
      yaml.begin("Sink", source)
          .line("from: %s", source)
          .list("tables", notMirrored.isEmpty() ? List.of() : mirrored);
      if (ambiguous) {
        yaml.line("namespaces: {name: %s}", source + "-{database}-{table}");
      }
    }
  }

  private void addView(String table) {
    String base = name(TableName.parse(table).table(), "view");
    String view = base;
    for (int number = 2; !namespaces.add(view); number++) {
      view = base + "-" + number;
    }
    List<ViewJoin> joins = new JoinPlanner(tables, notes::detail).plan(table);
    yaml.begin("View", view).line("from: %s", source).line("table: %s", table).joins("", joins);
    if (joins.isEmpty()) {
      notes.detail("the view " + view + " has no joins; add those that have no foreign key");
    } else if (joins.stream().anyMatch(ViewJoin::many)) {
      notes.detail(
          "the lists in the view %s are complete, and a document over 1 MiB becomes an error; remove the joins of very long lists, or set their 'limit'"
              .formatted(view));
    }
  }

  private String find(String wanted) {
    if (tables.containsKey(wanted)) {
      return wanted;
    }
    List<String> found =
        tables.keySet().stream()
            .filter(
                table ->
                    table.equalsIgnoreCase(wanted)
                        || TableName.parse(table).table().equalsIgnoreCase(wanted))
            .toList();
    if (found.size() == 1) {
      return found.get(0);
    }
    List<String> names =
        tables.keySet().stream()
            .map(table -> wanted.contains(".") ? table : TableName.parse(table).table())
            .toList();
    throw ByssusException.invalid(
        "--view",
        found.isEmpty()
            ? wanted
                + " is not a captured table"
                + Spelling.nearest(wanted, names)
                    .map(near -> "; did you mean " + near + "?")
                    .orElse("")
            : wanted + " is ambiguous; write one of " + found);
  }
}
