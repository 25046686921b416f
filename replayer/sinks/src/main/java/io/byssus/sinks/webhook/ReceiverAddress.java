package io.byssus.sinks.webhook;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;

/** Selects the route to a webhook's URL, and refuses link-local addresses. Thread-safe. */
final class ReceiverAddress {
  /** A proxy may read a host that ends in a number as an address, in octal or hexadecimal too. */
  private static final Pattern NAME =
      Pattern.compile("([a-z0-9-]+\\.)*[a-z][a-z0-9-]*\\.?", Pattern.CASE_INSENSITIVE);

  private final String host;
  private final Resolver resolver;
  private final Optional<InetSocketAddress> proxy;

  /** Resolves a host, as {@link InetAddress#getAllByName} does. */
  interface Resolver {
    InetAddress[] resolve(String host) throws UnknownHostException;
  }

  /** Uses the JVM's name service and proxy settings. */
  static ReceiverAddress of(URI url) {
    ProxySelector proxies = ProxySelector.getDefault();
    return new ReceiverAddress(
        url, InetAddress::getAllByName, proxies == null ? HttpClient.Builder.NO_PROXY : proxies);
  }

  ReceiverAddress(URI url, Resolver resolver, ProxySelector proxies) {
    this.host = url.getHost();
    this.resolver = resolver;
    this.proxy =
        proxies.select(url).stream()
            .findFirst()
            .filter(first -> first.type() == Proxy.Type.HTTP)
            .map(first -> (InetSocketAddress) first.address());
  }

  /** The HTTP client must use this route, because {@link #refusal} depends on it. */
  ProxySelector route() {
    return proxy.map(ProxySelector::of).orElse(HttpClient.Builder.NO_PROXY);
  }

  /**
   * Why the host must not be called now. May block. The JVM caches the addresses, so without a
   * proxy, the HTTP client normally connects to one of them.
   *
   * @throws UnknownHostException if the host has no address, and no proxy will resolve it
   */
  Optional<String> refusal() throws UnknownHostException {
    try {
      return refusal(resolver.resolve(host));
    } catch (UnknownHostException e) {
      if (proxy.isPresent() && NAME.matcher(host).matches()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Why a host with these addresses must not be called. */
  static Optional<String> refusal(InetAddress... addresses) {
    return Arrays.stream(addresses)
        .filter(WebhookSpec::isLinkLocal)
        .findFirst()
        .map(it -> "is refused, because it resolves to link-local address " + it.getHostAddress());
  }
}
