package io.byssus.systemtests.counting;

import static org.awaitility.Awaitility.await;

import io.byssus.client.DefinitionsClient;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.GenerationDescription;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The change source and the webhook of one run, which have the same name. */
final class Definitions {
  static final String SOURCE = "ChangeSource";
  static final String SINK = "Sink";
  static final String HOOK_SECRET = "hook";

  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final Duration POLL = Duration.ofMillis(300);

  private final DefinitionsClient client;
  private final String name;
  private final Engine engine;
  private final Database database;

  /** How capture reaches the database. */
  record Login(int port, String user, String passwordFile) {}

  /** The settings of the source whose change causes a rebuild. */
  record Capture(int partitions, int snapshotRowsPerSecond, boolean withNote) {}

  /** The settings of the webhook. */
  record Hook(String url, int concurrency) {}

  Definitions(DefinitionsClient client, String name, Engine engine, Database database) {
    this.client = client;
    this.name = name;
    this.engine = engine;
    this.database = database;
  }

  String table() {
    return database.schema() + "." + name;
  }

  void apply(Login login, Capture capture) {
    client.apply(
        """
        {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: %s}, spec: {
          %s: {%s address: "127.0.0.1:%d", user: %s, passwordFile: %s},
          tables: [%s], leaveOutColumns: [%s], partitions: %d, snapshotRowsPerSecond: %d}}
        """
            .formatted(
                name,
                engine.setting(),
                database.settings(),
                login.port(),
                login.user(),
                login.passwordFile(),
                table(),
                capture.withNote() ? "" : table() + ".note",
                capture.partitions(),
                capture.snapshotRowsPerSecond()));
  }

  void apply(Hook hook) {
    client.apply(
        """
        {apiVersion: byssus/v1, kind: Sink, metadata: {name: %s}, spec: {from: %1$s, tables: [%s],
          webhook: {url: "%s", secretFile: %s, concurrency: %d}}}
        """
            .formatted(name, table(), hook.url(), HOOK_SECRET, hook.concurrency()));
  }

  void rollBack(String kind, int generation) {
    client.rollback(kind, name, generation);
  }

  int serving(String kind) {
    return client.get(kind, name).serving().orElseThrow().number();
  }

  /** Waits as {@code apply --wait} does. */
  void awaitServing() {
    await("the definitions serve")
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .until(() -> descriptions().allMatch(Definitions::isServing));
  }

  private static boolean isServing(DefinitionDescription definition) {
    Optional<Integer> serving = definition.serving().map(GenerationDescription::number);
    return serving.equals(definition.current().map(GenerationDescription::number));
  }

  /** The periods in the warnings that {@code describe} shows for the serving generations. */
  Set<MissedPeriod> missedPeriods() {
    return descriptions()
        .flatMap(definition -> definition.serving().stream())
        .flatMap(generation -> generation.parts().stream())
        .flatMap(part -> part.warnings().stream())
        .flatMap(warning -> MissedPeriod.in(warning).stream())
        .collect(Collectors.toSet());
  }

  /** One line for each generation. */
  List<String> status() {
    return descriptions()
        .flatMap(
            definition ->
                definition.generations().stream()
                    .map(
                        each ->
                            "%s %d %s %s"
                                .formatted(
                                    definition.kind(), each.number(), each.state(), each.parts())))
        .toList();
  }

  private Stream<DefinitionDescription> descriptions() {
    return client.list().stream()
        .filter(each -> each.name().equals(name))
        .map(each -> client.get(each.kind(), name));
  }

  void delete() {
    client.delete(SINK, name);
    client.delete(SOURCE, name);
  }

  /** Waits until the source has dropped what it has created in the database. */
  void awaitRemoval() {
    await("the definitions are removed")
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .until(() -> client.list().stream().noneMatch(each -> each.name().equals(name)));
  }
}
