package io.byssus.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.tls.TlsMaterial;
import io.byssus.runtime.certs.CertificateTree;
import io.byssus.runtime.certs.CertificateTree.Holder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertsCommandTest {
  private static final String SERVER = "../deploy/server.yaml";
  private static final String DISPATCHER = "../deploy/dispatcher.yaml";

  private final CommandRun run = new CommandRun();

  @TempDir Path directory;
  private Path out;
  private CertificateTree tree;

  @BeforeEach
  void chooseDirectory() {
    out = directory.resolve("tls");
    tree = new CertificateTree(out);
  }

  private void certs(int exit, String error, String... words) {
    List<String> all = new ArrayList<>(List.of("certs"));
    all.addAll(List.of(words));
    all.addAll(List.of("--out", out.toString()));
    assertEquals(exit, run.execute(all), run::errors);
    assertTrue(run.errors().contains(error), run::errors);
  }

  private Holder holder(String name) throws IOException {
    return tree.holder(name).orElseThrow();
  }

  @Test
  void aHelmReleaseGetsOneSharedCertificateForEachRole() throws IOException {
    certs(2, "give either", "create");
    certs(2, "give either", "create", "--helm-release", "data/shop", SERVER);
    certs(2, "must be NAMESPACE/RELEASE", "create", "--helm-release", "shop");
    certs(0, "", "create", "--helm-release", "data/shop", "--host", "db.example.org");

    assertEquals(List.of("*.shop-server.data.svc"), holder("shop-server-").hosts());
    assertTrue(holder("shop-dispatcher-").hosts().contains("db.example.org"));
    assertTrue(holder("shop-server-").name().covers("shop-server-green-12"));
    assertFalse(holder("shop-server-").name().covers("shop-replayer-0"));
    certs(0, "", "issue", "node", SERVER);
    assertFalse(holder("server-1").name().covers("server-10"));
    certs(0, "", "issue", "node", "--helm-release", "other/shop");
    certs(0, "", "renew");
    assertEquals(List.of("*.shop-server.other.svc"), holder("shop-server-").hosts());
    certs(2, "missing required parameter: NAME", "issue", "user");
  }

  @Test
  void everySampleGetsTheCertificateOfItsRoleAndHosts() throws IOException {
    certs(
        0,
        "",
        "create",
        "--cluster",
        "shop",
        "--host",
        "db.example.org",
        SERVER,
        DISPATCHER,
        "../deploy/control-plane.yaml",
        "../deploy/replayer.yaml");

    assertTrue(run.text().contains(tree.authorityKey() + ". It grants full access"), run::text);
    assertEquals(
        List.of(
            "spiffe://shop/admin/admin",
            "spiffe://shop/control-plane/cp-1",
            "spiffe://shop/dispatcher/dispatcher-1",
            "spiffe://shop/replayer/replayer-1",
            "spiffe://shop/server/server-1"),
        tree.holders().stream().map(holder -> holder.name().toString()).toList());
    assertEquals(
        List.of("server-1.byssus.internal", "localhost", "127.0.0.1"), holder("server-1").hosts());
    assertTrue(holder("dispatcher-1").hosts().contains("db.example.org"));
    assertEquals(List.of(), TlsMaterial.read(tree.folder("client")).chain());
  }

  @Test
  void anAuthorityIsNeverOverwritten() throws IOException {
    certs(0, "", "create", SERVER);
    X509Certificate first = tree.authority().certificate();

    certs(6, "never overwritten", "create", SERVER);

    assertEquals(first, tree.authority().certificate());
  }

  @Test
  void mistakesAreReportedBeforeAnythingIsWritten() throws IOException {
    String anyRole =
        Files.writeString(
                directory.resolve("a.yaml"),
                "{node-id: a, data: a, control-plane: ['127.0.0.1:7402'], kafka: {bootstrap:"
                    + " 'k:1'}}")
            .toString();

    certs(2, "no such file", "create", SERVER, "missing.yaml");
    certs(2, "both have the node-id server-1", "create", SERVER, SERVER);
    certs(2, "without a port", "create", DISPATCHER, "--host", "db:7400");
    certs(2, "lower-case", "create", SERVER, "--cluster", "Shop");
    certs(2, "specify one, as in server=", "create", anyRole);
    certs(1, "byssus certs create", "issue", "user", "ann");
    assertTrue(Files.notExists(out));
    certs(0, "", "create", "dispatcher=" + anyRole);
    assertEquals("spiffe://byssus/dispatcher/a", holder("a").name().toString());
  }

  @Test
  void aUserCannotTakeTheFolderOfANodeOrOfTheAuthority() throws IOException {
    certs(0, "", "create", SERVER);

    certs(0, "", "issue", "user", "ann@example.org");
    certs(2, "already contains", "issue", "user", "server-1");
    for (String name : List.of("authority", "admin", "..", "../ann")) {
      certs(2, "reserved", "issue", "user", name);
    }
    assertEquals("cert:ann@example.org", holder("ann@example.org").name().principal());
  }

  @Test
  void renewalKeepsTheNameAndHostsAndChangesTheKey() throws IOException {
    certs(0, "", "create", SERVER, "--valid-for", "1d");
    Holder before = holder("server-1");

    certs(0, "", "renew", "server-1", "--valid-for", "2d");

    Holder after = holder("server-1");
    assertEquals(before.name(), after.name());
    assertEquals(before.hosts(), after.hosts());
    assertNotEquals(before.certificate().getPublicKey(), after.certificate().getPublicKey());
    assertTrue(
        after
            .certificate()
            .getNotAfter()
            .toInstant()
            .isAfter(holder("admin").certificate().getNotAfter().toInstant()));
  }

  @Test
  void renewalAndRotationDoNotExtendAShortLivedCertificate() throws IOException {
    certs(0, "", "create", SERVER);
    certs(0, "", "issue", "admin", "on-call", "--valid-for", "12h");

    certs(0, "", "renew");
    certs(0, "", "rotate", "trust");
    certs(0, "", "rotate", "switch");

    Map.of("on-call", 12L, "server-1", 365 * 24L)
        .forEach(
            (name, hours) -> {
              Instant expiry =
                  assertDoesNotThrow(() -> holder(name)).certificate().getNotAfter().toInstant();
              assertEquals(
                  hours, Duration.between(Instant.now(), expiry).plusMinutes(30).toHours());
            });
  }

  @Test
  void neighbouringStepsOfARotationTrustEachOtherAndNoStepCanBeSkipped() throws Exception {
    certs(0, "", "create", SERVER);
    TlsMaterial first = TlsMaterial.read(tree.folder("server-1"));
    TlsMaterial before = first;
    certs(1, "rotate trust' first", "rotate", "switch");

    for (String step : List.of("trust", "trust", "switch", "switch", "finish", "finish")) {
      certs(0, "", "rotate", step);
      if (step.equals("trust")) {
        certs(1, "rotate switch' first", "rotate", "finish");
      }
      TlsMaterial after = TlsMaterial.read(tree.folder("server-1"));
      before.verifyClient(after.chain());
      after.verifyClient(before.chain());
      TlsMaterial.read(tree.folder("client")).verifyClient(after.chain());
      before = after;
    }

    TlsMaterial last = before;
    assertThrows(CertificateException.class, () -> last.verifyClient(first.chain()));
  }
}
