package io.byssus.changes.commits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.DefinitionName;
import io.byssus.model.ByssusException;
import io.byssus.proto.changes.v1.AwaitCommitRequest;
import io.byssus.proto.changes.v1.SourceCommit;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CommitsTest {
  private static final String A = "3e11fa47-71ca-11e1-9e33-c80aa9429562";
  private static final String B = "aaaaaaaa-71ca-11e1-9e33-c80aa9429562";

  private static Commits of(String position) {
    return of(position, true);
  }

  private static Commits of(String position, boolean mayDescribe) {
    var commit = SourceCommit.newBuilder().setSource("shop").setPosition(position);
    return Commits.of(
        AwaitCommitRequest.newBuilder().setNamespace("orders").addCommits(commit).build(),
        source -> mayDescribe);
  }

  private static boolean includes(String end, String position) {
    return of(position).beyond(Map.of("shop", List.of(end))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1/A0 | 0/ffffffff | 1/A1",
        "0/10 | 0/9 | FFFFFFFF/0",
        "db.bin.1000000:4 | db.bin.999999:900 | db.bin.1000000:10",
        "0-1-10,3-2-4 | 0-7-9 | 0-1-10,4-1-1",
        "0-1-10 | 0-1-9, 0-2-3 | 0-1-11,0-2-3",
        A + ":1-5:7-9," + B + ":1 | " + B + ":1,\\n" + A + ":1-3:8 | " + A + ":1-7",
        A + ":1-10 | 3E11FA47-71CA-11E1-9E33-C80AA9429562:9 | " + B + ":1"
      })
  void positionsAreComparedInTheirNotation(String end, String earlier, String later) {
    assertTrue(includes(end, end));
    assertTrue(includes(end, earlier));
    assertFalse(includes(end, later));
  }

  @ParameterizedTest
  @ValueSource(strings = {"17", " ", "0/", "0/123456789", "0-1-2,", "binlog:4", A, A + ":tag:1"})
  void aMalformedPositionIsRefusedWithExamples(String position) {
    String message = assertThrows(ByssusException.class, () -> of(position)).getMessage();
    assertTrue(message.contains("commits[0].position") && message.contains("0/16B3748"), message);
  }

  @Test
  void thePositionOfAnotherKindOfDatabaseIsRefused() {
    String message =
        assertThrows(ByssusException.class, () -> includes("0/10", "0-1-2")).getMessage();
    assertTrue(message.contains("positions such as 0/10"), message);
    assertThrows(ByssusException.class, () -> includes("binlog.000003:4", "other.000002:9"));
  }

  @Test
  void errorsShowOnlyWhatTheCallerMayDescribe() {
    var ends = Map.of("shop", List.of("0/10"));
    assertTrue(of("0/11").beyond(ends).orElseThrow().contains("ends at 0/10, before 0/11"));
    assertTrue(of("0/11", false).beyond(ends).orElseThrow().contains("ends before 0/11"));
    String refusal =
        assertThrows(ByssusException.class, () -> of("0-1-2", false).beyond(ends)).getMessage();
    assertTrue(refusal.contains("of another form") && !refusal.contains("0/10"), refusal);

    var salaries = new DefinitionName("Aggregate", "salaries");
    var obstacle = Obstacle.of(salaries, "Aggregate salaries is behind");
    assertEquals("Aggregate salaries is behind", obstacle.describe(any -> true));
    assertFalse(obstacle.describe(any -> false).contains("salaries"));

    var crm = new DefinitionName("ChangeSource", "crm");
    var unknown =
        new UnknownSourceException("shop", List.of(crm, new DefinitionName("ChangeSource", "hr")));
    assertTrue(unknown.toError("orders", crm::equals).getMessage().endsWith("or name crm"));
  }

  @Test
  void longSetsAreAcceptedUpToTheLimit() {
    assertTrue(includes("0-1-2", "0-1-2,".repeat(1_360) + "0-1-1"));
    assertTrue(includes(A + ":1-9", A + ":1".repeat(4_000)));
    assertThrows(ByssusException.class, () -> of("0-1-2,".repeat(1_400) + "0-1-1"));
  }

  @Test
  void onlyNamedPositionsCanBeAnsweredFromAnEarlierRound() {
    assertTrue(of("").now() && of("NOW").now());
    assertTrue(
        Commits.of(AwaitCommitRequest.newBuilder().setNamespace("orders").build(), source -> true)
            .now());
    assertFalse(of("0/1").now());
    assertFalse(of("now").wereIncludedIn(Map.of("shop", List.of("0-1-10"))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0/10 | 0/9 | false",
        "binlog.000003:900 | binlog.000001:900 | false",
        "0-1-10,3-2-4 | 0-2-9 | false",
        "0-1-10,3-2-4 | 0-1-11 | false",
        "0-1-10,3-2-4 | 0-1-9 | true",
        "0-1-10,3-2-4 | 3-2-4,0-1-9 | true",
        A + ":1-10 | " + B + ":1 | false",
        A + ":1-10 | " + A + ":1-9 | true"
      })
  void anEarlierRoundIncludesNoPositionThatANewPrimaryCouldHaveReported(
      String end, String position, boolean included) {
    assertEquals(included, of(position).wereIncludedIn(Map.of("shop", List.of(end))));
  }
}
