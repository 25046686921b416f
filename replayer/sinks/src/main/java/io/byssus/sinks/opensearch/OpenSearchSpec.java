package io.byssus.sinks.opensearch;

import io.byssus.clustermap.Threads;
import io.byssus.definitions.ConnectionSettings;
import io.byssus.definitions.Endpoints;
import io.byssus.definitions.Needs;
import io.byssus.definitions.family.Ownership;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.TakeOverRequiredException;
import io.byssus.engine.OffsetBackup;
import io.byssus.engine.feed.LateWriteGuard;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.proto.definitions.v1.Endpoint;
import io.byssus.runtime.config.Section;
import io.byssus.sinks.NameTemplate;
import io.byssus.sinks.RowTargetSpec;
import io.byssus.sinks.SinkGeneration;
import io.byssus.sinks.SinkInput;
import io.byssus.sinks.SinkNames;
import io.byssus.sinks.SinkSpec;
import io.byssus.sinks.TargetSpec;
import io.byssus.sinks.TopicHistory;
import io.byssus.tables.origin.SecretFile;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes each table to an OpenSearch index.
 *
 * @param url where it listens
 * @param user the login name, or empty for no authentication
 * @param passwordFile a file with the password, in the replayers' folder for secrets
 * @param certificateFile a file with the certificate of who signed the server's, in the same
 *     folder; empty: one that Java trusts did
 * @param index the alias under which an index is served
 * @param rememberDeletes how long OpenSearch knows the versions of deleted documents; empty: see
 *     {@link DeleteRetention}
 */
public record OpenSearchSpec(
    String url,
    Optional<String> user,
    Optional<String> passwordFile,
    Optional<String> certificateFile,
    NameTemplate index,
    Optional<Duration> rememberDeletes)
    implements RowTargetSpec {
  /** The key of its block in a definition. */
  public static final String KEY = "openSearch";

  private static final Logger log = LoggerFactory.getLogger(OpenSearchSpec.class);

  /** The login is valid, but the user may not read the server's description. */
  private static final int FORBIDDEN = 403;

  private static final Pattern URL = Pattern.compile("https?://[^/?#@\\s]+");

  /** Reads its block. */
  public static OpenSearchSpec read(Section r) {
    r.about("writes to OpenSearch, with one index for each table");
    Optional<String> user = r.string("user").about("the user name").optional();
    Optional<String> password = SecretFile.password(r).optional();
    if (user.isPresent() != password.isPresent()) {
      r.problem(
          user.isPresent() ? "user" : "passwordFile", "user and passwordFile must be set together");
    }
    return new OpenSearchSpec(
        r.matching("url", URL, "a URL such as https://search.example.org:9200")
            .about("the URL of OpenSearch")
            .required(),
        user,
        password,
        SecretFile.setting(r, "certificateFile")
            .about(
                "a file in the secrets directory with the CA certificate, if the JVM does not"
                    + " already trust it")
            .optional(),
        NameTemplate.read(
            r,
            "index",
            "the OpenSearch index alias under which each table is searched; by default the sink's"
                + " name followed by -{table}"),
        r.duration("rememberDeletes", Duration.ofHours(1), Duration.ofDays(365))
            .about(
                "how long OpenSearch remembers that a document was deleted (index.gc_deletes); by"
                    + " default 5 minutes. Each remembered"
                    + " deletion takes heap in OpenSearch")
            .optional());
  }

  @Override
  public void check(String name, SinkSpec sink, Section spec) {
    index.check(name, sink, "index", problem -> spec.problem(KEY, problem));
  }

  @Override
  public void addNeeds(String name, SinkSpec sink, Needs needs) {
    needs.connection(Needs.addressOf(url), passwordFile, certificateFile);
  }

  @Override
  public List<Endpoint> endpoints() {
    return List.of(Endpoints.of("opensearch", url));
  }

  /** The sink keeps checking its aliases, and repairs late writes in the background. */
  @Override
  public boolean canSleep() {
    return false;
  }

  @Override
  public boolean isOutside() {
    return true;
  }

  @Override
  public Optional<ConnectionSettings> connection() {
    return Optional.of(
        new ConnectionSettings(
            KEY, List.of("user", "passwordFile", "certificateFile"), List.of(), List.of("url")));
  }

  @Override
  public List<String> conflicts(TargetSpec running) {
    return List.of();
  }

  @Override
  public Optional<CopyOpener> copies() {
    return Optional.of(
        (sink, source, table, keyNames) -> {
          try (OpenSearchTarget target = open(sink)) {
            return target.copy(table);
          }
        });
  }

  @Override
  public void requireUnshared(SinkGeneration sink) {
    try (OpenSearchTarget target = open(sink)) {
      Optional<String> foreign = target.indexOfAnotherCluster();
      if (foreign.isPresent()) {
        throw new TakeOverRequiredException(
            "OpenSearch at " + url + " has the index " + foreign.get() + " of another cluster");
      }
    }
  }

  @Override
  public void checkLogin(String sink, UnaryOperator<String> secrets) {
    new OpenSearchServer(this, secrets).ask("GET", "/", Map.of(), FORBIDDEN);
  }

  @Override
  public SinkTarget writer(
      SinkGeneration sink, SinkInput input, TopicHistory history, OffsetBackup offsets) {
    return new LateWriteGuard(
        open(sink), history::deletions, Clock.systemUTC(), Threads.pool("sink-late-writes", 1));
  }

  @Override
  public String servingPart() {
    return "aliases";
  }

  @Override
  public void removeOutside(SinkGeneration sink) {
    removeIndexes(sink.names(), sink.context().ownership().get(), () -> open(sink));
  }

  /**
   * Deletes the generation's indexes, if this cluster owns them. The server of a frozen generation
   * may have been lost with the log, so its failure does not block the removal.
   */
  static void removeIndexes(SinkNames names, Ownership ownership, Supplier<OpenSearchTarget> open) {
    Ownership.Owner owner = ownership.owner(names.generation());
    if (owner == Ownership.Owner.ANOTHER_CLUSTER) {
      throw new TakeOverRequiredException(
          "its OpenSearch indexes belong to the original cluster, so they are not deleted");
    }
    if (owner == Ownership.Owner.UNKNOWN) {
      warnOfKeptIndexes(names, "", "they may belong to another cluster");
      return;
    }
    try (OpenSearchTarget target = open.get()) {
      target.remove();
    } catch (RuntimeException e) {
      if (!ownership.isFrozen(names.generation())) {
        throw e;
      }
      warnOfKeptIndexes(names, ownership.tag(names.generation()), e.getMessage());
    }
  }

  private static void warnOfKeptIndexes(SinkNames names, String tag, String cause) {
    log.warn(
        "Keeping the OpenSearch indexes of a frozen generation; delete those whose names end in"
            + " -{}{} if no cluster uses them: sink={} cause={}",
        names.generation(),
        tag.isEmpty() ? "" : "-" + tag,
        names.sink(),
        cause);
  }

  private OpenSearchTarget open(SinkGeneration sink) {
    ReplayerContext context = sink.context();
    return new OpenSearchTarget(
        new OpenSearchServer(this, context.secrets()),
        sink.names().generation(),
        context.ownership(),
        new DeleteRetention(rememberDeletes),
        table -> index.served(sink.names().sink(), sink.spec(), table),
        sink.spec().derived().isPresent());
  }
}
