package io.byssus.systemtests;

import static io.byssus.systemtests.LeastPrivilege.await;
import static io.byssus.systemtests.LeastPrivilege.definition;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.DefinitionsClient;
import io.byssus.client.changes.ChangeOptions;
import io.byssus.client.changes.DatabaseChange;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.model.ErrorCode;
import io.byssus.ports.FreePorts;
import io.byssus.proto.definitions.v1.DefinitionServiceGrpc;
import io.byssus.proto.definitions.v1.ListDefinitionsRequest;
import io.byssus.proto.definitions.v1.ListDefinitionsResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a caller of the definitions API can see and apply in mode {@code enforce}. */
@Tag("slow")
final class DefinitionAccessTest {
  private static final String QUEUE = "repository: '%s', checks: [{name: ci}]";

  @TempDir private static Path folder;
  private static SecureLocalCluster cluster;
  private static LeastPrivilege user;
  private static DefinitionsClient definitions;

  @BeforeAll
  static void start() throws Exception {
    cluster = SecureLocalCluster.start(folder);
    user = new LeastPrivilege(cluster, "team");
    definitions = user.client().definitions();
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      user.close();
      cluster.close();
    }
  }

  private static String signal(String name, String spec) {
    return definition("Signal", name, spec + ", partitions: 1");
  }

  private static String error(Consumer<DefinitionsClient> call, ErrorCode expected) {
    return user.error(client -> call.accept(client.definitions()), expected);
  }

  @Test
  void aDenialNamesEveryMissingPermissionAndPrecedesLookUps() {
    user.grant("manage Signal/own");
    assertEquals(
        "token:team lacks the permission 'read Signal/absent'; an administrator can grant it in a"
            + " role with 'byssus access apply'. Also missing: 'manage namespace/own', 'read"
            + " namespace/absent'",
        user.denial(client -> client.definitions().validate(signal("own", "signal: absent"))));
    user.denial(client -> client.definitions().rollback("Signal", "absent", 1));
  }

  @Test
  void selectingReplayersNeedsAPermissionForEachLabel() {
    String placed =
        "{apiVersion: byssus/v1, kind: Signal, metadata: {name: placed}, spec: {topic: events},"
            + " placement: {labels: {team: %s}}}";
    user.needs(
        client -> client.definitions().validate(placed.formatted("search")),
        "manage Signal/placed",
        "manage namespace/placed",
        "read topic/events",
        "write replayer/team=search");
    assertTrue(
        user.denial(client -> client.definitions().validate(placed.formatted("ads")))
            .contains("'write replayer/team=ads'"));
  }

  @Test
  void listsErrorsAndWarningsOmitHiddenNames() {
    cluster
        .admin()
        .definitions()
        .apply(
            signal("base", "topic: events")
                + signal("secret-plan", "signal: base")
                + signal("visible", "signal: base"));
    user.grant(
        "manage Signal/base",
        "manage namespace/base",
        "read topic/events",
        "describe Signal/visible",
        "read Signal/secret-plans",
        "read namespace/secret-plans");

    assertEquals(
        List.of("base", "visible"),
        definitions.list().stream().map(DefinitionDescription::name).toList());
    assertEquals(
        "Signal base is an input of a hidden Signal, Signal visible: delete those first",
        error(client -> client.delete("Signal", "base"), ErrorCode.DEFINITION_IN_USE));
    assertEquals(
        List.of(
            "a hidden Signal reads from this definition, and is rebuilt too",
            "Signal visible reads from this definition, and is rebuilt too"),
        definitions.validate(signal("base", "topic: events, keepLast: 1")).get(0).warnings());
    assertEquals(
        "there is no Signal secret-plans",
        error(client -> client.get("Signal", "secret-plans"), ErrorCode.DEFINITION_NOT_FOUND));
    String missing =
        error(
            client -> client.validate(signal("base", "signal: secret-plans")),
            ErrorCode.INVALID_REQUEST);
    assertFalse(missing.contains("did you mean"), missing);
    assertEquals(List.of("base Signal/base", "visible "), pagesOfOne());
  }

  /** Each page's definition and token. The SDK does not expose pages. */
  private static List<String> pagesOfOne() {
    List<String> pages = new ArrayList<>();
    var request = ListDefinitionsRequest.newBuilder().setPageSize(1);
    do {
      ListDefinitionsResponse page =
          user.client()
              .mergeQueue("any")
              .call(DefinitionServiceGrpc.getListDefinitionsMethod(), request.build());
      pages.add(page.getDefinitions(0).getName() + " " + page.getNextPageToken());
      request.setPageToken(page.getNextPageToken());
    } while (!request.getPageToken().isEmpty());
    return pages;
  }

  @Test
  void aRollbackNeedsWhatTheEarlierGenerationUsesAndKeepsItsAuthor() {
    cluster.admin().definitions().apply(signal("pay", "topic: salaries"));
    // A generation serves only after its topic exists.
    cluster.admin().signals().send("salaries", List.of("{}"));
    user.grant("manage Signal/pay", "manage namespace/pay", "read topic/bonuses");
    await(() -> assertTrue(definitions.get("Signal", "pay").serving().isPresent()));
    definitions.apply(signal("pay", "topic: bonuses, partial: true"));
    cluster.admin().signals().send("bonuses", List.of("{}"));
    await(
        () ->
            assertEquals(
                Optional.of("token:team"),
                definitions.get("Signal", "pay").serving().orElseThrow().author()));

    user.needs(
        client -> client.definitions().rollback("Signal", "pay"),
        "manage Signal/pay",
        "manage namespace/pay",
        "read topic/salaries");
    assertEquals(
        Optional.of(cluster.admin().access().whoAmI().principal()),
        definitions.get("Signal", "pay").serving().orElseThrow().author());
  }

  @Test
  void aNewLoginReachesOnlyTheGenerationsThatTheCallerCouldApply() {
    String address = "127.0.0.1:" + FreePorts.nextUntilExit();
    String sink =
        definition(
            "Sink",
            "feed",
            "from: %s, redis: {address: '" + address + "', key: key.id, passwordFile: %s}");
    DefinitionsClient admin = cluster.admin().definitions();
    admin.apply(
        definition("ChangeSource", "closed", "namespace: absent, partitions: 1")
            + definition("ChangeSource", "open", "namespace: absent, partitions: 1")
            + sink.formatted("closed", "first"));
    String secret = "read secret/second@" + address;
    String changed = sink.formatted("open", "second");

    user.grant("manage Sink/feed", "read ChangeSource/open", secret);
    String limited = definitions.validate(changed).get(0).warnings().toString();
    assertTrue(limited.contains("keeps its connection settings"), limited);

    user.grant("manage Sink/feed", "read ChangeSource/*", secret);
    String full = definitions.validate(changed).get(0).warnings().toString();
    assertFalse(full.contains("keeps its connection settings"), full);
    admin.delete("Sink", "feed");
    admin.delete("ChangeSource", "closed");
    admin.delete("ChangeSource", "open");
  }

  @Test
  void aSubscriptionNeedsReadOnTheDefinitionAndItsNamespace() {
    cluster.admin().definitions().apply(signal("taps", "topic: taps, keepFor: 1h"));
    cluster.admin().signals().send("taps", List.of("{\"user\":\"ada\"}"));
    user.needs(
        client -> assertEquals("Signal/taps", firstChange(client, "signal/taps").table()),
        "read Signal/taps",
        "read namespace/taps");

    user.grant("read Segment/taps", "read namespace/taps");
    assertEquals(
        "there is no Segment 'taps'",
        user.error(client -> firstChange(client, "Segment/taps"), ErrorCode.DEFINITION_NOT_FOUND));
    String kind =
        user.error(client -> firstChange(client, "Segmnet/taps"), ErrorCode.INVALID_REQUEST);
    assertTrue(kind.contains("did you mean Segment/taps?"), kind);

    user.grant("read ChangeSource/taps", "describe Signal/taps");
    assertEquals(
        "there is no ChangeSource 'taps'; did you mean Signal/taps?",
        user.error(client -> firstChange(client, "taps"), ErrorCode.DEFINITION_NOT_FOUND));
  }

  private static DatabaseChange firstChange(ByssusClient client, String table) {
    try (var changes = client.changes(table).subscribe(ChangeOptions.fromBeginning())) {
      return changes.next().changes().get(0);
    }
  }

  @Test
  void aSinkWithoutATableIsNeitherAnInputNorSubscribedTo() {
    user.grant("manage cluster");
    definitions.apply(
        definition("ChangeSource", "kv", "namespace: absent, partitions: 1")
            + definition("Sink", "mirror", "from: kv"));
    String input =
        definition(
            "Sink", "second", "from: Sink/mirror, redis: {address: '127.0.0.1:1', key: \"'k'\"}");
    for (String message :
        List.of(
            error(client -> client.validate(input), ErrorCode.INVALID_REQUEST),
            user.error(client -> firstChange(client, "Sink/mirror"), ErrorCode.INVALID_REQUEST))) {
      assertTrue(message.contains("Sink mirror has no table: "), message);
    }
    definitions.validate(definition("Verification", "daily", "sink: mirror"));
    user.grant("manage Sink/mirror", "manage Verification/daily", "read ChangeSource/kv");
    definitions.validate(definition("Verification", "daily", "sink: mirror"));
    for (String denial :
        List.of(
            user.denial(
                client ->
                    client
                        .definitions()
                        .validate(
                            definition("Verification", "daily", "sink: mirror, repair: true"))),
            user.denial(
                client ->
                    client
                        .operations()
                        .start("verify", "Sink", "mirror", Map.of("repair", "TRUE"))))) {
      assertTrue(denial.contains("'manage ChangeSource/kv'"), denial);
    }
    theVerificationOfAViewsSinkNeedsItsDocuments();
    definitions.delete("Sink", "mirror");
    definitions.delete("ChangeSource", "kv");
  }

  private void theVerificationOfAViewsSinkNeedsItsDocuments() {
    user.grant("manage cluster");
    definitions.apply(
        definition("View", "kept", "from: kv, table: namespace.absent")
            + definition(
                "Sink",
                "cached",
                "from: View/kept, redis: {address: '127.0.0.1:%d', key: \"'k'\"}"
                    .formatted(FreePorts.nextUntilExit())));
    user.grant("manage Sink/cached", "read View/kept");
    String denial =
        user.denial(client -> client.operations().start("verify", "Sink", "cached", Map.of()));
    assertTrue(denial.contains("'read namespace/kept'"), denial);
    user.grant("manage cluster");
    definitions.delete("Sink", "cached");
    definitions.delete("View", "kept");
  }

  @Test
  void connectorsAndTheClustersOwnTopicsNeedManageCluster() {
    user.needs(
        client -> client.definitions().validate(definition("Connector", "any", "class: Any")),
        "manage cluster");
    user.grant("manage Signal/log", "manage namespace/log", "read topic/*");
    String denial =
        user.denial(client -> client.definitions().validate(signal("log", "topic: local.wal")));
    assertTrue(denial.contains("'manage cluster'"), denial);
  }

  @Test
  void insecureSettingsAreRefusedEvenForAnAdministrator() {
    user.grant("manage cluster");
    Map.of(
            definition("MergeQueue", "q", QUEUE.formatted("/srv/app.git")), "must be an https, ssh",
            definition("MergeQueue", "q", QUEUE.formatted("https://a:b@git.invalid/app")),
                "must not contain a password",
            definition("Connector", "c", "class: Any, config: {config.providers: env}"),
                "config.providers is not allowed",
            definition(
                    "Connector",
                    "c",
                    "class: Any, config: {producer.override.sasl.jaas.config: x}"),
                "sasl.jaas.config is not allowed")
        .forEach(
            (yaml, reason) -> {
              String message = error(client -> client.validate(yaml), ErrorCode.INVALID_REQUEST);
              assertTrue(message.contains(reason), message);
            });
    String tuned =
        definition("Connector", "c", "class: Any, config: {producer.override.linger.ms: 5}");
    assertEquals(List.of(), definitions.validate(tuned).get(0).warnings());
  }
}
