package io.byssus.dispatcher.http;

import static io.netty.handler.codec.http.HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS;
import static io.netty.handler.codec.http.HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS;
import static io.netty.handler.codec.http.HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN;
import static io.netty.handler.codec.http.HttpHeaderNames.ACCESS_CONTROL_EXPOSE_HEADERS;
import static io.netty.handler.codec.http.HttpHeaderNames.ACCESS_CONTROL_MAX_AGE;
import static io.netty.handler.codec.http.HttpHeaderNames.CACHE_CONTROL;
import static io.netty.handler.codec.http.HttpHeaderNames.CONTENT_SECURITY_POLICY;
import static io.netty.handler.codec.http.HttpHeaderNames.HOST;
import static io.netty.handler.codec.http.HttpHeaderNames.ORIGIN;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;
import java.util.Locale;
import java.util.Optional;

/**
 * Prevents other websites from using the port through a visitor's browser.
 *
 * <p>The port has no credentials that a browser sends by itself, such as cookies or client
 * certificates. That is not enough for a cluster without security, so there are three further
 * checks. The JSON content type requires a CORS preflight, which fails. Calls that a browser marks
 * as cross-origin are refused. The {@code Host} check refuses a site that points its own DNS name
 * at this port (DNS rebinding), whose requests the browser would regard as same-origin.
 *
 * @param enforced whether the node requires TLS and credentials
 */
record BrowserPolicy(HttpConfig config, boolean enforced) {
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'";
  private static final String REQUEST_HEADERS =
      "authorization, content-type, content-encoding, connect-protocol-version, connect-timeout-ms,"
          + " connect-content-encoding, connect-accept-encoding, x-request-id, x-user-agent,"
          + " x-byssus-criticality, x-byssus-session, idempotency-key, if-match, if-none-match,"
          + " last-event-id, x-byssus-caller-name";
  private static final int PREFLIGHT_SECONDS = 600;

  /** Adds the headers of every response. */
  static void addSecurityHeaders(HttpHeaders response) {
    response
        .set(CONTENT_SECURITY_POLICY, POLICY)
        .set("x-content-type-options", "nosniff")
        .set("cross-origin-resource-policy", "same-origin")
        .set("referrer-policy", "same-origin")
        .set(CACHE_CONTROL, "no-store");
  }

  /** Throws a {@link ByssusException} if the scheme or the host of a request is not accepted. */
  void checkAddress(HttpExchange exchange) {
    if (enforced && exchange.peer().session().isEmpty()) {
      throw new ByssusException(
          ErrorCode.UNAUTHENTICATED, "this port requires TLS; use https:// instead of http://");
    }
    if (enforced && !exchange.peer().local().getAddress().isLoopbackAddress()) {
      return;
    }
    String host = exchange.header(HOST).orElse("").replaceFirst(":[0-9]*$", "");
    // A site cannot rebind an IP address.
    if (!host.toLowerCase(Locale.ROOT).equals("localhost")
        && !NetUtil.isValidIpV4Address(host)
        && !NetUtil.isValidIpV6Address(host)
        && config.hosts().stream().noneMatch(host::equalsIgnoreCase)) {
      throw new ByssusException(
          ErrorCode.PERMISSION_DENIED,
          "the Host header '"
              + host
              + "' is not accepted; use localhost or an IP address, or add the name to the"
              + " dispatcher's setting http-hosts");
    }
  }

  /**
   * Throws a {@link ByssusException} if a browser makes a call for a site that is not allowed.
   * Otherwise, adds the CORS headers that the site needs.
   */
  void checkOrigin(HttpExchange exchange) {
    Optional<String> origin = exchange.header(ORIGIN);
    if (origin.filter(config.origins()::contains).isPresent()) {
      exchange
          .responseHeaders()
          .set(ACCESS_CONTROL_ALLOW_ORIGIN, origin.get())
          .set(ACCESS_CONTROL_ALLOW_METHODS, "POST, GET, PUT, DELETE")
          .set(ACCESS_CONTROL_ALLOW_HEADERS, REQUEST_HEADERS)
          .set(
              ACCESS_CONTROL_EXPOSE_HEADERS,
              "connect-content-encoding, x-request-id, x-byssus-session, idempotency-key, etag,"
                  + " retry-after, x-byssus-result-age-ms, x-byssus-result-condition,"
                  + " x-byssus-result-reason, x-byssus-age-ms")
          .setInt(ACCESS_CONTROL_MAX_AGE, PREFLIGHT_SECONDS);
    } else if (origin.isPresent() && !isSameOrigin(exchange, origin.get())) {
      throw new ByssusException(
          ErrorCode.PERMISSION_DENIED,
          "pages of '"
              + origin.get()
              + "' may not call this API; to allow them, add the origin to the dispatcher's"
              + " setting http-origins");
    }
  }

  /** Refuses the GET of an image or a link on another site, which has no {@code Origin}. */
  static void checkSite(HttpExchange exchange) {
    if (exchange.header(ORIGIN).isEmpty()
        && exchange.header("sec-fetch-site").filter(site -> site.endsWith("-site")).isPresent()) {
      throw new ByssusException(
          ErrorCode.PERMISSION_DENIED,
          "other websites may not link to or embed this API; enter the address directly");
    }
  }

  /** The browser's own statement is preferred, because a proxy may have changed the host. */
  private static boolean isSameOrigin(HttpExchange exchange, String origin) {
    String host = exchange.header(HOST).orElse("");
    return exchange
        .header("sec-fetch-site")
        .map("same-origin"::equals)
        .orElse(origin.replaceFirst("^https?://", "").equalsIgnoreCase(host));
  }
}
