package io.byssus.controlplane.state;

import static io.byssus.controlplane.state.AccessRulesTest.apply;
import static io.byssus.controlplane.state.AccessRulesTest.create;
import static io.byssus.controlplane.state.AccessRulesTest.delete;
import static io.byssus.controlplane.state.AccessRulesTest.id;
import static io.byssus.controlplane.state.AccessRulesTest.revoke;
import static io.byssus.controlplane.state.AccessRulesTest.role;
import static io.byssus.controlplane.state.AccessRulesTest.setOidc;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.InvalidProtocolBufferException;
import io.byssus.model.Formats;
import io.byssus.model.Permission;
import io.byssus.model.ResourcePattern;
import io.byssus.proto.access.v1.Grant;
import io.byssus.proto.access.v1.OidcProvider;
import io.byssus.proto.internal.v1.ChangePolicyCommand;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.Policy;
import io.byssus.testkit.RandomRuns;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random and corrupted policy commands. An exception from the rules would halt every member. */
@Tag("random")
final class AccessRulesFuzzTest {
  private static final List<String> PARTS =
      List.of(
          "cluster",
          "Cluster",
          "namespace",
          "address",
          "secret",
          "View",
          "/",
          "/",
          "/",
          "*",
          "@",
          ":",
          "db",
          "1",
          "_",
          "token:",
          "group:",
          " ",
          "%s",
          "\ud800",
          "https://");

  @Test
  void everyCommandIsDecidedAndTheStateSurvivesASnapshot() {
    RandomRuns.of("policy commands", 3, 300).run(seed -> run(seed.random()));
  }

  private static void run(RandomGenerator random) {
    LiveState live = new CatalogCluster().live;
    int changes = 0;
    for (int step = 0; step < 500; step++) {
      Policy before = live.state().policy();
      ControlCommand.Builder command = command(random);
      if (random.nextInt(3) == 0) {
        command.setChangePolicy(corrupted(command.getChangePolicy(), random));
      }
      live.apply(CatalogCommands.at(step * 1_000L, command));
      Policy after = live.state().policy();
      assertEquals(!after.equals(before), after.getRevision() > before.getRevision());
      assertEquals(after, ControlPlaneState.of(live.state().toSnapshot()).policy());
      after
          .getRolesList()
          .forEach(role -> role.getGrantsList().forEach(AccessRulesFuzzTest::check));
      changes += after.equals(before) ? 0 : 1;
    }
    assertTrue(changes > 20, "changes: " + changes);
  }

  private static void check(Grant grant) {
    assertEquals(
        grant.getResource().equals(Permission.CLUSTER),
        ResourcePattern.of(grant.getResource()).matches(Permission.MANAGE_CLUSTER),
        grant.getResource());
  }

  private static ControlCommand.Builder command(RandomGenerator random) {
    String name = random.nextInt(5) == 0 ? text(random) : "n" + random.nextInt(4);
    return switch (random.nextInt(7)) {
      case 0 -> apply(role(name, text(random), "cluster"));
      case 1 -> apply(role(name, "token:app", text(random)));
      case 2 -> apply(role(name, "token:app", part(random) + "/" + text(random)));
      case 3 -> delete(name);
      case 4 -> create(name, id(random.nextInt(50)), random.nextLong() >> random.nextInt(24, 64));
      case 5 -> revoke(name, random.nextBoolean() ? "" : id(random.nextInt(50)));
      default ->
          setOidc(
              OidcProvider.newBuilder()
                  .setIssuer(name)
                  .setAudience(name)
                  .setKeysUrl("https://" + text(random))
                  .build(),
              text(random));
    };
  }

  /** The service removes unknown fields in the same way. */
  private static ChangePolicyCommand corrupted(ChangePolicyCommand change, RandomGenerator random) {
    byte[] bytes = change.toByteArray();
    bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
    try {
      return Formats.asOf(Formats.HIGHEST, ChangePolicyCommand.parseFrom(bytes));
    } catch (InvalidProtocolBufferException e) {
      return change;
    }
  }

  private static String text(RandomGenerator random) {
    return Stream.generate(() -> part(random))
        .limit(random.nextInt(5))
        .collect(Collectors.joining());
  }

  private static String part(RandomGenerator random) {
    return PARTS.get(random.nextInt(PARTS.size()));
  }
}
