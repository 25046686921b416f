package io.byssus.sinks.webhook;

import com.google.common.net.InetAddresses;
import io.byssus.definitions.ConnectionSettings;
import io.byssus.definitions.Endpoints;
import io.byssus.definitions.Needs;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.expressions.CelExpression;
import io.byssus.expressions.ExpressionTree;
import io.byssus.expressions.FieldPaths;
import io.byssus.keys.TableName;
import io.byssus.proto.definitions.v1.Endpoint;
import io.byssus.runtime.config.Section;
import io.byssus.runtime.config.SettingTree;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.sinks.SinkLetters;
import io.byssus.sinks.SinkNames;
import io.byssus.sinks.SinkSpec;
import io.byssus.sinks.TargetSpec;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TablePattern;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.GenerationFlow;
import io.byssus.tables.origin.SecretFile;
import io.byssus.tables.plan.GenerationPlan;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * An HTTP endpoint that receives a request for each change of a table.
 *
 * @param secretFile the secret with the signing keys
 * @param certificateFile the secret with the trusted certificates; empty for the JVM's trust store
 * @param body a tree of CEL expressions over {@link #ROW}; empty for the row itself
 * @param concurrency the maximum number of requests in flight on each replayer
 * @param replay whether first loads and snapshots are sent too
 * @param store whether the responses become a table
 */
public record WebhookSpec(
    String url,
    String secretFile,
    Optional<String> certificateFile,
    Map<String, Object> body,
    int concurrency,
    boolean replay,
    boolean store)
    implements TargetSpec {
  /** The variable of the expressions in {@link #body}. */
  public static final String ROW = "row";

  /** The key of its block in a definition. */
  public static final String KEY = "webhook";

  private static final int DEFAULT_CONCURRENCY = 16;
  private static final int MAX_CONCURRENCY = 256;
  private static final int MAX_PORT = 65_535;

  /** Reads its block. */
  public static WebhookSpec read(Section r) {
    r.about("sends a signed HTTP request for each change of one table");
    var webhook =
        new WebhookSpec(
            r.string("url")
                .about("the URL that receives the POST requests")
                .check(
                    WebhookSpec::isUrl,
                    "an http or https URL without credentials, such as"
                        + " https://hooks.example.org/orders")
                .check(url -> !hasLinkLocalHost(url), "a URL whose address is not link-local")
                .required(),
            SecretFile.setting(r, "secretFile")
                .about(
                    "a file in the secrets directory with the signing secret (whsec_ and Base64);"
                        + " during a rotation, add the new secret as a second line")
                .required(),
            SecretFile.setting(r, "certificateFile")
                .about(
                    "a file in the secrets directory with the CA certificate, if the JVM does not"
                        + " already trust it")
                .optional(),
            SettingTree.read(r, "body", text -> CelExpression.problem(text, List.of(ROW)))
                .about(
                    "the fields of the request's 'data', each as a CEL expression with the variable"
                        + " 'row'; by default the row. Changes that alter none of these fields are"
                        + " not sent")
                .orElse(Map.of()),
            r.integer("concurrency", 1, MAX_CONCURRENCY)
                .about("the maximum number of requests in flight on each replayer")
                .orElse(DEFAULT_CONCURRENCY),
            r.flag("replay")
                .about(
                    "also sends rows from initial loads, rebuilds and snapshots, unless the"
                        + " receiver already has them")
                .orElse(false),
            r.flag("store")
                .about(
                    "sends every row, and stores the receiver's responses as the table Sink/NAME"
                        + " and in the namespace NAME")
                .orElse(false));
    if (webhook.replay() && webhook.store()) {
      r.problem("replay", "is not allowed with 'store', which already sends every row");
    }
    return webhook;
  }

  @Override
  public void check(String name, SinkSpec sink, Section spec) {
    if (sink.derived().isEmpty()
        && (sink.tables().size() != 1 || TablePattern.isPattern(sink.tables().get(0)))) {
      spec.problem(
          "tables",
          "must name exactly one table, without *, for a webhook; apply one sink for each table");
    }
  }

  @Override
  public void addNeeds(String name, SinkSpec sink, Needs needs) {
    needs.connection(address(), Optional.of(secretFile), certificateFile);
    if (store) {
      needs.serves(name);
    }
  }

  @Override
  public List<Endpoint> endpoints() {
    return List.of(Endpoints.of(KEY, address()));
  }

  @Override
  public boolean canSleep() {
    return true;
  }

  @Override
  public boolean isOutside() {
    return true;
  }

  @Override
  public Optional<ConnectionSettings> connection() {
    return Optional.of(
        new ConnectionSettings(
            KEY, List.of("secretFile", "certificateFile"), List.of(), List.of("url")));
  }

  @Override
  public List<String> conflicts(TargetSpec running) {
    return List.of();
  }

  @Override
  public Optional<CopyOpener> copies() {
    return Optional.empty();
  }

  @Override
  public boolean needsEveryChange() {
    return true;
  }

  @Override
  public boolean hasMirrors() {
    return false;
  }

  @Override
  public boolean hasTable() {
    return store;
  }

  @Override
  public GenerationFlow flow(
      TableGeneration sink, Predicate<TableName> tables, FlowContext context) {
    return WebhookResources.flow(sink, this, context);
  }

  /** How the body's expressions use the row. */
  List<FieldPaths> uses() {
    return new ExpressionTree(body, text -> new CelExpression(text, List.of(ROW))).uses(ROW);
  }

  /** The columns of the sink's table on which a body depends. */
  ColumnUse columns(SinkSpec sink) {
    return sink.derived().isPresent()
        ? ColumnUse.WHOLE_ROWS
        : new ColumnUse(
            uses().stream().flatMap(use -> use.fields().stream()).collect(Collectors.toSet()),
            true);
  }

  @Override
  public GenerationRun start(RunnableGeneration generation, ReplayerContext context) {
    return WebhookRun.start(generation, context);
  }

  @Override
  public void remove(RunnableGeneration generation, ReplayerContext context) {
    WebhookRemoval.remove(generation, context);
  }

  /** The generations of a notifying webhook share the topic of their series. */
  @Override
  public String deadLetterTopic(SinkNames names, Supplier<Optional<GenerationPlan>> plan) {
    return (store ? Optional.<GenerationPlan>empty() : plan.get())
        .map(WebhookPlanner::series)
        .map(new WebhookNames(names.cluster(), names.sink())::deadLetters)
        .orElseGet(names::deadLetters);
  }

  @Override
  public long replayDeadLetters(SinkSpec sink, SinkNames names, String topic, KafkaClients kafka) {
    return new SinkLetters(kafka)
        .replayByNotifications(topic, letter -> WebhookLetters.replayTopic(names, letter));
  }

  /** The {@code HOST:PORT} by which messages name the receiver; the URL's path may be a secret. */
  public String address() {
    URI uri = URI.create(url);
    return Needs.addressOf(uri.getScheme() + "://" + uri.getRawAuthority());
  }

  private static boolean isUrl(String text) {
    try {
      URI uri = new URI(text);
      return (text.startsWith("http://") || text.startsWith("https://"))
          && uri.getHost() != null
          && uri.getRawUserInfo() == null
          && uri.getRawFragment() == null
          && uri.getPort() <= MAX_PORT;
    } catch (URISyntaxException e) {
      return false;
    }
  }

  /** Resolves no name; replayers check the resolved addresses before each request. */
  private static boolean hasLinkLocalHost(String url) {
    String host = isUrl(url) ? URI.create(url).getHost().replaceFirst("%.*]", "]") : "";
    return InetAddresses.isUriInetAddress(host) && isLinkLocal(InetAddresses.forUriString(host));
  }

  /** Whether an address is link-local, or the IPv6 equivalent of EC2's metadata address. */
  public static boolean isLinkLocal(InetAddress address) {
    return address.isLinkLocalAddress() || address.equals(InetAddresses.forString("fd00:ec2::254"));
  }
}
