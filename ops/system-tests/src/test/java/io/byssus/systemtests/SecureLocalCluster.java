package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientBuilder;
import io.byssus.client.access.AccessLevel;
import io.byssus.client.access.Role;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import io.byssus.model.ApiTokens;
import io.byssus.runtime.SecurityMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/** A small cluster in this JVM that enforces security, with its administrator's client. */
record SecureLocalCluster(Path directory, LocalCluster cluster, ByssusClient admin)
    implements AutoCloseable {
  static SecureLocalCluster start(Path directory) throws IOException, InterruptedException {
    LocalCluster cluster =
        LocalCluster.start(
            new LocalClusterConfig(
                    directory.resolve("data"), OptionalInt.of(1), OptionalInt.of(2), 0)
                .withSecurity(SecurityMode.ENFORCE)
                .withHttpPort(0));
    Path trust = Files.createDirectories(directory.resolve("trust"));
    Files.copy(cluster.adminDirectory().resolve("ca.crt"), trust.resolve("ca.crt"));
    return new SecureLocalCluster(
        directory, cluster, builder(cluster).tls(cluster.adminDirectory()).build());
  }

  private static ByssusClientBuilder builder(LocalCluster cluster) {
    Duration deadline = Duration.ofMinutes(1);
    return ByssusClient.builder()
        .endpoints(cluster.endpoint())
        .readDeadline(deadline)
        .writeDeadline(deadline)
        .adminDeadline(deadline);
  }

  /** A directory with only the authority's certificate. */
  Path trust() {
    return directory.resolve("trust");
  }

  /** Begins a client that trusts the cluster and has no identity. */
  ByssusClientBuilder client() {
    return builder(cluster).tls(trust());
  }

  /** Waits until all nodes enforce the policy. A change itself waits for three seconds at most. */
  void awaitEnforced() {
    LeastPrivilege.await(
        () -> assertEquals(List.of(), admin.access().applyRoles().unconfirmedNodes()));
  }

  /** Sets the role of a token's name. */
  void grant(String name, AccessLevel level, String... resources) {
    admin.access().applyRoles(Role.of(name, "token:" + name).granting(level, resources));
    awaitEnforced();
  }

  /** Creates a role and a token, and returns the token's file. */
  Path token(String name, AccessLevel level, String... resources) throws IOException {
    grant(name, level, resources);
    String token = admin.access().createToken(name).text();
    awaitEnforced();
    return Files.writeString(directory.resolve(name + ".token"), token + "\n");
  }

  /** Replaces the token in a file from {@link #token}, and then revokes the previous one. */
  void rotate(String name) throws IOException {
    Path file = directory.resolve(name + ".token");
    String previous = ApiTokens.id(Files.readString(file).strip()).orElseThrow();
    Path next =
        Files.writeString(
            directory.resolve(name + ".next"), admin.access().createToken(name).text());
    awaitEnforced();
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    admin.access().revokeToken(name, previous);
  }

  @Override
  public void close() {
    admin.close();
    cluster.close();
  }
}
