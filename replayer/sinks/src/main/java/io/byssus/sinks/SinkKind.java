package io.byssus.sinks;

import io.byssus.definitions.ConnectionSettings;
import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.Endpoints;
import io.byssus.definitions.Needs;
import io.byssus.model.Alert;
import io.byssus.model.NamespaceNames;
import io.byssus.proto.definitions.v1.Endpoint;
import io.byssus.runtime.config.Section;
import io.byssus.sinks.SinkSpec.Memcached;
import io.byssus.sinks.SinkSpec.Named;
import io.byssus.sinks.SinkSpec.Namespaces;
import io.byssus.sinks.SinkSpec.OpenSearch;
import io.byssus.sinks.SinkSpec.Redis;
import io.byssus.sinks.SinkSpec.Target;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableName;
import io.byssus.tables.TablePattern;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Reads and checks the definitions of sinks. */
final class SinkKind implements DefinitionKind<SinkSpec> {
  private static final String SOURCE = ChangeSourceSpec.KIND.name();
  private static final String OPEN_SEARCH = "openSearch";

  @Override
  public String name() {
    return "Sink";
  }

  @Override
  public SinkSpec read(Section spec) {
    spec.about(
        "writes captured changes, or the results of a definition, to Byssus namespaces, OpenSearch,"
            + " Redis, Memcached or a webhook");
    Optional<String> source = TableInput.setting(spec, "from").optional();
    Optional<DefinitionName> from =
        source.flatMap(text -> TableInput.reference(spec, "from", text));
    Optional<String> view = spec.reference("view", SinkSpec.VIEW).optional();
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
    Map<String, Function<Section, Target>> targets =
        Map.of(
            "namespaces",
            Namespaces::read,
            "redis",
            Redis::read,
            "memcached",
            Memcached::read,
            WebhookSpec.KEY,
            WebhookSpec::read,
            OPEN_SEARCH,
            OpenSearch::read);
    Target target = spec.oneSection(targets, Map.of()).orElse(new Namespaces(""));
    if (view.isPresent() && !tables.isEmpty()) {
      spec.problem("tables", "is only allowed with 'from': a view is always written in full");
    }
    if (view.isPresent() && target instanceof Namespaces) {
      spec.problem("view", "is already readable as a namespace; choose another target");
    }
    Optional<TableInput> results = from.filter(TableInput::isDerived).map(TableInput::derived);
    if (results.isPresent() && !tables.isEmpty()) {
      spec.problem(
          "tables", "is only allowed with a change source: " + results.get() + " is one table");
    }
    if (results.isPresent() && target instanceof Namespaces) {
      spec.problem(
          "from", results.get() + " is already readable as a namespace; choose another target");
    }
    return new SinkSpec(
        view.map(name -> new DefinitionName(SinkSpec.VIEW, name))
            .or(() -> from)
            .orElseGet(() -> new DefinitionName(SOURCE, "")),
        tables,
        target,
        source.filter(text -> text.contains("/")).isPresent());
  }

  @Override
  public Needs needs(String name, SinkSpec spec) {
    return SinkNeeds.of(name, spec);
  }

  @Override
  public List<Alert> alerts() {
    return List.of(Alert.LAG, Alert.SILENCE, Alert.DEAD_LETTERS);
  }

  @Override
  public List<Endpoint> reads(SinkSpec spec) {
    List<String> tables = spec.tables().isEmpty() ? List.of("*.*") : spec.tables();
    return spec.derived().isPresent() ? List.of() : Endpoints.tables(spec.from().name(), tables);
  }

  @Override
  public List<Endpoint> writes(String name, SinkSpec spec) {
    if (spec.target() instanceof OpenSearch search) {
      return List.of(Endpoints.of("opensearch", search.url()));
    } else if (spec.target() instanceof Redis redis) {
      return List.of(Endpoints.of("redis", redis.address().toString()));
    } else if (spec.target() instanceof Memcached cache) {
      return cache.addresses().stream()
          .map(at -> Endpoints.of("memcached", at.toString()))
          .toList();
    } else if (spec.target() instanceof WebhookSpec webhook) {
      return List.of(Endpoints.of(WebhookSpec.KEY, webhook.address()));
    }
    return List.of();
  }

  /** A target at another address lacks the rows, so only a login changes in place. */
  @Override
  public Optional<ConnectionSettings> connection(SinkSpec spec) {
    if (spec.target() instanceof OpenSearch) {
      return login(OPEN_SEARCH, "url", "user", "passwordFile", "certificateFile");
    } else if (spec.target() instanceof Redis) {
      return login("redis", "address", "user", "passwordFile", "tls");
    } else if (spec.target() instanceof WebhookSpec) {
      return login(WebhookSpec.KEY, "url", "secretFile", "certificateFile");
    }
    return Optional.empty();
  }

  private static Optional<ConnectionSettings> login(String block, String server, String... login) {
    return Optional.of(new ConnectionSettings(block, List.of(login), List.of(), List.of(server)));
  }

  @Override
  public Map<String, Integer> settingFormats(SinkSpec spec) {
    Map<String, Integer> formats = new HashMap<>();
    if (spec.namesKind()) {
      formats.put("from", TableInput.FORMAT);
    }
    if (spec.target() instanceof WebhookSpec) {
      formats.put(WebhookSpec.KEY, TableInput.FORMAT);
    }
    return formats;
  }

  @Override
  public List<String> conflicts(SinkSpec spec, SinkSpec running) {
    return spec.target() instanceof Redis redis
            && running.target() instanceof Redis other
            && redis.mode() != other.mode()
            && redis.address().equals(other.address())
            && redis.key().equals(other.key())
        ? List.of(
            "redis.mode: a generation of this sink runs with the other mode on the same keys, so"
                + " one would delete the rows that the other writes; choose another 'key', or"
                + " delete the sink and its keys first")
        : List.of();
  }

  @Override
  public boolean writesOutside(SinkSpec spec) {
    return !(spec.target() instanceof Namespaces);
  }

  @Override
  public void check(String name, SinkSpec value, Section spec) {
    WebhookSpec.checkTables(value, spec);
    if (!(value.target() instanceof Named named) || value.derived().isPresent()) {
      return;
    }
    String target = named instanceof OpenSearch ? OPEN_SEARCH : "namespaces";
    List<String> tables =
        value.tables().stream().filter(table -> !TablePattern.isPattern(table)).toList();
    boolean several = tables.size() != 1 || value.tables().size() != 1;
    if (several && !named.name().isEmpty() && !named.name().contains("{table}")) {
      spec.problem(
          target,
          (named instanceof OpenSearch ? "index" : "name")
              + " must contain {table}, so that each table has its own name");
      return;
    }
    Map<String, String> served = new HashMap<>();
    for (String table : tables) {
      String own = value.served(name, TableName.parse(table));
      String other = served.putIfAbsent(own, table);
      if (other != null && !other.equals(table)) {
        spec.problem(
            target,
            other
                + " and "
                + table
                + " would both be served as "
                + own
                + "; add {database} to the name so that the two differ");
      }
      NamespaceNames.problem(own)
          .ifPresent(
              problem ->
                  spec.problem(
                      target, "the name for " + table + " " + problem + "; set a shorter name"));
    }
  }

  @Override
  public List<String> warnings(SinkSpec spec, Map<DefinitionName, Object> inputs) {
    return inputs.get(spec.from()) instanceof ChangeSourceSpec captured
        ? spec.tables().stream()
            .filter(table -> !TablePattern.isPattern(table))
            .filter(table -> !captured.captures(TableName.parse(table)))
            .map(table -> spec.from() + " does not capture " + table)
            .toList()
        : List.of();
  }
}
