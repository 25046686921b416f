package io.byssus.cli.signals;

import static io.byssus.cli.signals.TrainingRun.NOW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.definitions.GenerationInput;
import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.expressions.ValueType;
import io.byssus.model.ByssusException;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.spec.SpecTypes;
import io.byssus.signals.values.ItemVersion;
import io.byssus.signals.values.SessionInputs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class TrainingSetTest {
  private static final int EVENTS = 30_000;
  private static final AggregateSpec SPEC = TrainingRun.spec("topic: t, over: [1m, 5h]");
  private static final AggregateSpec TABLE =
      TrainingRun.overTable(Map.of("k", ValueType.INTEGER), "");

  private final TrainingRun run = new TrainingRun();

  private static long secondMs(int number) {
    return NOW.minusSeconds(EVENTS - number).toEpochMilli();
  }

  private static String labels(String... keys) {
    return Stream.of(keys)
        .map(key -> key + "," + NOW + "\n")
        .collect(Collectors.joining("", "user,time\n", ""));
  }

  @Test
  void labelsKeepTheirOrderAcrossBatchesAndNeverIncludeTheirOwnEvent() throws Exception {
    IntStream.range(0, EVENTS).forEach(n -> run.event("7", secondMs(n)));
    List<Integer> seconds =
        IntStream.range(0, 12_000).map(n -> n * 7_919 % EVENTS).boxed().toList();
    String label = "{\"user\":7,\"time\":%d";
    String labels =
        seconds.stream()
            .map(n -> label.formatted(secondMs(n)) + "}\n")
            .collect(Collectors.joining());
    assertEquals(
        seconds.stream()
            .map(
                n ->
                    (label + ",\"count_1m\":%d,\"count_5h\":%d}")
                        .formatted(secondMs(n), Math.min(n, 60), Math.min(n, 18_000)))
            .toList(),
        run.with("a", SPEC).run(labels));
    assertEquals(List.of("a: 0 of 12,000 labels matched no key"), run.report());
  }

  @Test
  void severalAggregatesBecomeObjectsAndCanHaveTheirOwnKeyColumns() throws Exception {
    run.with("a", SPEC).with("b", SPEC).event("7", secondMs(EVENTS - 1));
    String labels = "User;Shop;Time\n8;7;" + NOW;
    String line =
        "{\"User\":\"8\",\"Shop\":\"7\",\"Time\":\""
            + NOW
            + "\",\"a\":{\"count_1m\":%1$d,\"count_5h\":%1$d},\"b\":{\"count_1m\":%2$d,\"count_5h\":%2$d}}";
    assertEquals(List.of(line.formatted(0, 0)), run.run(labels));
    assertEquals(List.of(line.formatted(0, 1)), run.run(labels, "--key-column", "b=shop"));
    assertEquals(
        List.of(line.formatted(1, 0)),
        run.run(labels, "--key-column", "b=user", "--key-column", "shop"));
    assertThrows(
        IllegalArgumentException.class,
        () -> run.run(labels, "--key-column", "b=user", "--key-column", "b=shop"));
    String message =
        assertThrows(ByssusException.class, () -> run.run(labels, "--key-column", "c=shop"))
            .getMessage();
    assertTrue(message.contains("c=shop") && message.contains("with --key-column"), message);
  }

  @Test
  void aKeyWithItemsOutsideTheWindowsIsAMatch() throws Exception {
    run.with("a", SPEC).event("old", secondMs(0)).event("late", secondMs(EVENTS + 5));
    assertEquals(5, run.run(labels("old", "late", "new", "new", "")).size());
    assertEquals(
        List.of("a: 3 of 5 labels matched no key, including 1 with an empty key"), run.report());
  }

  @Test
  void aWarningComparesTheKeysIfNearlyNoneMatch() throws Exception {
    run.with("a", TABLE).run(labels("7"));
    assertTrue(run.report().get(1).contains("has no events or rows"), run.report()::toString);

    run.event("7", 0).run(labels("7 u1 u2 u3 u4 u5 u6 u7 u8 u9".split(" ")));
    assertEquals(
        List.of(
            "a: 9 of 10 labels matched no key",
            "warning: a: nearly all labels matched no key. The column user has keys such as 'u1';"
                + " the aggregate's keys, such as '7', have the type integer. Check --key-column"
                + " and how the keys are written"),
        run.report());
  }

  @Test
  void theSpellingsOfAKeyShareOnePass() throws Exception {
    run.with("a", SPEC).event("7", secondMs(EVENTS - 1)).run(labels("7", "7.0", "7.00", " 7"));
    assertEquals(1, run.scans.get());
    assertEquals(List.of("a: 0 of 4 labels matched no key"), run.report());
  }

  @Test
  void labelsWhosePastIsUnknownFailUnlessTheyAreAccepted() throws Exception {
    String labels =
        "user,time\n7,%d\n7,%d\n7,%d".formatted(secondMs(10), secondMs(20), secondMs(30));
    var snapshot =
        new ItemVersion(
            0, "1", new SessionInputs(List.of()), secondMs(15), ItemVersion.CURRENT, true);
    run.with("a", TABLE).item("7", snapshot);
    assertUncertain(labels, 1, "unknown before their first snapshot");

    run.past = new KnownPast(secondMs(25), List.of(), Optional.empty(), true, Optional.empty());
    assertUncertain(labels, 2, "or before 2026-01-01T03:40:25Z");

    var gap = new SkippedChanges(secondMs(28), secondMs(31), "the log was purged");
    run.past = new KnownPast(0, List.of(gap), Optional.empty(), true, Optional.empty());
    assertUncertain(labels, 2, "skipped between 2026-01-01T03:40:28Z and 2026-01-01T03:40:31Z");

    run.past =
        new KnownPast(
            0, List.of(), Optional.of(new GenerationInput("Sink", "s", 1)), true, Optional.empty());
    run.with("a", SPEC).event("7", secondMs(1));
    assertUncertain(labels, 3, "the responses of Sink s");

    var stop = new KnownPast.Stop(secondMs(25), "ChangeSource s is paused");
    run.past = new KnownPast(0, List.of(), Optional.empty(), true, Optional.of(stop));
    assertUncertain(labels, 1, "ChangeSource s is paused");

    var lost = new SkippedChanges(secondMs(12), secondMs(15), "Kafka deleted events");
    run.past = new KnownPast(0, List.of(lost), Optional.empty(), false, Optional.empty());
    assertUncertain(labels, 2, "because changes may have been skipped between");
    run.past = new KnownPast(0, List.of(), Optional.empty(), true, Optional.empty());

    AggregateSpec events =
        TrainingRun.spec("from: db, table: s.t, user: event.k, time: event.at, over: [1h]");
    run.with("a", SpecTypes.apply(events, Optional.empty()));
    assertUncertain(labels, 3, "before cluster format 5");

    run.with("a", TrainingRun.spec("from: Session/visits, over: [1h]"));
    assertUncertain(labels, 3, "no earlier versions of Session/visits");
  }

  private void assertUncertain(String labels, int count, String why) throws Exception {
    assertInexact(labels, count, "may include later changes", why);
  }

  private void assertInexact(String labels, int count, String problem, String why)
      throws Exception {
    String error = assertThrows(ByssusException.class, () -> run.run(labels)).getMessage();
    assertTrue(error.contains(why) && error.endsWith("with --allow-inexact"), error);

    assertEquals(3, run.run(labels, "--allow-inexact").size());
    String warning = run.report().get(1);
    assertTrue(
        warning.startsWith("warning: a: the values of " + count + " of 3 labels " + problem)
            && warning.contains(why),
        warning);
  }

  @Test
  void labelsThatDependOnAFailedRowFailUnlessTheyAreAccepted() throws Exception {
    String labels =
        "user,time\n7,%d\n7,%d\n7,%d".formatted(secondMs(10), secondMs(20), secondMs(30));
    var failed = new SessionInputs(SessionInputs.failedRow(0));
    run.with("a", TABLE)
        .item("7", new ItemVersion(0, "1", failed, secondMs(15), secondMs(25), false));
    assertInexact(labels, 1, "depend on rows", "dead letters");
    assertTrue(run.run(labels, "--allow-inexact").get(1).contains("\"count\":{\"byssus_error\""));

    run.item(
        SignalKey.UNASSIGNED,
        new ItemVersion(0, "2", failed, secondMs(25), ItemVersion.CURRENT, false));
    assertInexact(labels, 2, "depend on rows", "dead letters");
  }

  @Test
  void rowsThatCannotGetExactValuesAreRefused() {
    run.with("a", SPEC);
    assertRefused("\"user\":7,\"time\":\"2025-12-30T00:00:00Z\"", "older than 'keepFor'");
    assertRefused("\"user\":7,\"time\":\"2026-01-01 10:00\"", "set --time-zone");
    assertRefused("\"user\":7,\"time\":\"" + NOW + "\",\"count_1m\":1", "rename");
    assertRefused("\"user\":7,\"time\":null", "no value in the column time");
    assertRefused("\"id\":7,\"time\":\"" + NOW + "\"", "no value in the column user");
  }

  private void assertRefused(String fields, String why) {
    String message =
        assertThrows(ByssusException.class, () -> run.run("{" + fields + "}")).getMessage();
    assertTrue(message.startsWith("line 1: ") && message.contains(why), message);
  }
}
