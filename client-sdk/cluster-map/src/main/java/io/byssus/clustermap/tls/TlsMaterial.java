package io.byssus.clustermap.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.model.Utf8Text;
import io.grpc.util.CertificateUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** The validated content of a certificate directory at one time. Immutable. */
public final class TlsMaterial {
  /** The trusted authorities, in PEM. */
  public static final String AUTHORITIES = "ca.crt";

  /** The holder's certificate, followed by any intermediate certificates, in PEM. */
  public static final String CERTIFICATE = "tls.crt";

  /** The holder's private key, in unencrypted PKCS#8 PEM. */
  public static final String KEY = "tls.key";

  private final List<X509Certificate> authorities;
  private final List<X509Certificate> chain;
  private final Optional<PrivateKey> key;
  private final X509TrustManager trust;

  private TlsMaterial(
      List<X509Certificate> authorities, List<X509Certificate> chain, Optional<PrivateKey> key)
      throws IOException, GeneralSecurityException {
    this.authorities = authorities;
    this.chain = chain;
    this.key = key;
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (int i = 0; i < authorities.size(); i++) {
      store.setCertificateEntry("authority-" + i, authorities.get(i));
    }
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    trust = (X509TrustManager) factory.getTrustManagers()[0];
  }

  /**
   * Reads a directory. A client that authenticates with a token needs only {@link #AUTHORITIES}.
   *
   * @throws IOException with a message that names the file and the problem
   */
  public static TlsMaterial read(Path directory) throws IOException {
    return read(directory, null);
  }

  /** Reads a directory. Skips the costly check of the key if {@code known} has the same pair. */
  static TlsMaterial read(Path directory, TlsMaterial known) throws IOException {
    if (Files.isRegularFile(directory)) {
      throw new IOException(
          directory + " is a file; name the directory that contains " + AUTHORITIES);
    }
    List<X509Certificate> authorities = certificates(directory.resolve(AUTHORITIES));
    Path certificateFile = directory.resolve(CERTIFICATE);
    Path keyFile = directory.resolve(KEY);
    try {
      if (Files.notExists(certificateFile) && Files.notExists(keyFile)) {
        return new TlsMaterial(authorities, List.of(), Optional.empty());
      }
      List<X509Certificate> chain = certificates(certificateFile);
      PrivateKey key = key(keyFile);
      // gRPC accepts a mismatched pair, and every handshake then fails.
      boolean checked =
          known != null && chain.equals(known.chain) && known.key.equals(Optional.of(key));
      if (!checked && !isPair(key, chain.get(0))) {
        throw new IOException(keyFile + " is not the key of the certificate in " + certificateFile);
      }
      return new TlsMaterial(authorities, chain, Optional.of(key));
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot use the files in " + directory + ": " + e.getMessage(), e);
    }
  }

  /**
   * Reads all certificates in a PEM file.
   *
   * @throws IOException if the file cannot be read or contains none
   */
  public static List<X509Certificate> certificates(Path file) throws IOException {
    try {
      X509Certificate[] all =
          CertificateUtils.getX509Certificates(new ByteArrayInputStream(bytes(file)));
      if (all.length == 0) {
        throw new IOException(file + " contains no certificate");
      }
      return List.of(all);
    } catch (CertificateException e) {
      throw new IOException(
          file
              + " is not a PEM certificate file, or contains more than certificates: "
              + e.getMessage(),
          e);
    }
  }

  /**
   * Reads a private key.
   *
   * @throws IOException if the file cannot be read or has another format
   */
  public static PrivateKey key(Path file) throws IOException {
    byte[] pem = bytes(file);
    if (!new String(pem, ISO_8859_1).contains("BEGIN PRIVATE KEY")) {
      throw new IOException(
          file
              + " is not an unencrypted PKCS#8 key; convert it with 'openssl pkcs8 -topk8 -nocrypt"
              + " -in OLD -out NEW'");
    }
    try {
      return CertificateUtils.getPrivateKey(new ByteArrayInputStream(pem));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IOException(file + " does not contain a valid RSA or EC key", e);
    }
  }

  /** Whether a key belongs to a certificate. */
  public static boolean isPair(PrivateKey key, X509Certificate certificate)
      throws GeneralSecurityException {
    if (!key.getAlgorithm().equals(certificate.getPublicKey().getAlgorithm())) {
      return false;
    }
    Signature probe =
        Signature.getInstance(
            key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA");
    probe.initSign(key);
    byte[] signature = probe.sign();
    probe.initVerify(certificate.getPublicKey());
    return probe.verify(signature);
  }

  private static byte[] bytes(Path file) throws IOException {
    try {
      return Utf8Text.read(file).getBytes(UTF_8);
    } catch (NoSuchFileException e) {
      throw new IOException(file + " does not exist; 'byssus certs' creates such files", e);
    } catch (AccessDeniedException e) {
      throw new IOException(file + " is not readable by this user", e);
    }
  }

  /** The trusted authorities; at least one. */
  public List<X509Certificate> authorities() {
    return authorities;
  }

  /** The holder's certificate and its intermediates; empty if the directory has none. */
  public List<X509Certificate> chain() {
    return chain;
  }

  Optional<PrivateKey> privateKey() {
    return key;
  }

  /**
   * Verifies a client's chain.
   *
   * @throws CertificateException if it has expired, or does not lead to one of the authorities
   */
  public void verifyClient(List<X509Certificate> client) throws CertificateException {
    trust.checkClientTrusted(client.toArray(X509Certificate[]::new), "UNKNOWN");
  }

  boolean hasCertificatesOf(TlsMaterial other) {
    return authorities.equals(other.authorities) && chain.equals(other.chain);
  }
}
