package io.byssus.controlplane.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.byssus.controlplane.access.OidcKeyTask;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.model.ApiTokens;
import io.byssus.model.Formats;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.Policy;
import io.byssus.testkit.FakeKeyServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The access policy in a Raft group. */
@Tag("slow")
@Timeout(120)
final class PolicyGroupTest {
  @TempDir Path directory;
  private final Socket absentKafka = new Socket();
  private TestGroup group;

  @BeforeEach
  void start() throws IOException {
    absentKafka.bind(new InetSocketAddress("127.0.0.1", 0));
    group = new TestGroup(directory, 3, "127.0.0.1:" + absentKafka.getLocalPort()).startAll();
    submit(
        command ->
            command
                .getInitClusterBuilder()
                .setClusterId("id")
                .setClusterName("shop")
                .setShardCount(1)
                .setReplicationFactor(1)
                .setLogFormatVersion(Formats.HIGHEST));
  }

  @AfterEach
  void stop() throws IOException {
    group.close();
    absentKafka.close();
  }

  private ControlPlaneNode leader() {
    return group.node(group.awaitLeader());
  }

  /** The leader's current term, without tasks. */
  private LeaderTerm term(LongSupplier nanos) {
    ControlPlaneNode node = leader();
    Leadership leadership =
        new Leadership(
            node.group(),
            node.replicated(),
            node.halted(),
            TestGroup.LEASE,
            Clock.systemUTC(),
            nanos,
            () -> 0);
    leadership.start(term -> List.of());
    return leadership.term();
  }

  private Policy submit(Consumer<ControlCommand.Builder> fill) {
    ControlCommand.Builder command = ControlCommand.newBuilder();
    fill.accept(command);
    return term(System::nanoTime).submit(command).policy();
  }

  private Policy createToken(String name) {
    String token = ApiTokens.generate(new SecureRandom());
    return submit(
        command ->
            command
                .getChangePolicyBuilder()
                .getCreateTokenBuilder()
                .setName(name)
                .setId(ApiTokens.id(token).orElseThrow())
                .setSha256(ByteString.copyFrom(ApiTokens.hash(token))));
  }

  private Policy policyOf(ControlPlaneNode node) {
    return node.replicated().state().policy();
  }

  private void awaitOnAll(Policy policy) {
    await()
        .atMost(TestGroup.LIMIT)
        .until(() -> IntStream.range(0, 3).allMatch(i -> policyOf(group.node(i)).equals(policy)));
  }

  @Test
  void thePolicySurvivesSnapshotsLeaderChangesAndRestarts() throws Exception {
    createToken("kept");
    awaitOnAll(createToken("revoked"));
    for (int i = 0; i < 3; i++) {
      group.node(i).group().snapshot().get(10, TimeUnit.SECONDS);
    }
    Policy revoked =
        submit(
            command -> command.getChangePolicyBuilder().getRevokeTokenBuilder().setName("revoked"));

    int first = group.awaitLeader();
    group.stop(first);
    assertEquals(revoked, policyOf(leader()));
    Policy last = createToken("later");
    group.start(first);
    awaitOnAll(last);

    group.stopAll();
    group.startAll();
    awaitOnAll(last);
    assertEquals(
        List.of("kept", "later"),
        last.getTokensList().stream().map(stored -> stored.getToken().getName()).toList());
  }

  @Test
  void theLeaderRefreshesKeysEveryFiveMinutesAndStoresOnlyChanges() throws Exception {
    try (FakeKeyServer server = new FakeKeyServer(directory.resolve("provider"))) {
      String first = publishNewKey(server);
      submit(
          command ->
              command
                  .getChangePolicyBuilder()
                  .getSetOidcBuilder()
                  .getProviderBuilder()
                  .setIssuer("login")
                  .setAudience("byssus")
                  .setKeysUrl(server.url())
                  .setKeysCa(server.certificate()));
      group.stop(group.awaitLeader());
      await("a new leader's refresh")
          .atMost(TestGroup.LIMIT)
          .until(() -> policyOf(leader()).getOidcKeys().equals(first));

      AtomicLong nanos = new AtomicLong();
      LeaderTerm term = term(nanos::get);
      OidcKeyTask task = new OidcKeyTask(term);
      Policy before = policyOf(leader());
      task.step(term.state());
      assertEquals(before, policyOf(leader()));

      server.respond(503, "");
      nanos.addAndGet(Duration.ofMinutes(5).toNanos());
      task.step(term.state());
      assertEquals(before, policyOf(leader()));

      String second = publishNewKey(server);
      nanos.addAndGet(Duration.ofMinutes(4).toNanos());
      task.step(term.state());
      assertEquals(before, policyOf(leader()));
      nanos.addAndGet(Duration.ofMinutes(1).toNanos());
      task.step(term.state());
      assertEquals(second, policyOf(leader()).getOidcKeys());
    }
  }

  private static String publishNewKey(FakeKeyServer server) throws JOSEException {
    String keys = new JWKSet(new ECKeyGenerator(Curve.P_256).generate()).toString();
    server.respond(200, keys);
    return keys;
  }
}
