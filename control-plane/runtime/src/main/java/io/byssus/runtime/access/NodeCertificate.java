package io.byssus.runtime.access;

import io.byssus.clustermap.tls.CertificateName;
import io.byssus.clustermap.tls.CertificateRole;
import io.byssus.clustermap.tls.TlsFiles;
import io.byssus.clustermap.tls.TlsMaterial;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** Refuses a certificate with which the other nodes would reject this node. */
final class NodeCertificate implements TlsFiles.Check {
  private final Path directory;
  private final CertificateRole role;
  private final String nodeId;
  private Optional<String> cluster = Optional.empty();

  NodeCertificate(Path directory, CertificateRole role, String nodeId) {
    this.directory = directory;
    this.role = role;
    this.nodeId = nodeId;
  }

  @Override
  public synchronized void accept(TlsMaterial material) throws IOException {
    Path file = directory.resolve(TlsMaterial.CERTIFICATE);
    if (material.chain().isEmpty()) {
      throw new IOException(file + " does not exist; create it with 'byssus certs issue'");
    }
    try {
      CertificateName name = CertificateName.of(material.chain().get(0));
      CertificateName expected = new CertificateName(cluster.orElse(name.cluster()), role, nodeId);
      if (!name.cluster().equals(expected.cluster())
          || name.role() != role
          || !name.covers(nodeId)) {
        throw new IOException(
            file + " is the certificate of " + name + ", but this process needs " + expected);
      }
      material.chain().get(0).checkValidity();
      material.verifyClient(material.chain());
      cluster = Optional.of(name.cluster());
    } catch (CertificateException e) {
      throw new IOException(
          file
              + " is expired, not yet valid, or not a node certificate of an authority in "
              + TlsMaterial.AUTHORITIES
              + " ("
              + e.getMessage()
              + "); replace it with 'byssus certs issue'",
          e);
    }
  }

  /** The trust domain of the first accepted certificate. */
  synchronized String cluster() {
    return cluster.orElseThrow();
  }

  static void registerExpiry(TlsFiles files, Clock clock, MeterRegistry metrics) {
    register("node", material -> earliestExpiry(material.chain()), files, clock, metrics);
    register("authority", NodeCertificate::issuerExpiry, files, clock, metrics);
  }

  private static void register(
      String which,
      ToLongFunction<TlsMaterial> expiry,
      TlsFiles files,
      Clock clock,
      MeterRegistry metrics) {
    Gauge.builder(
            "byssus.certificate.expiry.seconds",
            () -> (expiry.applyAsLong(files.current()) - clock.millis()) / 1_000)
        .description("Seconds until this node's certificate or its CA certificate expires")
        .tag("certificate", which)
        .register(metrics);
  }

  private static long earliestExpiry(List<X509Certificate> chain) {
    return chain.stream().mapToLong(c -> c.getNotAfter().getTime()).min().orElseThrow();
  }

  private static long issuerExpiry(TlsMaterial material) {
    X509Certificate last = material.chain().get(material.chain().size() - 1);
    return material.authorities().stream()
        .filter(root -> root.getSubjectX500Principal().equals(last.getIssuerX500Principal()))
        .mapToLong(root -> root.getNotAfter().getTime())
        .max()
        .orElse(last.getNotAfter().getTime());
  }
}
