package io.byssus.tables.origin;

import io.byssus.runtime.config.Section;
import java.util.Optional;

/**
 * Requires TLS and a certificate for the host of the address.
 *
 * @param certificateFile a secret with the trusted certificates in PEM; empty for the JVM's trust
 *     store
 */
public record Tls(Optional<String> certificateFile) {
  /** Reads the key {@code tls} of a section. Without a value it means {@code {}}, not "off". */
  public static Optional<Tls> of(Section parent) {
    return parent
        .optionalSection("tls", Tls::read)
        .or(() -> Optional.of(new Tls(Optional.empty())).filter(tls -> parent.hasKey("tls")));
  }

  /** Reads a {@code tls} section. */
  private static Tls read(Section r) {
    r.about("connects with TLS and verifies the server's certificate and host name");
    return new Tls(
        SecretFile.setting(r, "certificateFile")
            .about(
                "a PEM file with the certificates to trust, in the replayers' secrets"
                    + " directory; by default the JVM's trust store")
            .optional());
  }
}
