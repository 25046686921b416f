package io.byssus.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ErrorCode;
import io.byssus.model.ErrorValue;
import io.byssus.model.ResultConditions;
import io.byssus.proto.kv.v1.ReadContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
@Tag("integration")
final class ResultReportTest {
  private static final Key ABSENT = Key.of("absent");
  private static final ResultCondition HELD =
      new ResultCondition(ResultCondition.Code.COLUMN_MISSING, "the cause");

  private final List<String> warnings = new CopyOnWriteArrayList<>();
  @AutoClose private FakeCluster cluster;
  @AutoClose private ByssusClient client;
  private Namespace places;

  @BeforeEach
  void start() throws Exception {
    cluster = new FakeCluster(1, 2);
    client = cluster.client().onWarning(warnings::add).build();
    places = client.namespace("places");
  }

  private void resultsAre(io.byssus.proto.kv.v1.ResultCondition.Code code) {
    var context =
        ReadContext.newBuilder()
            .setResultAgeMs(5_000)
            .setResultCondition(ResultConditions.of(code, "the cause"))
            .build();
    cluster.shards.forEach(shard -> shard.result = context);
  }

  /** Every kind of read, none of which finds a record. */
  private List<Consumer<ReadOptions>> reads() {
    Scan scan = Scan.of("absent");
    return List.of(
        options -> assertEquals(Optional.empty(), places.get(ABSENT, options)),
        options -> assertEquals(Map.of(), places.multiGet(List.of(ABSENT), options).records()),
        options -> assertEquals(List.of(), places.scanPage(scan, options).records()),
        options -> assertEquals(1, places.multiScan(List.of(scan), options).pages().size()),
        options -> assertFalse(places.scan(scan, options).hasNext()),
        options -> assertFalse(places.scanAll(ScanAll.defaults(), options).hasNext()));
  }

  @Test
  void everyReadReportsItsConditionAndObeysItsMaximumAge() {
    resultsAre(io.byssus.proto.kv.v1.ResultCondition.Code.COLUMN_MISSING);
    for (Consumer<ReadOptions> read : reads()) {
      var report = new ResultReport();
      ReadOptions options = ReadOptions.defaults().withResultReport(report);
      read.accept(options.withMaxResultAge(Duration.ofSeconds(5)));
      assertEquals(Optional.of(Duration.ofSeconds(5)), report.age());
      assertEquals(Optional.of(HELD), report.condition());

      var tooOld =
          assertThrows(
              RefusedException.class,
              () -> read.accept(options.withMaxResultAge(Duration.ofMillis(4_999))));
      assertEquals(ErrorCode.RESULT_TOO_OLD, tooOld.code());
      assertEquals(Optional.of(HELD.code()), tooOld.resultCondition());
    }
    assertEquals(List.of(), warnings);
  }

  @Test
  void anUnknownAgeExceedsEveryMaximum() {
    ReadOptions options = ReadOptions.defaults().withMaxResultAge(Duration.ofDays(1));
    for (Consumer<ReadOptions> read : reads()) {
      String message =
          assertThrows(RefusedException.class, () -> read.accept(options)).getMessage();
      assertTrue(message.contains("age is unknown"), message);
    }
  }

  @Test
  void readsWithoutAReportWarnOnce() {
    resultsAre(io.byssus.proto.kv.v1.ResultCondition.Code.COLUMN_MISSING);
    reads().forEach(read -> read.accept(ReadOptions.defaults()));
    assertEquals(List.of("COLUMN_MISSING: the cause"), warnings);
  }

  @Test
  void onlyTheRecordWithTheErrorValueIsIncomplete() {
    places.put(Key.of("p", "a"), "{}");
    places.put(Key.of("p", "b"), new ErrorValue(ErrorValue.TOO_LARGE, "").toJson());
    resultsAre(io.byssus.proto.kv.v1.ResultCondition.Code.INCOMPLETE);
    assertEquals(
        List.of(Optional.empty(), Optional.of(ResultCondition.Code.INCOMPLETE)),
        places.scanPage(Scan.of("p")).records().stream()
            .map(record -> record.resultCondition().map(ResultCondition::code))
            .toList());
  }

  @Test
  void theSdkHasEveryCodeOfTheProtocol() {
    for (var code : io.byssus.proto.kv.v1.ResultCondition.Code.getDescriptor().getValues()) {
      assertEquals(
          code.getNumber() == 0,
          ResultCondition.Code.named(code.getName()) == ResultCondition.Code.UNKNOWN,
          code.getName());
    }
  }
}
