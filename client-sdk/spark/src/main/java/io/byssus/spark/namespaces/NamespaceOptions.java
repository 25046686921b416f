package io.byssus.spark.namespaces;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientBuilder;
import io.byssus.model.CallerNames;
import java.io.Serializable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Which namespace is meant.
 *
 * @param endpoints dispatchers, each {@code host:port}
 * @param tls a certificate directory, or {@code system}; empty for plaintext
 * @param tokenFile empty for none. Each process reads its own copy of this file and of the
 *     directory, so no credential is sent to executors
 * @param callerName the name for quotas; empty for none
 */
public record NamespaceOptions(
    List<String> endpoints, String namespace, String tls, String tokenFile, String callerName)
    implements Serializable {
  /** Refuses a token without TLS, and an invalid caller name. */
  public NamespaceOptions {
    if (tls.isEmpty() && !tokenFile.isEmpty()) {
      throw new IllegalArgumentException(
          "a token is never sent without TLS: with the option tokenFile, set tls to a directory"
              + " with the cluster's ca.crt, or to 'system'");
    }
    Optional<String> problem = CallerNames.problem(callerName);
    if (!callerName.isEmpty() && problem.isPresent()) {
      throw new IllegalArgumentException(
          "option callerName " + problem.get() + "; got '" + callerName + "'");
    }
  }

  /** Options without a caller name. */
  public NamespaceOptions(List<String> endpoints, String namespace, String tls, String tokenFile) {
    this(endpoints, namespace, tls, tokenFile, "");
  }

  static NamespaceOptions of(CaseInsensitiveStringMap options) {
    return new NamespaceOptions(
        List.of(
            required(
                    options,
                    "endpoints",
                    "set it to the dispatchers' addresses, as host:port,host:port")
                .split(",")),
        required(options, "namespace", "set it to the name of the Byssus namespace"),
        options.getOrDefault("tls", "").strip(),
        options.getOrDefault("tokenFile", "").strip(),
        options.getOrDefault("callerName", "").strip());
  }

  private static String required(CaseInsensitiveStringMap options, String name, String what) {
    String value = options.get(name);
    if (value == null || value.isBlank()) {
      throw new IllegalArgumentException("option " + name + " is missing: " + what);
    }
    return value.strip();
  }

  /**
   * A client of its own for each task: it holds the order of writes. Closing it drops open writes.
   */
  ByssusClient connect() {
    return client().closeTimeout(Duration.ZERO).build();
  }

  /** Begins a client with these endpoints and credentials. */
  public ByssusClientBuilder client() {
    ByssusClientBuilder builder =
        ByssusClient.builder()
            .endpoints(endpoints.stream().map(String::strip).toList())
            .userAgent("spark");
    if (!callerName.isEmpty()) {
      builder.callerName(callerName);
    }
    if (tls.equals("system")) {
      builder.tls();
    } else if (!tls.isEmpty()) {
      builder.tls(Path.of(tls));
    }
    return tokenFile.isEmpty() ? builder : builder.tokenFile(Path.of(tokenFile));
  }
}
