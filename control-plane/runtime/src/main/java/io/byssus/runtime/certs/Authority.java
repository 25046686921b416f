package io.byssus.runtime.certs;

import io.byssus.clustermap.tls.CertificateName;
import io.byssus.clustermap.tls.CertificateRole;
import io.byssus.clustermap.tls.TlsMaterial;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/** The certificate authority of one cluster. All keys are EC P-256. Immutable. */
public final class Authority {
  /** The file with the authority's private key. */
  public static final String KEY = "ca.key";

  private static final Duration VALIDITY = Duration.ofDays(3_650);

  /** A new certificate is also valid on a machine whose clock is behind by this much. */
  private static final Duration CLOCK_SKEW = Duration.ofMinutes(10);

  private static final Pattern CLUSTER = Pattern.compile("[a-z0-9._-]{1,63}");
  private static final Pattern DNS_NAME = Pattern.compile("(\\*\\.)?[A-Za-z0-9._-]{1,253}");
  private static final int MAX_COMMON_NAME = 64;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final String cluster;
  private final PrivateKey key;

  /** This authority's certificate, followed by those of the other trusted authorities. */
  private final List<X509Certificate> trusted;

  private Authority(String cluster, PrivateKey key, List<X509Certificate> trusted) {
    this.cluster = cluster;
    this.key = key;
    this.trusted = trusted;
  }

  /**
   * Creates an authority that is valid for ten years.
   *
   * @param cluster the trust domain of its certificates
   * @throws ByssusException if that name is invalid
   */
  public static Authority create(String cluster) {
    if (!CLUSTER.matcher(cluster).matches()) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          "the cluster name in certificates must be 1 to 63 lower-case letters, digits, '.', '_' or"
              + " '-', got '"
              + cluster
              + "'");
    }
    try {
      KeyPair pair = newKeyPair();
      // Verifiers select an issuer by subject, so the authorities of a bundle need distinct ones.
      X500Name subject =
          subject(cluster, "Byssus authority " + HexFormat.of().toHexDigits(RANDOM.nextLong()));
      X509v3CertificateBuilder certificate =
          begin(subject, subject, pair.getPublic(), Instant.now().plus(VALIDITY))
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
              .addExtension(
                  Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      return new Authority(
          cluster, pair.getPrivate(), List.of(sign(certificate, pair.getPrivate())));
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this JVM cannot create EC P-256 certificates", e);
    }
  }

  /**
   * Reads an authority that {@link #save} wrote.
   *
   * @throws IOException if a file is missing or invalid
   */
  public static Authority load(Path directory) throws IOException {
    Path file = directory.resolve(TlsMaterial.AUTHORITIES);
    X509Certificate certificate = TlsMaterial.certificates(file).get(0);
    PrivateKey key = TlsMaterial.key(directory.resolve(KEY));
    RDN[] organisation = subjectOf(certificate).getRDNs(BCStyle.O);
    try {
      if (!TlsMaterial.isPair(key, certificate)) {
        throw new IOException(
            directory.resolve(KEY) + " is not the key of the certificate in " + file);
      }
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot use the authority in " + directory + ": " + e.getMessage(), e);
    }
    if (organisation.length != 1 || !key.getAlgorithm().equals("EC")) {
      throw new IOException(file + " is not an authority that 'byssus certs create' created");
    }
    return new Authority(
        organisation[0].getFirst().getValue().toString(), key, List.of(certificate));
  }

  /**
   * Writes this authority's own certificate and its key.
   *
   * @throws FileAlreadyExistsException if the directory already contains an authority's key
   */
  public void save(Path directory) throws IOException {
    Path keyFile = directory.resolve(KEY);
    if (Files.exists(keyFile)) {
      throw new FileAlreadyExistsException(
          keyFile.toString(), null, "an authority is never overwritten");
    }
    PemFiles.writeCertificates(directory.resolve(TlsMaterial.AUTHORITIES), List.of(certificate()));
    PemFiles.writeKey(keyFile, key);
  }

  /** The trust domain of the certificates that this authority issues. */
  public String cluster() {
    return cluster;
  }

  /** The authority's own certificate. */
  public X509Certificate certificate() {
    return trusted.get(0);
  }

  /** Returns this authority with another one added to every {@code ca.crt} that it writes. */
  public Authority alsoTrusting(Authority other) {
    return new Authority(
        cluster, key, Stream.concat(trusted.stream(), other.trusted.stream()).distinct().toList());
  }

  /** Writes only {@code ca.crt}, which is all that a client with a token needs. */
  public void writeTrust(Path directory) throws IOException {
    PemFiles.writeCertificates(directory.resolve(TlsMaterial.AUTHORITIES), trusted);
  }

  /**
   * Writes {@code ca.crt}, {@code tls.crt} and a new {@code tls.key}, replacing existing files.
   *
   * @param hosts the DNS names and IP addresses at which a node is reached; empty for users
   * @param validity counted from now, and limited to the authority's own
   * @return the new certificate
   * @throws ByssusException if the name or a host is invalid
   */
  public X509Certificate issue(
      Path directory, CertificateRole role, String name, List<String> hosts, Duration validity)
      throws IOException {
    GeneralNames names = names(new CertificateName(cluster, role, name), hosts);
    KeyPurposeId[] purposes =
        role.isNode()
            ? new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}
            : new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth};
    Instant expiry =
        Collections.min(
            List.of(Instant.now().plus(validity), certificate().getNotAfter().toInstant()));
    try {
      KeyPair pair = newKeyPair();
      X509Certificate issued =
          sign(
              begin(subjectOf(certificate()), subject(cluster, name), pair.getPublic(), expiry)
                  .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                  .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                  .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
                  .addExtension(Extension.subjectAlternativeName, false, names)
                  .addExtension(
                      Extension.authorityKeyIdentifier,
                      false,
                      new JcaX509ExtensionUtils()
                          .createAuthorityKeyIdentifier(certificate().getPublicKey())),
              key);
      writeTrust(directory);
      PemFiles.writeKey(directory.resolve(TlsMaterial.KEY), pair.getPrivate());
      PemFiles.writeCertificates(directory.resolve(TlsMaterial.CERTIFICATE), List.of(issued));
      return issued;
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot issue a certificate for " + name + ": " + e.getMessage(), e);
    }
  }

  /** The validity with which a certificate was issued. */
  static Duration validityOf(X509Certificate issued) {
    return Duration.between(issued.getNotBefore().toInstant(), issued.getNotAfter().toInstant())
        .minus(CLOCK_SKEW);
  }

  /**
   * Checks that a certificate can name these hosts.
   *
   * @throws ByssusException if it cannot
   */
  public static void checkHosts(List<String> hosts) {
    for (String host : hosts) {
      if (!IPAddress.isValid(host) && !DNS_NAME.matcher(host).matches()) {
        throw new ByssusException(
            ErrorCode.INVALID_REQUEST,
            "a host must be a DNS name or an IP address without a port, got '" + host + "'");
      }
    }
  }

  private static GeneralNames names(CertificateName name, List<String> hosts) {
    if (CertificateName.parse(name.toString()).isEmpty()) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          "a certificate's name must consist of letters, digits, '.', '_', '@' and '-', got '"
              + name.name()
              + "'");
    }
    checkHosts(hosts);
    List<GeneralName> names = new ArrayList<>();
    names.add(new GeneralName(GeneralName.uniformResourceIdentifier, name.toString()));
    for (String host : hosts) {
      names.add(
          new GeneralName(
              IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host));
    }
    return new GeneralNames(names.toArray(GeneralName[]::new));
  }

  private static X509v3CertificateBuilder begin(
      X500Name issuer, X500Name subject, PublicKey key, Instant expiry)
      throws GeneralSecurityException, IOException {
    Instant start = Collections.min(List.of(Instant.now(), expiry)).minus(CLOCK_SKEW);
    BigInteger serial = new BigInteger(126, RANDOM).setBit(126);
    return new JcaX509v3CertificateBuilder(
            issuer, serial, Date.from(start), Date.from(expiry), subject, key)
        .addExtension(
            Extension.subjectKeyIdentifier,
            false,
            new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
  }

  private static X509Certificate sign(X509v3CertificateBuilder certificate, PrivateKey key)
      throws GeneralSecurityException {
    try {
      return new JcaX509CertificateConverter()
          .getCertificate(
              certificate.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key)));
    } catch (OperatorCreationException e) {
      throw new GeneralSecurityException(e.getMessage(), e);
    }
  }

  private static X500Name subject(String cluster, String commonName) {
    return new X500NameBuilder()
        .addRDN(BCStyle.O, cluster)
        .addRDN(BCStyle.CN, commonName.substring(0, Math.min(commonName.length(), MAX_COMMON_NAME)))
        .build();
  }

  private static X500Name subjectOf(X509Certificate certificate) {
    return X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
  }

  private static KeyPair newKeyPair() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
    return generator.generateKeyPair();
  }
}
