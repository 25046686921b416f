package io.byssus.sinks.namespaces;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.byssus.clustermap.health.PartStates;
import io.byssus.definitions.ConnectionSettings;
import io.byssus.definitions.Needs;
import io.byssus.engine.OffsetBackup;
import io.byssus.engine.feed.NamespaceTarget;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.keys.TableName;
import io.byssus.model.NamespaceNames;
import io.byssus.proto.definitions.v1.Endpoint;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.runtime.config.Section;
import io.byssus.sinks.NameTemplate;
import io.byssus.sinks.RowTargetSpec;
import io.byssus.sinks.SinkGeneration;
import io.byssus.sinks.SinkInput;
import io.byssus.sinks.SinkNames;
import io.byssus.sinks.SinkSpec;
import io.byssus.sinks.TargetSpec;
import io.byssus.sinks.TopicHistory;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Copies each table into a namespace of this cluster.
 *
 * @param template the names under which the namespaces are served
 */
public record NamespacesSpec(NameTemplate template) implements RowTargetSpec {
  /** The key of its block in a definition. */
  public static final String KEY = "namespaces";

  /** The target of a sink that names none. */
  public static final NamespacesSpec DEFAULT = new NamespacesSpec(new NameTemplate(""));

  /** Reads its block. */
  public static NamespacesSpec read(Section r) {
    r.about("copies each table into its own Byssus namespace, with the rows as JSON");
    return new NamespacesSpec(
        NameTemplate.read(
            r,
            "name",
            "the name of each namespace; by default the sink's name followed by -{table}"));
  }

  @Override
  public boolean hasMirrors() {
    return true;
  }

  @Override
  public void check(String name, SinkSpec sink, Section spec) {
    template.check(name, sink, "name", problem -> spec.problem(KEY, problem));
  }

  @Override
  public void addNeeds(String name, SinkSpec sink, Needs needs) {
    for (String tables : sink.tables().isEmpty() ? List.of("*.*") : sink.tables()) {
      needs.serves(template.servedPattern(name, sink, tables));
    }
  }

  @Override
  public List<Endpoint> endpoints() {
    return List.of();
  }

  @Override
  public boolean canSleep() {
    return true;
  }

  @Override
  public boolean isOutside() {
    return false;
  }

  @Override
  public Optional<ConnectionSettings> connection() {
    return Optional.empty();
  }

  @Override
  public List<String> conflicts(TargetSpec running) {
    return List.of();
  }

  @Override
  public Optional<CopyOpener> copies() {
    return Optional.of(
        (sink, source, table, keyNames) ->
            new NamespaceMirror(sink.context().client().namespace(sink.names().namespace(table))));
  }

  @Override
  public void requireUnshared(SinkGeneration sink) {}

  @Override
  public void checkLogin(String sink, UnaryOperator<String> secrets) {}

  @Override
  public SinkTarget writer(
      SinkGeneration sink, SinkInput input, TopicHistory history, OffsetBackup offsets) {
    return new NamespaceTarget(sink.context().client(), sink.names()::namespace);
  }

  @Override
  public String servingPart() {
    return KEY;
  }

  @Override
  public void reportNamespaces(
      SinkGeneration sink, Set<TableName> complete, GenerationReport.Builder report) {
    complete.stream()
        .sorted(Comparator.comparing(TableName::toString))
        .collect(
            groupingBy(
                table -> template.served(sink.names().sink(), sink.spec(), table),
                TreeMap::new,
                toList()))
        .forEach((name, tables) -> serve(sink.names(), name, tables, report));
  }

  @Override
  public void removeOutside(SinkGeneration sink) {}

  /**
   * A name that several tables would have is requested for none. The control plane never takes a
   * name from a generation that serves, so it stays with the table that had it first.
   */
  private static void serve(
      SinkNames names, String name, List<TableName> tables, GenerationReport.Builder all) {
    Optional<String> problem =
        tables.size() > 1
            ? Optional.of(
                ("the tables %s would all be served as %s, but a namespace can hold only one table."
                        + " If one of the tables already uses this name, it keeps the name. Add"
                        + " {database} to namespaces.name, or use separate sinks")
                    .formatted(tables, name))
            : NamespaceNames.problem(name).map(why -> "the namespace name for this table " + why);
    problem.ifPresentOrElse(
        why ->
            all.addParts(
                PartStates.failing(
                    tables.get(0) + " name", Role.AUXILIARY, Reason.NAME_CONFLICT, why)),
        () -> all.putNamespaces(name, names.namespace(tables.get(0))));
  }
}
