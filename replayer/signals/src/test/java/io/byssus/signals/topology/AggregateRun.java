package io.byssus.signals.topology;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.definitions.yaml.Definitions;
import io.byssus.model.ErrorValue;
import io.byssus.proto.signals.v1.KeyValues;
import io.byssus.signals.events.EventPlugins;
import io.byssus.signals.service.ServedAggregate;
import io.byssus.signals.spec.AggregateSpec;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The topology of an Aggregate with {@link AggregateSql#VALUES}, and the readers of its results.
 */
final class AggregateRun implements AutoCloseable {
  static final String TOPIC = "input";

  final TopologyTrial trial;

  private final AggregateSpec spec;
  private final AggregateSql sql;
  private final ServedAggregate served;

  AggregateRun(String settings, AggregateSql sql, Path state, int budget) {
    String values =
        AggregateSql.VALUES.replace("V.", settings.contains("over:") ? "event." : "row.");
    this.spec =
        Definitions.readStored(
            "{apiVersion: byssus/v1, kind: Aggregate, metadata: {name: test}, spec: {%s, %s, where: 6 / event.divisor > 0}}"
                .formatted(settings, values),
            AggregateSpec.KIND);
    this.sql = sql;
    this.served = new ServedAggregate(spec);
    var plan =
        new SignalPlan(
            spec,
            List.of(TOPIC),
            Map.of(),
            List.of("rows", "items"),
            "dead",
            new EventPlugins(Optional.empty()),
            Retraction.of(spec, name -> false));
    this.trial = new TopologyTrial(plan, state, budget);
  }

  /** The fields price and page; as in a captured table, a decimal is a string. */
  static String fields(String price, String page) {
    return "\"price\":%s,\"page\":%s,\"divisor\":%d"
        .formatted(
            AggregateSql.UNKNOWN_PRICE.equals(price)
                ? new ErrorValue(ErrorValue.TOO_LARGE, "large").toJson()
                : quoted(price),
            quoted(page),
            AggregateSql.UNFILTERABLE.equals(page) ? 0 : 1);
  }

  static String quoted(String text) {
    return text == null ? "null" : "\"" + text + "\"";
  }

  static String json(String key, String user, long timeMs, long id, String price, String page) {
    return "{\"key\":%s,\"user\":\"%s\",\"time\":%d,\"id\":%d,%s}"
        .formatted(quoted(key), user, timeMs, id, fields(price, page));
  }

  /** Processes an event that Kafka received at {@code arrivedMs}. One that fails does not count. */
  void event(
      String key, String user, long timeMs, long id, String price, String page, long arrivedMs) {
    String json = json(key, user, timeMs, id, price, page);
    trial.add(TOPIC, TableLog.record(new byte[0], json.getBytes(UTF_8), arrivedMs));
    if (!AggregateSql.UNKNOWN_PRICE.equals(price) && !AggregateSql.UNFILTERABLE.equals(page)) {
      sql.arrive(key, user, timeMs, id, price, page);
    }
  }

  private void deliver() {
    for (int table = 0; table < 2; table++) {
      for (TopologyTrial.Change change : trial.changes(table)) {
        served.apply(table, change.record());
      }
    }
  }

  /** Observes GetValues at a time that no timer has reached. */
  void read(List<String> keys, long timeMs) {
    deliver();
    for (KeyValues one : served.values(keys, timeMs)) {
      sql.observe(one.getStale() ? "stale" : "read", one.getKey(), timeMs, one.getValues());
    }
  }

  /** Observes the table once the timers have reached a time. */
  void rows(List<String> keys, long timeMs) {
    trial.reach(timeMs);
    deliver();
    keys.forEach(key -> sql.observe("row", key, timeMs, served.row(key)));
  }

  /** Observes a training set with ascending times. */
  void labels(String key, List<Long> timesMs) {
    deliver();
    List<String> values = served.asOf(key, timesMs);
    for (int i = 0; i < values.size(); i++) {
      sql.observe("label", key, timesMs.get(i), values.get(i));
    }
  }

  void verify() throws SQLException {
    assertEquals(
        List.of(),
        trial.problems().stream()
            .filter(why -> !why.contains("TOO_LARGE") && !why.contains("event.divisor"))
            .toList());
    sql.verify(spec);
  }

  @Override
  public void close() {
    trial.close();
  }
}
