package io.byssus.signals.remote;

import io.byssus.definitions.Needs;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.config.Section;
import io.byssus.tables.origin.SecretFile;
import io.byssus.tables.origin.Tls;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The addresses of another Kafka cluster, and the login to it.
 *
 * @param tls empty for unencrypted connections
 * @param clientKeyFile a secret with the private key and the certificate for mutual TLS
 * @param sasl empty without a SASL login
 */
public record RemoteCluster(
    List<HostPort> addresses,
    Optional<Tls> tls,
    Optional<String> clientKeyFile,
    Optional<Sasl> sasl) {
  private static final int MAX_ADDRESSES = 10;

  /** Kafka Connect would replace {@code ${file:…}} in a user's name by any secret. */
  private static final Pattern USER = Pattern.compile("[^{\\p{Cntrl}]{1,255}");

  /** The mechanisms that need only a user and a password. */
  public enum Mechanism {
    PLAIN,
    SCRAM_SHA_256,
    SCRAM_SHA_512
  }

  /** A SASL login, whose password is in a secret. */
  public record Sasl(Mechanism mechanism, String user, String passwordFile) {
    private static Sasl read(Section sasl) {
      sasl.about("the login, if the cluster requires SASL");
      return new Sasl(
          sasl.oneOf("mechanism", Mechanism.class).about("the SASL mechanism").required(),
          sasl.matching("user", USER, "a name of at most 255 characters, without {")
              .about("a user or API key with the permission to read the topics")
              .required(),
          SecretFile.password(sasl).required());
    }
  }

  public RemoteCluster {
    addresses = List.copyOf(addresses);
  }

  static RemoteCluster read(Section spec) {
    var cluster =
        new RemoteCluster(
            spec.addresses("addresses")
                .about("the bootstrap servers of the other cluster")
                .check(
                    all -> !all.isEmpty() && all.size() <= MAX_ADDRESSES,
                    "1 to " + MAX_ADDRESSES + " addresses")
                .required(),
            Tls.of(spec),
            SecretFile.setting(spec, "clientKeyFile")
                .about(
                    "for mutual TLS, a PEM file with an unencrypted PKCS #8 key and its"
                        + " certificate, in the replayers' secrets directory")
                .optional(),
            spec.optionalSection("sasl", Sasl::read));
    if (cluster.clientKeyFile.isPresent() && cluster.tls.isEmpty()) {
      spec.problem("clientKeyFile", "needs TLS; add 'tls: {}'");
    }
    return cluster;
  }

  Needs needs() {
    var needs = new Needs();
    for (HostPort address : addresses) {
      Optional<String> login = sasl.map(Sasl::passwordFile).or(() -> clientKeyFile);
      needs.connection(address.toString(), login, tls.flatMap(Tls::certificateFile));
      needs.connection(address.toString(), login, clientKeyFile);
    }
    return needs;
  }
}
