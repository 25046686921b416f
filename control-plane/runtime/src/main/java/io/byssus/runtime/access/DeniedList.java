package io.byssus.runtime.access;

import io.byssus.clustermap.tls.CertificateName;
import io.byssus.model.Utf8Text;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The content of the {@code denied} file, which works without the control plane. Each line is a
 * principal, a group, or a certificate's serial number in hexadecimal; {@code #} starts a comment.
 *
 * @param invalidLines the numbers of the lines that are none of these
 */
record DeniedList(Set<String> principals, Set<BigInteger> serials, List<Integer> invalidLines) {
  static final String FILE = "denied";
  static final DeniedList EMPTY = new DeniedList(Set.of(), Set.of(), List.of());

  private static final Pattern PRINCIPAL = Pattern.compile("(cert|node|token|oidc|group):.+");
  private static final Pattern COMMENT = Pattern.compile("(^|\\s)#.*");

  /** Also accepts the forms that openssl prints. */
  private static final Pattern SERIAL =
      Pattern.compile("(?i)(?:serial[:=] ?)?(?:0x)?(\\p{XDigit}[\\p{XDigit}:]*)");

  static DeniedList read(Path directory) throws IOException {
    try {
      return parse(Utf8Text.read(directory.resolve(FILE)));
    } catch (NoSuchFileException e) {
      return EMPTY;
    }
  }

  static DeniedList parse(String text) {
    Set<String> principals = new HashSet<>();
    Set<BigInteger> serials = new HashSet<>();
    List<Integer> invalid = new ArrayList<>();
    List<String> lines = text.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      String line = COMMENT.matcher(lines.get(i)).replaceFirst("").strip();
      Matcher serial = SERIAL.matcher(line);
      if (PRINCIPAL.matcher(line).matches()) {
        principals.add(line);
      } else if (serial.matches()) {
        serials.add(new BigInteger(serial.group(1).replace(":", ""), 16));
      } else if (!line.isEmpty()) {
        invalid.add(i + 1);
      }
    }
    return new DeniedList(Set.copyOf(principals), Set.copyOf(serials), List.copyOf(invalid));
  }

  boolean deniesSerial(List<X509Certificate> chain) {
    return !serials.isEmpty()
        && chain.stream().map(X509Certificate::getSerialNumber).anyMatch(serials::contains);
  }

  boolean deniesServer(List<X509Certificate> chain) {
    try {
      return deniesSerial(chain)
          || principals.contains(CertificateName.of(chain.get(0)).principal());
    } catch (CertificateException e) {
      // Every node's certificate has a name, so this server is not a node.
      return true;
    }
  }

  boolean denies(Identity identity) {
    return !principals.isEmpty()
        && (principals.contains(identity.principal())
            || identity.groups().stream().anyMatch(principals::contains));
  }
}
