package io.byssus.sinks;

import com.google.common.net.InetAddresses;
import io.byssus.definitions.Needs;
import io.byssus.expressions.CelExpression;
import io.byssus.runtime.config.Section;
import io.byssus.runtime.config.SettingTree;
import io.byssus.tables.TablePattern;
import io.byssus.tables.origin.SecretFile;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
    implements SinkSpec.Target {
  /** The variable of the expressions in {@link #body}. */
  public static final String ROW = "row";

  static final String KEY = "webhook";

  private static final int DEFAULT_CONCURRENCY = 16;
  private static final int MAX_CONCURRENCY = 256;
  private static final int MAX_PORT = 65_535;

  static WebhookSpec read(Section r) {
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
                        + " a second line holds another secret during a rotation")
                .required(),
            SecretFile.setting(r, "certificateFile")
                .about(
                    "a file in the secrets directory with the CA certificate, if the JVM does not"
                        + " already trust it")
                .optional(),
            SettingTree.read(r, "body", text -> CelExpression.problem(text, List.of(ROW)))
                .about(
                    "the fields of the request's 'data', each as a CEL expression with the variable"
                        + " 'row'; by default the row. A change that leaves them equal is not sent")
                .orElse(Map.of()),
            r.integer("concurrency", 1, MAX_CONCURRENCY)
                .about("the maximum number of requests in flight on each replayer")
                .orElse(DEFAULT_CONCURRENCY),
            r.flag("replay")
                .about(
                    "also sends the rows of first loads, rebuilds and snapshots, unless the"
                        + " receiver already has them")
                .orElse(false),
            r.flag("store")
                .about(
                    "sends every row, and stores the responses as the table Sink/NAME and in the"
                        + " namespace NAME")
                .orElse(false));
    if (webhook.replay() && webhook.store()) {
      r.problem("replay", "is not allowed with 'store', which already sends every row");
    }
    return webhook;
  }

  /** Reports a webhook on a change source that does not name exactly one table. */
  static void checkTables(SinkSpec sink, Section spec) {
    if (sink.target() instanceof WebhookSpec
        && sink.derived().isEmpty()
        && (sink.tables().size() != 1 || TablePattern.isPattern(sink.tables().get(0)))) {
      spec.problem(
          "tables",
          "must name exactly one table, without *, for a webhook; apply one sink for each table");
    }
  }

  void addNeeds(String name, SinkSpec sink, Needs needs) {
    sink.derived().ifPresent(table -> needs.readsResults(table.from()));
    needs.connection(address(), Optional.of(secretFile), certificateFile);
    if (store) {
      needs.serves(name);
    }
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
