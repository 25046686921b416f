package io.byssus.sinks.kind;

import io.byssus.definitions.ConnectionSettings;
import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionKind.DeadLetterRecovery;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.Endpoints;
import io.byssus.definitions.Needs;
import io.byssus.keys.TableName;
import io.byssus.model.Alert;
import io.byssus.proto.definitions.v1.Endpoint;
import io.byssus.runtime.config.Section;
import io.byssus.sinks.SinkSpec;
import io.byssus.sinks.TargetSpec;
import io.byssus.sinks.memcached.MemcachedSpec;
import io.byssus.sinks.namespaces.NamespacesSpec;
import io.byssus.sinks.opensearch.OpenSearchSpec;
import io.byssus.sinks.redis.RedisSpec;
import io.byssus.sinks.webhook.WebhookSpec;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.DerivedTable;
import io.byssus.tables.TableInput;
import io.byssus.tables.TablePattern;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Reads and checks the definitions of sinks. */
public final class SinkKind implements DefinitionKind<SinkSpec> {
  public static final DefinitionKind<SinkSpec> KIND = new SinkKind();

  /** The reader of each target, by the key of its block. */
  private static final Map<String, Function<Section, TargetSpec>> TARGETS =
      Map.of(
          MemcachedSpec.KEY, MemcachedSpec::read,
          NamespacesSpec.KEY, NamespacesSpec::read,
          OpenSearchSpec.KEY, OpenSearchSpec::read,
          RedisSpec.KEY, RedisSpec::read,
          WebhookSpec.KEY, WebhookSpec::read);

  private static final String SOURCE = ChangeSourceSpec.KIND.name();

  private SinkKind() {}

  @Override
  public String name() {
    return "Sink";
  }

  @Override
  public DeadLetterRecovery deadLetters() {
    return DeadLetterRecovery.REPLAY;
  }

  @Override
  public Optional<VerifyOperation> verification() {
    return Optional.of(
        new VerifyOperation(
            "A verification reads every row from the database and compares it with its copy.",
            "byssus changes verify"));
  }

  @Override
  public SinkSpec read(Section spec) {
    spec.about(
        "writes captured changes, or the results of a definition, to Byssus namespaces, OpenSearch,"
            + " Redis, Memcached or a webhook");
    Optional<String> source = TableInput.setting(spec, "from").optional();
    Optional<DefinitionName> from =
        source.flatMap(text -> TableInput.reference(spec, "from", text));
    Optional<String> view = spec.reference("view", TableInput.VIEW).optional();
    if (source.isPresent() == view.isPresent()) {
      spec.problem(
          source.isPresent() ? "view" : "from",
          source.isPresent()
              ? "only one of 'from' and 'view' may be set"
              : "missing: set 'from' to a change source, or to results such as Segment/NAME");
    }
    List<String> tables =
        TablePattern.tables(spec, "tables")
            .about("the tables to write, by default all; * matches any characters")
            .orElse(List.of());
    TargetSpec target = spec.oneSection(TARGETS, Map.of()).orElse(NamespacesSpec.DEFAULT);
    if (view.isPresent() && !tables.isEmpty()) {
      spec.problem("tables", "is only allowed with 'from': a view is always written in full");
    }
    if (view.isPresent() && !target.isOutside()) {
      spec.problem("view", "is already readable as a namespace; choose another target");
    }
    Optional<TableInput> results = from.filter(TableInput::isDerived).map(TableInput::derived);
    if (results.isPresent() && !tables.isEmpty()) {
      spec.problem(
          "tables", "is only allowed with a change source: " + results.get() + " is one table");
    }
    if (results.isPresent() && !target.isOutside()) {
      spec.problem(
          "from", results.get() + " is already readable as a namespace; choose another target");
    }
    return new SinkSpec(
        view.map(name -> new DefinitionName(TableInput.VIEW, name))
            .or(() -> from)
            .orElseGet(() -> new DefinitionName(SOURCE, "")),
        tables,
        target);
  }

  @Override
  public Needs needs(String name, SinkSpec spec) {
    Needs needs = new Needs();
    spec.derived().ifPresent(table -> needs.readsResults(table.from()));
    spec.target().addNeeds(name, spec, needs);
    return needs;
  }

  @Override
  public List<Alert> alerts() {
    return List.of(Alert.LAG, Alert.STALENESS, Alert.SILENCE, Alert.DEAD_LETTERS);
  }

  @Override
  public List<Endpoint> reads(SinkSpec spec) {
    List<String> tables = spec.tables().isEmpty() ? List.of("*.*") : spec.tables();
    return spec.derived().isPresent() ? List.of() : Endpoints.tables(spec.from().name(), tables);
  }

  @Override
  public List<Endpoint> writes(String name, SinkSpec spec) {
    return spec.target().endpoints();
  }

  @Override
  public Optional<ConnectionSettings> connection(SinkSpec spec) {
    return spec.target().connection();
  }

  @Override
  public List<String> conflicts(SinkSpec spec, SinkSpec running) {
    return spec.target().conflicts(running.target());
  }

  @Override
  public boolean writesOutside(SinkSpec spec) {
    return spec.target().isOutside();
  }

  @Override
  public void check(String name, SinkSpec value, Section spec) {
    value.target().check(name, value, spec);
  }

  @Override
  public List<String> warnings(SinkSpec spec, Map<DefinitionName, Object> inputs) {
    if (spec.target().needsEveryChange() && inputs.get(spec.from()) instanceof DerivedTable) {
      return DerivedTable.skippedChanges(spec.from(), inputs.get(spec.from()));
    }
    return inputs.get(spec.from()) instanceof ChangeSourceSpec captured
        ? spec.tables().stream()
            .filter(table -> !TablePattern.isPattern(table))
            .filter(table -> !captured.captures(TableName.parse(table)))
            .map(table -> spec.from() + " does not capture " + table)
            .toList()
        : List.of();
  }
}
