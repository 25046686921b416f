package io.byssus.clustermap.tls;

import io.byssus.clustermap.PeerCredentials;
import io.byssus.clustermap.Threads;
import io.grpc.TlsChannelCredentials;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A certificate directory that is read again periodically. If its files are invalid, for example
 * while they are being replaced, the last valid ones stay in use.
 */
public final class TlsFiles implements AutoCloseable {
  /** How often the directory is read. */
  public static final Duration RELOAD_INTERVAL = Duration.ofSeconds(2);

  private static final Logger log = LoggerFactory.getLogger(TlsFiles.class);

  private final Path directory;
  private final Check check;
  private final AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
  private final AdvancedTlsX509TrustManager trust;
  private final ScheduledExecutorService reloader = Threads.scheduler("tls-reload", 1);
  private volatile TlsMaterial current;
  private volatile Predicate<List<X509Certificate>> refusedServers = chain -> false;
  private volatile Object version;
  private String lastProblem = "";

  /** A further requirement on the files. */
  @FunctionalInterface
  public interface Check {
    /** Throws an exception that describes the problem if the files must not be used. */
    void accept(TlsMaterial material) throws IOException;
  }

  private TlsFiles(Path directory, Check check) throws GeneralSecurityException {
    this.directory = directory;
    this.check = check;
    this.trust =
        AdvancedTlsX509TrustManager.newBuilder()
            .setSslSocketAndEnginePeerVerifier(new ServerCheck())
            .build();
  }

  /**
   * Reads a directory and starts to follow it.
   *
   * @throws IOException if its files are missing or invalid, or fail the check
   */
  public static TlsFiles open(Path directory, Check check) throws IOException {
    try {
      TlsFiles files = new TlsFiles(directory, check);
      files.use(TlsMaterial.read(directory));
      long millis = RELOAD_INTERVAL.toMillis();
      files.reloader.scheduleWithFixedDelay(files::reload, millis, millis, TimeUnit.MILLISECONDS);
      return files;
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot use the files in " + directory + ": " + e.getMessage(), e);
    }
  }

  /** Reads the directory now. */
  public synchronized void reload() {
    try {
      TlsMaterial read = TlsMaterial.read(directory, current);
      if (!read.hasCertificatesOf(current)) {
        use(read);
        log.info("Reloaded TLS certificates: directory={}", directory);
      }
      lastProblem = "";
    } catch (IOException | GeneralSecurityException | RuntimeException e) {
      String problem = String.valueOf(e.getMessage());
      if (!problem.equals(lastProblem) && !reloader.isShutdown()) {
        log.warn("Failed to reload TLS certificates; keeping the previous ones: {}", problem);
      }
      lastProblem = problem;
    }
  }

  private void use(TlsMaterial material) throws IOException, GeneralSecurityException {
    check.accept(material);
    trust.updateTrustCredentials(material.authorities().toArray(X509Certificate[]::new));
    material
        .privateKey()
        .ifPresent(
            key ->
                keys.updateIdentityCredentials(
                    material.chain().toArray(X509Certificate[]::new), key));
    current = material;
    version = new Object();
  }

  /** Makes channels connect again, and refuse the servers whose certificate chain matches. */
  public void refuseServers(Predicate<List<X509Certificate>> refused) {
    refusedServers = refused;
    version = new Object();
  }

  /** TLS with this directory's authorities, and with its certificate if it has one. */
  public PeerCredentials credentials() {
    TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder().trustManager(trust);
    if (!current.chain().isEmpty()) {
      tls.keyManager(keys);
    }
    return PeerCredentials.tls(tls.build(), () -> version);
  }

  /** The files in use. The result is a different object exactly if a certificate has changed. */
  public TlsMaterial current() {
    return current;
  }

  /** Presents the current certificate in handshakes. */
  public X509ExtendedKeyManager keyManager() {
    return keys;
  }

  /** Verifies peers against the current authorities, and verifies servers' host names. */
  public X509ExtendedTrustManager trustManager() {
    return trust;
  }

  @Override
  public void close() {
    reloader.shutdownNow();
  }

  private final class ServerCheck
      implements AdvancedTlsX509TrustManager.SslSocketAndEnginePeerVerifier {
    @Override
    public void verifyPeerCertificate(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      // A refused client completes its handshake, so that its calls can return the reason.
      if (engine.getUseClientMode() && refusedServers.test(List.of(chain))) {
        throw new CertificateException("the server is listed in this node's 'denied' file");
      }
    }

    @Override
    public void verifyPeerCertificate(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      throw new CertificateException("only Netty's connections are supported");
    }
  }
}
