package io.byssus.controlplane.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.byssus.controlplane.access.OidcKeyLoop;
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

  private Leadership leadership() {
    ControlPlaneNode node = leader();
    return new Leadership(
        node.group(), node.replicated(), node.halted(), Clock.systemUTC(), () -> 0);
  }

  private Policy submit(Consumer<ControlCommand.Builder> fill) {
    Leadership leadership = leadership();
    ControlCommand.Builder command = leadership.command();
    fill.accept(command);
    return leadership.submit(command.build(), TestGroup.LIMIT).policy();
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
      OidcKeyLoop loop = new OidcKeyLoop(leadership(), leader().replicated(), nanos::get);
      Policy before = policyOf(leader());
      loop.step();
      assertEquals(before, policyOf(leader()));

      server.respond(503, "");
      nanos.addAndGet(Duration.ofMinutes(5).toNanos());
      loop.step();
      assertEquals(before, policyOf(leader()));

      String second = publishNewKey(server);
      nanos.addAndGet(Duration.ofMinutes(4).toNanos());
      loop.step();
      assertEquals(before, policyOf(leader()));
      nanos.addAndGet(Duration.ofMinutes(1).toNanos());
      loop.step();
      assertEquals(second, policyOf(leader()).getOidcKeys());
    }
  }

  private static String publishNewKey(FakeKeyServer server) throws JOSEException {
    String keys = new JWKSet(new ECKeyGenerator(Curve.P_256).generate()).toString();
    server.respond(200, keys);
    return keys;
  }
}
