package io.byssus.runtime.certs;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Trusts the certificates of a PEM text, such as a definition's {@code certificateFile}. */
public final class TrustedCertificates {
  private TrustedCertificates() {}

  /**
   * Returns a context that trusts these certificates and no others.
   *
   * @throws IllegalArgumentException if the text has no certificate in PEM
   */
  public static SSLContext sslContext(String pem) {
    try {
      KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
      trusted.load(null, null);
      var text = new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8));
      for (Certificate one : CertificateFactory.getInstance("X.509").generateCertificates(text)) {
        trusted.setCertificateEntry("" + trusted.size(), one);
      }
      if (trusted.size() == 0) {
        throw new CertificateException("it is empty");
      }
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(trusted);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException(
          "certificateFile contains no PEM certificate: " + e.getMessage(), e);
    }
  }
}
