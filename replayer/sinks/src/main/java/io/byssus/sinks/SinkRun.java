package io.byssus.sinks;

import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.model.NamespaceNames;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.replayer.OffsetBackup;
import io.byssus.replayer.streams.StreamsRemoval;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.KeyExpression;
import io.byssus.tables.TableName;
import io.byssus.tables.ViewNames;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** This process' part of a generation of a sink. */
public final class SinkRun implements GenerationRun {
  private final SinkNames names;
  private final SinkSpec spec;
  private final SinkTarget target;
  private final OffsetBackup backup;
  private final ResultSink sink;
  private volatile String unserved = "";

  private SinkRun(RunnableGeneration generation, ReplayerContext context) {
    spec = (SinkSpec) generation.spec();
    names = SinkNames.of(generation, context);
    int source = generation.inputs().get(spec.from());
    ViewNames view = new ViewNames(context.clusterName(), spec.from().name(), source);
    target = target(spec, names, source, context);
    backup = new OffsetBackup(context.kafka(), context.clusterName(), names.group());
    sink =
        new ResultSink(
            names.group(),
            backup,
            spec.ofView()
                ? view.topics()
                : ChangeTopics.of(context.clusterName(), spec.from().name(), source),
            spec.ofView() ? view.documents()::equals : spec::carries,
            measured -> target,
            names.deadLetters(),
            context.metrics().counter("byssus.sink.dead.letters", "sink", names.sink())::increment,
            context);
  }

  /** Starts it; returns at once. */
  public static SinkRun start(RunnableGeneration generation, ReplayerContext context) {
    SinkRun run = new SinkRun(generation, context);
    run.sink.start();
    return run;
  }

  private static SinkTarget target(
      SinkSpec spec, SinkNames names, int source, ReplayerContext context) {
    if (spec.target() instanceof SinkSpec.OpenSearch) {
      return OpenSearchTarget.of(spec, names, context.secrets());
    }
    if (spec.target() instanceof SinkSpec.Redis redis) {
      KeyExpression name = new KeyExpression(redis.key());
      RedisServer server = new RedisServer(redis, context.secrets()::apply, names.sink());
      return redis.mode() == SinkSpec.RedisMode.WRITE
          ? new RedisRows(server, name, names.sink(), source)
          : new CacheInvalidation(server, name, redis.fillTime());
    }
    if (spec.target() instanceof SinkSpec.Memcached memcached) {
      return new CacheInvalidation(
          new MemcachedServers(memcached.addresses()),
          new KeyExpression(memcached.key()),
          memcached.fillTime());
    }
    return new NamespaceTarget(context.client(), names::namespace);
  }

  /** Removes what a generation has left. May be repeated, and run by several replayers at once. */
  public static void remove(RunnableGeneration generation, ReplayerContext context) {
    SinkNames names = SinkNames.of(generation, context);
    SinkSpec spec = (SinkSpec) generation.spec();
    if (spec.target() instanceof SinkSpec.OpenSearch) {
      try (OpenSearchTarget target = OpenSearchTarget.of(spec, names, context.secrets())) {
        target.remove();
      }
    }
    List<String> namespaces =
        context.client().admin().listNamespaces().stream()
            .map(namespace -> namespace.settings().name())
            .filter(name -> name.startsWith(names.namespacePrefix()))
            .toList();
    StreamsRemoval.remove(context, names.group(), List.of(names.group()), namespaces);
  }

  @Override
  public void follow(GenerationState state) {
    unserved = state == GenerationState.SERVING ? target.serve(sink.complete()) : "";
  }

  @Override
  public GenerationReport report() {

    // Read first, so that a ready report names every table.
    boolean ready = sink.ready();
    GenerationReport.Builder all =
        GenerationReport.newBuilder().addAllParts(sink.parts()).setReady(ready);
    List<String> missed = backup.warnings();
    if (!missed.isEmpty()) {
      all.addParts(
          PartStatus.newBuilder().setPart("offsets").setRunning(true).addAllWarnings(missed));
    }
    if (!unserved.isEmpty()) {
      all.addParts(unserved("aliases", unserved));
    }
    if (spec.target() instanceof SinkSpec.Namespaces) {
      sink.complete().stream()
          .sorted(Comparator.comparing(TableName::toString))
          .forEach(table -> serve(table, spec.served(names.sink(), table), all));
    }
    return all.build();
  }

  private void serve(TableName table, String served, GenerationReport.Builder all) {
    problem(served, all.getNamespacesMap())
        .ifPresentOrElse(
            why -> all.addParts(unserved(table + " name", why)),
            () -> all.putNamespaces(served, names.namespace(table)));
  }

  private static Optional<String> problem(String served, Map<String, String> others) {
    return others.containsKey(served)
        ? Optional.of(
            "another table is served as " + served + " too; put {database} into namespaces.name")
        : NamespaceNames.problem(served).map(why -> "the name to serve it under " + why);
  }

  private static PartStatus unserved(String part, String why) {
    return PartStatus.newBuilder().setPart(part).setError(why).build();
  }

  @Override
  public void close() {
    sink.close();
  }
}
