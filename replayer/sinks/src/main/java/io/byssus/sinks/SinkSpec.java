package io.byssus.sinks;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.config.Section;
import io.byssus.tables.DerivedTable;
import io.byssus.tables.KeyExpression;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableName;
import io.byssus.tables.TablePatterns;
import io.byssus.tables.origin.SecretFile;
import io.byssus.tables.origin.Tls;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Where captured changes, or the results of a definition, are written.
 *
 * @param from the change source, or the definition whose results are written
 * @param tables which of the source's tables: {@code DATABASE.TABLE}, in which * stands for any
 *     characters; empty: all
 * @param target where to
 * @param namesKind whether {@code from} was written as KIND/NAME, which earlier releases cannot
 *     read. Specs that differ only in this are equal
 */
public record SinkSpec(DefinitionName from, List<String> tables, Target target, boolean namesKind)
    implements DerivedTable {
  /** The kind of definitions whose documents can be carried. */
  public static final String VIEW = TableInput.VIEW;

  /** Its kind. */
  public static final DefinitionKind<SinkSpec> KIND = new SinkKind();

  private static final Duration LONGEST_FILL = Duration.ofMinutes(10);
  private static final Duration USUAL_FILL = Duration.ofSeconds(10);
  private static final Pattern NAME = Pattern.compile("(?:[a-z0-9-]|[{](?:table|database)[}])+");
  private static final String NAME_SHAPE =
      "a name made of a-z, 0-9, hyphens and the placeholders {table} and {database}";

  public SinkSpec {
    tables = List.copyOf(tables);
  }

  /** A spec whose text does not name the kind of its input. */
  public SinkSpec(DefinitionName from, List<String> tables, Target target) {
    this(from, tables, target, false);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SinkSpec spec
        && from.equals(spec.from)
        && tables.equals(spec.tables)
        && target.equals(spec.target);
  }

  @Override
  public int hashCode() {
    return Objects.hash(from, tables, target);
  }

  /** Whether a table of the change source is carried. */
  public boolean carries(TableName table) {
    return new TablePatterns(tables).match(table);
  }

  /** The results that it carries; empty if it carries captured tables. */
  public Optional<TableInput> derived() {
    return Optional.of(from).filter(TableInput::isDerived).map(TableInput::derived);
  }

  /** Only for a webhook, which names exactly one table. */
  @Override
  public List<TableInput> inputTables() {
    return List.of(
        derived()
            .orElseGet(() -> TableInput.captured(from.name(), TableName.parse(tables.get(0)))));
  }

  @Override
  public Optional<String> whyNoTable() {
    return target instanceof WebhookSpec webhook && webhook.store()
        ? Optional.empty()
        : Optional.of("a sink has a table only if it is a webhook with 'store: true'");
  }

  /** Where changes are carried to. */
  public sealed interface Target permits Named, Redis, Memcached, WebhookSpec {}

  /** A target that has something for each table, under a name that people read. */
  public sealed interface Named extends Target {
    /**
     * The name, in which {@code {table}} and {@code {database}} stand for the table's; empty: the
     * sink's name, with a hyphen and the table's where it carries tables.
     */
    String name();
  }

  /** The name under which a table, or the view, is served by a {@link Named} target. */
  public String served(String sink, TableName table) {
    return served(sink, namePart(table.database()), namePart(table.table()));
  }

  String served(String sink, String database, String table) {
    String name = ((Named) target).name();
    String usual = derived().isPresent() ? sink : sink + "-{table}";
    return (name.isEmpty() ? usual : name)
        .replace("{database}", database)
        .replace("{table}", table);
  }

  /** Converts the name of a database or table into its part of a namespace's name. */
  public static String namePart(String text) {
    return text.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9-]", "-");
  }

  /**
   * A namespace for each table, which holds its rows.
   *
   * @param name the name under which it is served
   */
  public record Namespaces(String name) implements Named {
    static Namespaces read(Section r) {
      r.about("copies each table into its own Byssus namespace, with the rows as JSON");
      return new Namespaces(
          r.matching("name", NAME, NAME_SHAPE)
              .about("the name of each namespace; by default the sink's name followed by -{table}")
              .orElse(""));
    }
  }

  /**
   * OpenSearch, with an index for each table or for the view.
   *
   * @param url where it listens
   * @param user who logs in; empty: nobody does
   * @param passwordFile a file with the password, in the replayers' folder for secrets
   * @param certificateFile a file with the certificate of who signed the server's, in the same
   *     folder; empty: one that Java trusts did
   * @param name the alias under which an index is served
   * @param rememberDeletes how long OpenSearch knows the versions of deleted documents; empty: see
   *     {@link DeleteRetention}
   */
  public record OpenSearch(
      String url,
      Optional<String> user,
      Optional<String> passwordFile,
      Optional<String> certificateFile,
      String name,
      Optional<Duration> rememberDeletes)
      implements Named {
    private static final Pattern URL = Pattern.compile("https?://[^/?#@\\s]+");

    static OpenSearch read(Section r) {
      r.about("writes to OpenSearch, with one index for each table");
      Optional<String> user = r.string("user").about("the user name").optional();
      Optional<String> password = SecretFile.password(r).optional();
      if (user.isPresent() != password.isPresent()) {
        r.problem(
            user.isPresent() ? "user" : "passwordFile",
            "user and passwordFile must be set together");
      }
      return new OpenSearch(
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
          r.matching("index", NAME, NAME_SHAPE)
              .about(
                  "the name under which each table is searched (an OpenSearch index alias); by"
                      + " default the sink's name followed by -{table}")
              .orElse(""),
          r.duration("rememberDeletes", Duration.ofHours(1), Duration.ofDays(365))
              .about(
                  "how long OpenSearch remembers that a document was deleted (index.gc_deletes); by"
                      + " default 5 minutes, or 7 days before cluster format 5. Each remembered"
                      + " deletion takes heap in OpenSearch")
              .optional());
    }
  }

  /**
   * Redis, which either holds the rows or loses the entries of changed ones.
   *
   * @param address where it listens
   * @param user who logs in; empty: Redis' default user
   * @param passwordFile a file with the password, in the replayers' folder for secrets; empty: none
   * @param key the name of each row there, in CEL; see {@link KeyExpression}
   * @param mode what is written
   * @param fillTime with {@link RedisMode#INVALIDATE}: how long a reader may take from reading the
   *     database to writing the cache
   * @param tls empty for unencrypted connections
   */
  public record Redis(
      HostPort address,
      Optional<String> user,
      Optional<String> passwordFile,
      String key,
      RedisMode mode,
      Duration fillTime,
      Optional<Tls> tls)
      implements Target {
    static Redis read(Section r) {
      r.about("writes changed rows to Redis, or deletes their cached copies from Redis");
      return new Redis(
          r.address("address").about("the address of Redis").required(),
          r.string("user").about("the user name, by default Redis's default user").optional(),
          SecretFile.password(r).optional(),
          readKey(r),
          r.oneOf("mode", RedisMode.class)
              .about("write: store the rows in Redis; invalidate: delete the keys of changed rows")
              .orElse(RedisMode.WRITE),
          readFillTime(r),
          Tls.of(r));
    }
  }

  private static String readKey(Section r) {
    return r.string("key")
        .about(
            "a CEL expression that computes a row's cache key; the variable 'key' holds the row's"
                + " primary key columns, and its _partition_key and _sort_key")
        .check(SinkSpec::isExpression, "an expression in CEL, such as 'order:' + key.order_id")
        .required();
  }

  private static boolean isExpression(String text) {
    try {
      new KeyExpression(text);
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private static Duration readFillTime(Section r) {
    return r.duration("fillTime", Duration.ofMillis(1), LONGEST_FILL)
        .about(
            "the longest time that an application takes between reading a row from the database and"
                + " caching it. The sink deletes each invalidated key a second time after this"
                + " delay, in case an application has cached the old row in the meantime")
        .orElse(USUAL_FILL);
  }

  /**
   * Memcached, which loses the entries of changed rows.
   *
   * @param addresses where its servers listen
   * @param key the name of each row there, in CEL; see {@link KeyExpression}
   * @param fillTime how long a reader may take from reading the database to writing the cache
   */
  public record Memcached(List<HostPort> addresses, String key, Duration fillTime)
      implements Target {
    public Memcached {
      addresses = List.copyOf(addresses);
    }

    static Memcached read(Section r) {
      r.about("deletes the cached copies of changed rows from Memcached");
      return new Memcached(
          r.addresses("addresses")
              .about("the addresses of the Memcached servers")
              .check(servers -> !servers.isEmpty(), "at least one address")
              .required(),
          readKey(r),
          readFillTime(r));
    }
  }

  /** What is written to Redis. */
  public enum RedisMode {
    /** Each row. */
    WRITE,
    /** Nothing: what others keep there of changed rows is deleted. */
    INVALIDATE
  }
}
