package io.byssus.signals.trial;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.byssus.definitions.yaml.Definitions;
import io.byssus.signals.events.EventPlugins;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DefinitionTrialTest {
  private static final String DEFINITIONS =
      """
      apiVersion: byssus/v1
      kind: Segment
      metadata: {name: shoppers}
      spec: {signal: pages, enter: "event.value == '/shop'", lasts: 1h}
      ---
      apiVersion: byssus/v1
      kind: Session
      metadata: {name: visits}
      spec:
        signal: pages
        gap: 30m
        values: [{name: top, compute: top, of: event.value, most: 1}]
      ---
      apiVersion: byssus/v1
      kind: Signal
      metadata: {name: pages}
      spec: {topic: requests, id: event.id, where: event.status == 200, value: event.url}
      """;

  private static final String EVENTS =
      """
      {"user":"ada","time":"2026-11-22T10:05:00Z","id":2,"status":200,"url":"/shop"}
      {"user":"ada","time":"2026-11-22T10:00:00Z","id":1,"status":200,"url":"/"}
      {"user":"ada","time":"2026-11-22T10:06:00Z","id":3,"status":404,"url":"/x"}
      {"user":"ada","time":"2026-11-22T10:06:00Z","id":3,"url":"/x"}
      {"user":"bob","time":"2026-11-22T08:00:00Z","id":4,"status":200,"url":"/shop"}
      """;

  @TempDir private Path state;

  @Test
  void definitionsRunOnWhatThoseBeforeThemCameTo() {
    List<byte[]> events =
        EVENTS.lines().map(line -> line.getBytes(StandardCharsets.UTF_8)).toList();
    List<String> problems = new ArrayList<>();
    long now = Instant.parse("2026-11-22T10:30:00Z").toEpochMilli();
    var trial =
        new DefinitionTrial(
            Map.of("requests", events),
            now,
            state,
            new EventPlugins(Optional.empty()),
            (name, why) -> problems.add(name));
    List<String> results = new ArrayList<>();
    Definitions.read(DEFINITIONS).stream()
        .flatMap(definition -> trial.run(definition).stream())
        .forEach(
            result ->
                results.add(
                    String.join(
                        " ",
                        result.name(),
                        result.user(),
                        Instant.ofEpochMilli(result.timeMs()).toString().substring(11, 16),
                        result.id(),
                        result.value().replaceAll("2026-11-22T(.....):00.000Z", "$1"))));
    assertEquals(
        """
        pages ada 10:00 1 {"value":"/"}
        pages ada 10:05 2 {"value":"/shop"}
        pages bob 08:00 4 {"value":"/shop"}
        shoppers ada 10:05  {"end":"11:05"}
        shoppers bob 08:00  {"end":"09:00"}
        shoppers-members ada 00:00  {"since":"10:05","until":"11:05"}
        shoppers-moves ada 10:05 entered {"move":"entered"}
        shoppers-moves bob 08:00 entered {"move":"entered"}
        shoppers-moves bob 09:00 left {"move":"left"}
        visits ada 10:00  {"end":"10:05","open":true,"count":2,"top":[{"value":"/","count":1}]}
        visits bob 08:00  {"end":"08:00","open":false,"count":1,"top":[{"value":"/shop","count":1}]}
        """
            .strip(),
        String.join("\n", results));
    assertEquals(List.of("pages"), problems);
  }

  @Test
  void theTopicOfAnotherClusterTakesSamplesUnderItsOwnName() {
    byte[] event = "{\"user\":\"ada\",\"time\":1}".getBytes(StandardCharsets.UTF_8);
    var plugins = new EventPlugins(Optional.empty());
    var trial =
        new DefinitionTrial(
            Map.of("web/clicks", List.of(event)), 2, state, plugins, (name, why) -> {});
    String yaml =
        "{apiVersion: byssus/v1, kind: Signal, metadata: {name: a}, spec: {topic: web/clicks,"
            + " value: source}}";

    assertEquals(
        List.of("{\"value\":\"web/clicks\"}"),
        trial.run(Definitions.read(yaml).get(0)).stream().map(TrialResult::value).toList());
  }

  @Test
  void correctionsReachTheReadersOfASignalButEvictionsDoNot() {
    String definitions =
        """
        {apiVersion: byssus/v1, kind: Signal, metadata: {name: carts},
         spec: {topic: carts, id: event.id}}
        ---
        {apiVersion: byssus/v1, kind: Signal, metadata: {name: newest},
         spec: {signal: carts, where: '!event.paid', value: event.total, keepLast: 1}}
        ---
        {apiVersion: byssus/v1, kind: Session, metadata: {name: unpaid},
         spec: {signal: newest, gap: 1h, values: [{name: sum, compute: sum, of: event.value}]}}
        """;
    List<byte[]> carts =
        """
        {"user":"ada","time":"2026-11-22T10:01:00Z","id":1,"paid":false,"total":1}
        {"user":"ada","time":"2026-11-22T10:02:00Z","id":2,"paid":false,"total":20}
        {"user":"ada","time":"2026-11-22T10:03:00Z","id":3,"paid":false,"total":300}
        {"user":"ada","time":"2026-11-22T10:03:00Z","id":3,"paid":true,"total":300}
        """
            .lines()
            .map(line -> line.getBytes(StandardCharsets.UTF_8))
            .toList();
    var trial =
        new DefinitionTrial(
            Map.of("carts", carts),
            Instant.parse("2026-11-22T10:30:00Z").toEpochMilli(),
            state,
            new EventPlugins(Optional.empty()),
            (name, why) -> fail(name + ": " + why));
    assertEquals(
        List.of(
            "{\"value\":20}",
            "{\"end\":\"2026-11-22T10:02:00.000Z\",\"open\":true,\"count\":2,\"sum\":21}"),
        Definitions.read(definitions).stream()
            .flatMap(definition -> trial.run(definition).stream())
            .filter(result -> !result.name().equals("carts"))
            .map(TrialResult::value)
            .toList());
  }

  @Test
  void sampleRowsEndAMembershipThatASignalReads() {
    String definitions =
        """
        apiVersion: byssus/v1
        kind: Segment
        metadata: {name: planners}
        spec:
          sources:
            - {topic: searches, user: event.visitor}
            - {from: shop, table: shop.bookings, user: event.guest_id, time: event.created}
          enter: source == 'searches'
          exit: source == 'shop.bookings'
          lasts: 14d
        ---
        apiVersion: byssus/v1
        kind: Signal
        metadata: {name: planning}
        spec: {from: Segment/planners, value: source + ' ' + event._partition_key}
        """;
    Function<String, List<byte[]>> lines =
        text ->
            text.lines()
                .map(line -> line.replace('\'', '"').getBytes(StandardCharsets.UTF_8))
                .toList();
    var trial =
        new DefinitionTrial(
            Map.of(
                "searches",
                lines.apply(
                    "{'visitor':1,'time':'2024-11-22T10:00:00Z'}\n"
                        + "{'visitor':2,'time':'2024-11-22T10:00:00Z'}"),
                "shop.bookings",
                lines.apply("{'guest_id':'1','created':'2024-11-22T10:05:00'}")),
            Instant.parse("2024-11-22T10:30:00Z").toEpochMilli(),
            state,
            new EventPlugins(Optional.empty()),
            (name, why) -> fail(name + ": " + why));

    assertEquals(
        List.of("{\"value\":\"Segment/planners 2\"}"),
        Definitions.read(definitions).stream()
            .flatMap(definition -> trial.run(definition).stream())
            .filter(result -> result.name().equals("planning"))
            .map(TrialResult::value)
            .toList());
  }
}
