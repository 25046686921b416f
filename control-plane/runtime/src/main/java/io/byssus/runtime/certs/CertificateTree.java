package io.byssus.runtime.certs;

import io.byssus.clustermap.tls.CertificateName;
import io.byssus.clustermap.tls.CertificateRole;
import io.byssus.clustermap.tls.TlsMaterial;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The directory that {@code byssus certs} maintains: the authority, a folder for each node and
 * user, and a folder with only {@code ca.crt} for clients with a token.
 *
 * <p>Replacing the authority takes three steps, after each of which the operator distributes the
 * folders. The authority folders record the current step, and every step can be repeated.
 */
public final class CertificateTree {
  /** The validity of a certificate unless the operator chooses another. */
  public static final Duration DEFAULT_VALIDITY = Duration.ofDays(365);

  /** The name and folder of the first administrator's certificate. */
  public static final String ADMIN = "admin";

  /** The folder for clients that authenticate with a token. */
  public static final String CLIENT = "client";

  private static final String AUTHORITY = "authority";
  private static final String NEXT = "authority-next";
  private static final String PREVIOUS = "authority-previous";
  private static final Set<String> RESERVED = Set.of(CLIENT, AUTHORITY, NEXT, PREVIOUS);
  private static final Set<Object> HOST_NAME_TYPES = Set.of(2, 7);

  private final Path root;

  /** The certificate in one folder. */
  public record Holder(
      Path folder, CertificateName name, List<String> hosts, X509Certificate certificate) {}

  /** Accesses no file. */
  public CertificateTree(Path root) {
    this.root = root;
  }

  /** The folder of a node or user. */
  public Path folder(String name) {
    return root.resolve(name);
  }

  /** The file with the key that signs certificates. */
  public Path authorityKey() {
    return root.resolve(AUTHORITY).resolve(Authority.KEY);
  }

  /** Whether the directory has an authority. */
  public boolean exists() {
    return has(AUTHORITY) || has(NEXT) || has(PREVIOUS);
  }

  /**
   * Creates the authority and the folder {@link #CLIENT}.
   *
   * @throws FileAlreadyExistsException if the directory already has an authority
   */
  public void create(String cluster) throws IOException {
    if (exists()) {
      throw new FileAlreadyExistsException(
          root.toString(),
          null,
          "an authority exists and is never overwritten; add or renew certificates"
              + " with 'byssus certs issue', or choose another directory");
    }
    Authority authority = Authority.create(cluster);
    authority.save(folder(AUTHORITY));
    authority.writeTrust(folder(CLIENT));
  }

  /** The signing authority. During a replacement it also trusts the other one. */
  public Authority authority() throws IOException {
    if (!exists()) {
      throw new IOException(
          root
              + " has no authority ("
              + authorityKey()
              + "); create one with 'byssus certs create'");
    }
    Authority authority = Authority.load(folder(AUTHORITY));
    for (String other : List.of(NEXT, PREVIOUS)) {
      if (has(other)) {
        authority = authority.alsoTrusting(Authority.load(folder(other)));
      }
    }
    return authority;
  }

  /**
   * Checks that a name can be a certificate's name and a folder of this directory.
   *
   * @throws ByssusException if it cannot
   */
  public static void checkName(CertificateRole role, String name) {
    if (name.equals(ADMIN) && role != CertificateRole.ADMIN) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          "the name 'admin' is reserved for an administrator's certificate");
    }
    if (RESERVED.contains(name) || !name.matches("[A-Za-z0-9_][A-Za-z0-9._@-]{0,127}")) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          "'"
              + name
              + "' cannot name a certificate; use at most 128 letters, digits, '.', '_', '@'"
              + " and '-', and none of the reserved names "
              + RESERVED.stream().sorted().toList());
    }
  }

  /**
   * Writes a certificate into the folder of its name, replacing an earlier one of the same role.
   *
   * @throws ByssusException if the name or a host is invalid, or another role has the name
   */
  public Holder issue(CertificateRole role, String name, List<String> hosts, Duration validity)
      throws IOException {
    checkName(role, name);
    Optional<Holder> before = holder(name);
    if (before.isPresent() && before.get().name().role() != role) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          folder(name)
              + " already contains the certificate "
              + before.get().name()
              + "; choose another name, or delete that folder");
    }
    authority().issue(folder(name), role, name, hosts, validity);
    return holder(name).orElseThrow();
  }

  /**
   * Replaces a certificate and its key, and keeps its name and hosts.
   *
   * @param wanted empty keeps the length of its validity
   */
  public Holder renew(Holder holder, Optional<Duration> wanted) throws IOException {
    Duration validity = wanted.orElseGet(() -> Authority.validityOf(holder.certificate()));
    CertificateName name = holder.name();
    return new Holder(
        holder.folder(),
        name,
        holder.hosts(),
        authority().issue(holder.folder(), name.role(), name.name(), holder.hosts(), validity));
  }

  /** The certificate in a folder; empty if it has none. */
  public Optional<Holder> holder(String name) throws IOException {
    Path file = folder(name).resolve(TlsMaterial.CERTIFICATE);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    X509Certificate certificate = TlsMaterial.certificates(file).get(0);
    try {
      CertificateName identity = CertificateName.of(certificate);
      List<String> hosts =
          certificate.getSubjectAlternativeNames().stream()
              .filter(entry -> HOST_NAME_TYPES.contains(entry.get(0)))
              .map(entry -> (String) entry.get(1))
              .toList();
      return Optional.of(new Holder(folder(name), identity, hosts, certificate));
    } catch (CertificateException e) {
      throw new IOException("cannot use " + file + ": " + e.getMessage(), e);
    }
  }

  /** All certificates, in the order of their folders' names. */
  public List<Holder> holders() throws IOException {
    if (!Files.isDirectory(root)) {
      throw new IOException(root + " is not a directory; create it with 'byssus certs create'");
    }
    List<Holder> holders = new ArrayList<>();
    try (Stream<Path> folders = Files.list(root)) {
      for (Path folder : folders.sorted().toList()) {
        holder(folder.getFileName().toString()).ifPresent(holders::add);
      }
    }
    return holders;
  }

  /** Step 1 of a replacement: creates the next authority, and adds it to every {@code ca.crt}. */
  public void trustNextAuthority() throws IOException {
    String cluster = authority().cluster();
    if (has(PREVIOUS)) {
      throw outOfOrder("a replacement is in progress", "finish");
    }
    if (!has(NEXT)) {
      Authority.create(cluster).save(folder(NEXT));
    }
    writeTrust();
  }

  /** Step 2: makes the next authority the signing one, and reissues every certificate. */
  public void switchAuthority(Optional<Duration> validity) throws IOException {
    if (!has(NEXT) && !has(PREVIOUS)) {
      throw outOfOrder("there is no next authority", "trust");
    }
    if (!has(PREVIOUS)) {
      Files.move(folder(AUTHORITY), folder(PREVIOUS));
    }
    if (has(NEXT)) {
      Files.move(folder(NEXT), folder(AUTHORITY));
    }
    for (Holder holder : holders()) {
      renew(holder, validity);
    }
  }

  /** Step 3: deletes the previous authority, and removes it from every {@code ca.crt}. */
  public void dropPreviousAuthority() throws IOException {
    var signer = authority().certificate().getSubjectX500Principal();
    if (has(NEXT)
        || holders().stream()
            .anyMatch(h -> !h.certificate().getIssuerX500Principal().equals(signer))) {
      throw outOfOrder("some certificates are not from the new authority", "switch");
    }
    Files.deleteIfExists(folder(PREVIOUS).resolve(Authority.KEY));
    Files.deleteIfExists(folder(PREVIOUS).resolve(TlsMaterial.AUTHORITIES));
    Files.deleteIfExists(folder(PREVIOUS));
    writeTrust();
  }

  private void writeTrust() throws IOException {
    Authority authority = authority();
    authority.writeTrust(folder(CLIENT));
    for (Holder holder : holders()) {
      authority.writeTrust(holder.folder());
    }
  }

  private boolean has(String authority) {
    return Files.exists(folder(authority).resolve(Authority.KEY));
  }

  private IOException outOfOrder(String state, String step) {
    return new IOException(
        "in " + root + ", " + state + "; run 'byssus certs rotate " + step + "' first");
  }
}
