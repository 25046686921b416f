package io.byssus.dispatcher.http;

import io.byssus.runtime.ProcessConfig;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.config.Section;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The settings of a dispatcher's HTTP port.
 *
 * @param hosts the DNS names, besides localhost, by which clients may address the port
 * @param origins the web origins, besides the console's own, whose pages may call the API
 */
public record HttpConfig(
    HostPort listen, List<String> hosts, List<String> origins, int maxConnections) {
  private static final int MAX_CONNECTIONS = 1_024;
  private static final Pattern HOST = Pattern.compile("[a-z0-9._-]+");
  private static final Pattern ORIGIN =
      Pattern.compile("https?://([a-z0-9._-]+|\\[[0-9a-f:.]+\\])(:[0-9]{1,5})?");

  public HttpConfig {
    hosts = List.copyOf(hosts);
    origins = List.copyOf(origins);
  }

  /** Reads the settings from the root of a dispatcher's file; absent if the port is off. */
  public static Optional<HttpConfig> read(Section file, ProcessConfig process) {
    Optional<HostPort> listen =
        file.address("http-listen")
            .about(
                "the address on which the dispatcher serves the HTTP API and the console; without"
                    + " it, both are off")
            .optional();
    listen.ifPresent(address -> process.checkReach(file, "http-listen", address));
    List<String> hosts =
        new ArrayList<>(
            file.allMatching("http-hosts", HOST, "a DNS name in lower case, without a port")
                .about(
                    "the names that the Host header may contain, besides localhost, IP addresses"
                        + " and the advertised host; if security is enforced, the header is checked"
                        + " only on loopback connections")
                .orElse(List.of()));
    hosts.add(process.advertise().host());
    List<String> origins =
        file.allMatching("http-origins", ORIGIN, "an origin such as https://app.example.org")
            .about("other websites whose pages may call the HTTP API from a browser (CORS)")
            .orElse(List.of());
    int maxConnections =
        file.integer("http-max-connections", 1, 65_536)
            .about(
                "the maximum number of HTTP connections; above it, the dispatcher closes the"
                    + " longest-idle connection")
            .orElse(MAX_CONNECTIONS);
    return listen.map(address -> new HttpConfig(address, hosts, origins, maxConnections));
  }
}
