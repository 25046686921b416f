package io.byssus.sinks;

import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.model.NamespaceNames;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.KeyExpression;
import io.byssus.tables.TableName;
import io.byssus.tables.ViewNames;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** This process' part of a generation of a sink. */
public final class SinkRun implements GenerationRun {
  private final SinkNames names;
  private final SinkSpec spec;
  private final SinkTarget target;
  private final DeadLetters deadLetters;
  private final SinkLoop loop;
  private volatile String unserved = "";

  private SinkRun(
      SinkNames names, SinkSpec spec, SinkTarget target, DeadLetters deadLetters, SinkLoop loop) {
    this.names = names;
    this.spec = spec;
    this.target = target;
    this.deadLetters = deadLetters;
    this.loop = loop;
  }

  /** Starts it; returns at once. */
  public static SinkRun start(RunnableGeneration generation, ReplayerContext context) {
    SinkSpec spec = (SinkSpec) generation.spec();
    SinkNames names = names(generation, context);
    int source = generation.inputs().get(spec.from());
    ViewNames view = new ViewNames(context.clusterName(), spec.from().name(), source);
    SinkTarget target = target(spec, names, source, context);
    DeadLetters deadLetters =
        new DeadLetterTopic(
            context.kafka(),
            names.deadLetters(),
            context.metrics().counter("byssus.sink.dead.letters", "sink", names.sink())::increment);
    SinkLoop loop =
        new SinkLoop(
            names.sink() + "-" + names.generation(),
            () -> consumer(context.kafka(), names.group()),
            spec.ofView()
                ? view.topics()
                : ChangeTopics.of(context.clusterName(), spec.from().name(), source),
            spec.ofView() ? view.documents()::equals : spec::carries,
            new BatchCarrier(target, deadLetters));
    loop.start();
    return new SinkRun(names, spec, target, deadLetters, loop);
  }

  private static SinkTarget target(
      SinkSpec spec, SinkNames names, int source, ReplayerContext context) {
    if (spec.target() instanceof SinkSpec.OpenSearch) {
      return OpenSearchTarget.of(spec, names, context.secrets());
    }
    if (spec.target() instanceof SinkSpec.Redis redis) {
      KeyExpression name = new KeyExpression(redis.key());
      RedisServer server =
          new RedisServer(redis, redis.passwordFile().map(context.secrets()), names.sink());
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

  /** Removes what a generation has left. */
  public static void remove(RunnableGeneration generation, ReplayerContext context) {
    SinkNames names = names(generation, context);
    SinkSpec spec = (SinkSpec) generation.spec();
    if (spec.target() instanceof SinkSpec.OpenSearch) {
      try (OpenSearchTarget target = OpenSearchTarget.of(spec, names, context.secrets())) {
        target.remove();
      }
    }
    SinkRemoval.remove(names, context);
  }

  private static SinkNames names(RunnableGeneration generation, ReplayerContext context) {
    return new SinkNames(
        context.clusterName(), generation.definition().name(), generation.number());
  }

  /** Opens a consumer of a group, as all that carries topics of a generation has one. */
  public static KafkaConsumer<byte[], byte[]> consumer(KafkaClients kafka, String group) {
    return consumer(kafka, group, Map.of());
  }

  /** The same with some settings replaced. */
  public static KafkaConsumer<byte[], byte[]> consumer(
      KafkaClients kafka, String group, Map<String, Object> own) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("group.id", group);
    settings.put("client.id", group);
    settings.put("isolation.level", "read_committed");
    settings.put("enable.auto.commit", false);
    settings.put("auto.offset.reset", "earliest");
    settings.put("allow.auto.create.topics", false);
    // Partitions that stay where they are go on while others move.
    settings.put("partition.assignment.strategy", CooperativeStickyAssignor.class.getName());
    settings.put("session.timeout.ms", 10_000);
    settings.put("heartbeat.interval.ms", 2_000);
    settings.put("max.poll.records", 2_000);
    settings.put("max.partition.fetch.bytes", 512 * 1024);
    settings.put("fetch.max.bytes", 16 * 1024 * 1024);
    settings.putAll(own);
    return new KafkaConsumer<>(
        kafka.with(settings), new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  @Override
  public void follow(GenerationState state) {
    unserved = state == GenerationState.SERVING ? target.serve(loop.report().complete()) : "";
  }

  @Override
  public GenerationReport report() {
    SinkReport report = loop.report();
    GenerationReport.Builder all =
        GenerationReport.newBuilder().addAllParts(report.parts()).setReady(report.ready());
    if (!unserved.isEmpty()) {
      all.addParts(unserved("aliases", unserved));
    }
    if (spec.target() instanceof SinkSpec.Namespaces) {
      report.complete().stream()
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
    loop.close();
    target.close();
    deadLetters.close();
  }
}
