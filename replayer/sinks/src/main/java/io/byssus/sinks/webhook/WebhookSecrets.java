package io.byssus.sinks.webhook;

import com.google.common.base.Suppliers;
import io.byssus.runtime.certs.TrustedCertificates;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;

/** Reads a webhook's files in the secrets directory. Thread-safe. */
final class WebhookSecrets {
  private static final Duration LIFETIME = Duration.ofSeconds(10);

  private final WebhookSpec spec;
  private final UnaryOperator<String> files;
  private final Supplier<Signer> signer;
  private final Supplier<String> problem;

  WebhookSecrets(WebhookSpec spec, UnaryOperator<String> files) {
    this.spec = spec;
    this.files = files;
    this.signer = Suppliers.memoizeWithExpiration(this::readSigner, LIFETIME);
    this.problem = Suppliers.memoizeWithExpiration(this::check, LIFETIME);
  }

  /** The signer; throws {@link IllegalArgumentException} if its file is missing or invalid. */
  Signer signer() {
    return signer.get();
  }

  /** Empty for the JVM's trust store; throws like {@link #signer}. */
  Optional<SSLContext> sslContext() {
    return spec.certificateFile().map(this::readCertificates);
  }

  /** Why a file cannot be used, with the next step; empty if all can. */
  String problem() {
    return problem.get();
  }

  private String check() {
    try {
      readSigner();
      spec.certificateFile().ifPresent(this::readCertificates);
      return "";
    } catch (IllegalArgumentException e) {
      return e.getMessage();
    }
  }

  private Signer readSigner() {
    String step =
        "put the same file into every replayer's secrets directory, and create its content with: "
            + Signer.COMMAND;
    return new Signer(spec.secretFile(), read(spec.secretFile(), step));
  }

  private SSLContext readCertificates(String file) {
    String step = "write the receiver's CA certificate to it in PEM, on every replayer";
    String pem = read(file, step);
    try {
      return TrustedCertificates.sslContext(pem);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("secret file " + file + " has no certificate; " + step, e);
    }
  }

  private String read(String file, String step) {
    try {
      return files.apply(file);
    } catch (RuntimeException e) {
      throw new IllegalArgumentException(
          "secret file %s cannot be read (%s); %s".formatted(file, e.getMessage(), step), e);
    }
  }
}
