package io.byssus.systemtests.hosts;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.testkit.history.Intent;
import io.byssus.testkit.history.Operation;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Changes both databases and sends events, and watches each change arrive in the view, Redis, the
 * mirror or the signal. Also polls the cluster's status, as an operator does.
 */
final class PipelineLoad {
  private static final int EVENT_CLIENT = 2;

  private final ByssusClient client;
  private final ByssusClient operator;
  private final Databases databases;
  private final WriteHistory history;
  private final LoadSchedule schedule;

  PipelineLoad(
      HostCluster cluster, Databases databases, WriteHistory history, LoadSchedule schedule) {
    this.client = cluster.newClient();
    this.operator = cluster.newClient();
    this.databases = databases;
    this.history = history;
    this.schedule = schedule;
  }

  void start() {
    schedule.every(1_000, Function.SQL, this::changePostgres);
    schedule.every(1_000, Function.SQL, this::changeMySql);
    schedule.every(1_000, Function.EVENT, this::event);
    schedule.every(4_000, Function.STATUS, number -> findings());
    schedule.every(4_000, Function.DESCRIBE, number -> definitionErrors());
  }

  static void sendEvent(ByssusClient client, String user) {
    String event =
        "{\"user\": \"%s\", \"id\": 1, \"time\": %s}".formatted(user, System.currentTimeMillis());
    client.signals().send("visits", List.of(event));
  }

  private String changePostgres(int number) throws SQLException {
    String id = change(databases.postgres(), number);
    schedule.watch(Function.VIEW, () -> client.views().get("pages", Key.of(id)).isPresent());
    schedule.watch(Function.REDIS, () -> databases.redis().hexists(id, "row"));
    return id;
  }

  private String changeMySql(int number) throws SQLException {
    String id = change(databases.mysql(), number);
    schedule.watch(
        Function.MIRROR, () -> client.namespace("mirror-orders").get(Key.of(id)).isPresent());
    return id;
  }

  /** Inserts, updates and deletes rows. Returns the id of a new order that is never deleted. */
  private static String change(Connection database, int number) throws SQLException {
    Databases.execute(
        database,
        """
        INSERT INTO orders VALUES (%1$s, %2$s, 'new'), (-%1$s, 0, 'temporary');
        UPDATE orders SET v = '%1$s' WHERE id = %1$s - 3;
        DELETE FROM orders WHERE id = 5 - %1$s;
        UPDATE customers SET v = '%1$s' WHERE id = %3$s\
        """
            .formatted(number, number % Databases.CUSTOMERS, number % (5 * Databases.CUSTOMERS)));
    return Integer.toString(number);
  }

  /** The only event of a user equals a put of 1, which is the signal's value. */
  private String event(int number) {
    String user = "event" + number;
    Operation<String> put = history.begin(EVENT_CLIENT, user, Intent.put(1));
    WriteHistory.attempt(
        put,
        () -> {
          sendEvent(client, user);
          return user;
        });
    put.took(0);
    schedule.watch(Function.SIGNAL, () -> !client.signals().latest("seen", user, 1).isEmpty());
    return user;
  }

  private String findings() {
    return operator.status().health().findings().stream()
        .map(finding -> finding.severity() + " " + finding.problem())
        .collect(Collectors.joining(OutageReport.SEPARATOR));
  }

  private String definitionErrors() {
    return operator.definitions().list().stream()
        .map(listed -> operator.definitions().get(listed.kind(), listed.name()))
        .flatMap(
            definition ->
                definition.generations().get(0).parts().stream()
                    .filter(part -> !part.error().isEmpty())
                    .map(part -> definition.name() + " on " + part.nodeId() + ": " + part.error()))
        .collect(Collectors.joining(OutageReport.SEPARATOR));
  }
}
