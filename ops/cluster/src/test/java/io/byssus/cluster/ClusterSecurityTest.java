package io.byssus.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.byssus.runtime.SecurityMode;
import io.byssus.runtime.certs.CertificateTree;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterSecurityTest {
  @TempDir Path data;

  private Map<String, Object> configure(SecurityMode mode) throws Exception {
    try (ClusterSecurity security = new ClusterSecurity(data, "local")) {
      return security.complete(
          new ClusterNode("server-1", NodeRole.SERVER, 1, 2, 3, data.resolve("server-1")),
          ClusterSecurity.settings(mode));
    }
  }

  @Test
  void withoutSecurityNothingIsCreated() throws Exception {
    assertEquals(Map.of(), configure(SecurityMode.OFF));
    assertFalse(ClusterSecurity.certificatesIn(data).exists());
  }

  @Test
  void aLaterStartRenewsOnlyExpiredCertificates() throws Exception {
    configure(SecurityMode.ENFORCE);
    CertificateTree tree = ClusterSecurity.certificatesIn(data);
    X509Certificate admin = tree.holder("admin").orElseThrow().certificate();
    tree.renew(tree.holder("server-1").orElseThrow(), Optional.of(Duration.ofDays(-1)));

    configure(SecurityMode.ENFORCE);

    tree.holder("server-1").orElseThrow().certificate().checkValidity();
    assertEquals(admin, tree.holder("admin").orElseThrow().certificate());
  }
}
