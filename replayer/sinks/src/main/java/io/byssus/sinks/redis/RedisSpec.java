package io.byssus.sinks.redis;

import io.byssus.client.definitions.GenerationDescription;
import io.byssus.definitions.ConnectionSettings;
import io.byssus.definitions.Endpoints;
import io.byssus.definitions.Needs;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.TakeOverRequiredException;
import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.engine.OffsetBackup;
import io.byssus.engine.feed.CacheInvalidation;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.verify.TargetCopy;
import io.byssus.keys.KeyExpression;
import io.byssus.keys.TableName;
import io.byssus.proto.definitions.v1.Endpoint;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.config.Section;
import io.byssus.runtime.kafka.Topics;
import io.byssus.sinks.CacheSettings;
import io.byssus.sinks.RowTargetSpec;
import io.byssus.sinks.SinkGeneration;
import io.byssus.sinks.SinkInput;
import io.byssus.sinks.SinkNames;
import io.byssus.sinks.SinkSpec;
import io.byssus.sinks.TargetSpec;
import io.byssus.sinks.TopicHistory;
import io.byssus.sinks.TopicKeys;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.SnapshotRequests;
import io.byssus.tables.TableInput;
import io.byssus.tables.origin.SecretFile;
import io.byssus.tables.origin.Tls;
import io.byssus.tables.types.FieldUses;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.errors.InterruptException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores rows in Redis, or deletes the cached copies of changed rows from it.
 *
 * @param address where it listens
 * @param user who logs in; empty: Redis' default user
 * @param passwordFile a file with the password, in the replayers' folder for secrets; empty: none
 * @param key the name of each row there, in CEL; see {@link KeyExpression}
 * @param mode what is written
 * @param fillTime with {@link Mode#INVALIDATE}: how long a reader may take from reading the
 *     database to writing the cache
 * @param tls empty for unencrypted connections
 */
public record RedisSpec(
    HostPort address,
    Optional<String> user,
    Optional<String> passwordFile,
    String key,
    Mode mode,
    Duration fillTime,
    Optional<Tls> tls)
    implements RowTargetSpec {
  /** The key of its block in a definition. */
  public static final String KEY = "redis";

  private static final Logger log = LoggerFactory.getLogger(RedisSpec.class);

  /** What the sink does with a changed row. */
  public enum Mode {
    /** Stores the row. */
    WRITE,
    /** Deletes the copy that an application has cached. */
    INVALIDATE
  }

  /** Reads its block. */
  public static RedisSpec read(Section r) {
    r.about("writes changed rows to Redis, or deletes their cached copies from Redis");
    return new RedisSpec(
        r.address("address").about("the address of Redis").required(),
        r.string("user").about("the user name, by default Redis's default user").optional(),
        SecretFile.password(r).optional(),
        CacheSettings.key(r),
        r.oneOf("mode", Mode.class)
            .about("write: store the rows in Redis; invalidate: delete the keys of changed rows")
            .orElse(Mode.WRITE),
        CacheSettings.fillTime(r),
        Tls.of(r));
  }

  @Override
  public void check(String name, SinkSpec sink, Section spec) {}

  @Override
  public void addNeeds(String name, SinkSpec sink, Needs needs) {
    needs.connection(address.toString(), passwordFile, tls.flatMap(Tls::certificateFile));
  }

  @Override
  public List<Endpoint> endpoints() {
    return List.of(Endpoints.of(KEY, address.toString()));
  }

  /** A sink that writes rows must notice that Redis has restarted and lost them. */
  @Override
  public boolean canSleep() {
    return mode != Mode.WRITE;
  }

  @Override
  public boolean isOutside() {
    return true;
  }

  @Override
  public Optional<ConnectionSettings> connection() {
    return Optional.of(
        new ConnectionSettings(
            KEY, List.of("user", "passwordFile", "tls"), List.of(), List.of("address")));
  }

  @Override
  public List<String> conflicts(TargetSpec running) {
    return running instanceof RedisSpec other
            && mode != other.mode
            && address.equals(other.address)
            && key.equals(other.key)
        ? List.of(
            "redis.mode: a generation of this sink runs with the other mode on the same keys, so"
                + " one would delete the rows that the other writes; choose another 'key', or"
                + " delete the sink and its keys first")
        : List.of();
  }

  @Override
  public Optional<CopyOpener> copies() {
    return mode == Mode.WRITE ? Optional.of(this::openCopy) : Optional.empty();
  }

  @Override
  public void requireUnshared(SinkGeneration sink) {
    if (mode == Mode.INVALIDATE) {
      throw CacheInvalidation.sharedCache();
    }
    try (RedisServer server = server(sink)) {
      Optional<String> foreign =
          RedisKeys.ofAnotherCluster(server, sink.context().ownership().get());
      if (foreign.isPresent()) {
        throw new TakeOverRequiredException(
            "Redis at " + address + " has the key " + foreign.get() + " of another cluster");
      }
    }
  }

  @Override
  public void checkLogin(String sink, UnaryOperator<String> secrets) {
    try (var server = new RedisServer(this, secrets, sink)) {
      server.login();
    }
  }

  @Override
  public SinkTarget writer(
      SinkGeneration sink, SinkInput input, TopicHistory history, OffsetBackup offsets) {
    if (mode == Mode.INVALIDATE) {
      return new CacheInvalidation(server(sink), new KeyExpression(key), fillTime);
    }
    SinkNames names = sink.names();
    return new RedisRows(
        server(sink),
        new KeyExpression(key),
        names,
        input.generation(),
        sink.context().ownership(),
        () ->
            RedisRole.of(
                names.generation(),
                sink.generations(),
                this::storesRowsHere,
                () -> offsets.isEmpty(names.group())),
        history,
        sink.spec().derived().isPresent()
            ? Optional.empty()
            : Optional.of(() -> requestSnapshots(sink, input.topics())));
  }

  @Override
  public Set<String> keyColumns() {
    return FieldUses.keyColumns(new KeyExpression(key));
  }

  @Override
  public String servingPart() {
    return KEY;
  }

  /** The keys remain, because all generations share them. */
  @Override
  public void removeOutside(SinkGeneration sink) {}

  private RedisServer server(SinkGeneration sink) {
    return new RedisServer(this, sink.context().secrets(), sink.names().sink());
  }

  /** Whether a generation of the same sink stores its rows in this server. */
  private boolean storesRowsHere(GenerationDescription generation) {
    Object spec =
        Definitions.readStored(generation.yaml(), DefinitionKinds.byName().get(TableInput.SINK));
    return sharesServerWith(((SinkSpec) spec).target());
  }

  /** Whether another target stores rows in this server. */
  boolean sharesServerWith(TargetSpec target) {
    return target instanceof RedisSpec other
        && other.mode == Mode.WRITE
        && other.address.equals(address);
  }

  private TargetCopy openCopy(
      SinkGeneration sink, int source, TableName table, Supplier<List<String>> keyNames) {
    SinkNames names = sink.names();
    ReplayerContext context = sink.context();
    RedisServer server = server(sink);
    var terms =
        new RedisTerms(server, RedisKeys.term(names.sink(), context.ownership().get().tag()));
    var writer =
        new RedisWriter(
            server, terms, new KeyExpression(key), names.sink(), source, context.ownership(), "");
    String topic = TableInput.topics(names.cluster(), sink.spec().from(), source).topic(table);
    return new RedisCopy(
        writer, names.generation(), table, keyNames, new TopicKeys(context.kafka(), topic));
  }

  /** Requests a snapshot of each captured table of the sink. */
  private static void requestSnapshots(SinkGeneration sink, ChangeTopics input) {
    ReplayerContext context = sink.context();
    try (Topics topics = context.kafka().topics(context.clusterName())) {
      List<SnapshotRequest> requests =
          topics.names().stream()
              .map(input::table)
              .filter(table -> table.filter(sink.spec()::carries).isPresent())
              .map(table -> new SnapshotRequest(table, List.of()))
              .toList();
      log.warn(
          "Requesting new snapshots from change source {}, because Redis may have lost changes",
          sink.spec().from().name());
      new SnapshotRequests(context.kafka()).add(input, requests);
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
  }
}
