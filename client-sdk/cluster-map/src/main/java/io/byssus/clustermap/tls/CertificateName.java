package io.byssus.clustermap.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The identity in a certificate: its only URI name, {@code spiffe://CLUSTER/ROLE/NAME}. The common
 * name is ignored.
 */
public record CertificateName(String cluster, CertificateRole role, String name) {
  private static final Pattern URI =
      Pattern.compile("spiffe://([a-z0-9._-]+)/([a-z-]+)/([A-Za-z0-9._@-]+)");
  private static final Integer URI_TYPE = 6;

  /** Parses a URI; empty if it does not have the required form. */
  public static Optional<CertificateName> parse(String uri) {
    Matcher parts = URI.matcher(uri);
    return parts.matches()
        ? CertificateRole.named(parts.group(2))
            .map(role -> new CertificateName(parts.group(1), role, parts.group(3)))
        : Optional.empty();
  }

  /**
   * Reads the name of a certificate.
   *
   * @throws CertificateException unless it has exactly one URI name, in the required form
   */
  public static CertificateName of(X509Certificate certificate) throws CertificateException {
    Collection<List<?>> names = certificate.getSubjectAlternativeNames();
    List<String> uris =
        names == null
            ? List.of()
            : names.stream()
                .filter(name -> name.get(0).equals(URI_TYPE))
                .map(name -> (String) name.get(1))
                .toList();
    Optional<CertificateName> name = uris.size() == 1 ? parse(uris.get(0)) : Optional.empty();
    return name.orElseThrow(
        () ->
            new CertificateException(
                "the certificate must have exactly one URI name, spiffe://CLUSTER/ROLE/NAME, but"
                    + " has "
                    + uris));
  }

  /**
   * Whether a node with this id may use the certificate. A name that ends with a hyphen is shared
   * by all nodes whose ids begin with it, such as the pods of one Kubernetes workload.
   */
  public boolean covers(String nodeId) {
    return name.endsWith("-") ? nodeId.startsWith(name) : nodeId.equals(name);
  }

  /** The holder as roles, the audit log and the {@code denied} file name it. */
  public String principal() {
    return (role.isNode() ? "node:" : "cert:") + name;
  }

  /** The URI. */
  @Override
  public String toString() {
    return "spiffe://" + cluster + "/" + role.text() + "/" + name;
  }
}
