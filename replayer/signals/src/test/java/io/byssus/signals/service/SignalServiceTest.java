package io.byssus.signals.service;

import static io.byssus.proto.kv.v1.ResultCondition.Code.INCOMPLETE;
import static io.byssus.proto.kv.v1.ResultCondition.Code.INPUT_LOST;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.PeerCredentials;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.ResultConditions;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.ListStoredDefinitionsResponse;
import io.byssus.proto.kv.v1.Consistency;
import io.byssus.proto.kv.v1.ResultCondition;
import io.byssus.proto.signals.v1.GetCurrentRequest;
import io.byssus.proto.signals.v1.GetValuesRequest;
import io.byssus.proto.signals.v1.ListMembersRequest;
import io.byssus.proto.signals.v1.ListMembersResponse;
import io.byssus.proto.signals.v1.QueryRequest;
import io.byssus.proto.signals.v1.QueryResponse;
import io.byssus.proto.signals.v1.Result;
import io.byssus.proto.signals.v1.UserResults;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.signals.forget.ForgetRequestWriter;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.values.Failures;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class SignalServiceTest {
  private static final long DAY_MS = 86_400_000;

  private final FakeReads reads = new FakeReads();
  private final ControlPlaneClient unreachable =
      new ControlPlaneClient(List.of("127.0.0.1:1"), PeerCredentials.PLAINTEXT);
  private final KafkaClients noKafka = new KafkaClients("127.0.0.1:1");
  private final SignalService service =
      new SignalService(
          reads,
          ClusterImage::empty,
          noKafka,
          () -> "test",
          unreachable,
          new ForgetRequestWriter(noKafka, () -> "test", Clock.systemUTC()));

  @AfterEach
  void close() {
    service.close();
    unreachable.close();
  }

  @Test
  void theValuesOfAnAggregateThatIsNotServingFailWithTheNextStep() {
    var request = GetValuesRequest.newBuilder().addNames("searching").addKeys("ada").build();
    var error = assertThrows(ByssusException.class, () -> service.getValues(request).join());
    assertEquals(ErrorCode.NAMESPACE_NOT_FOUND, error.code());
    assertTrue(error.getMessage().contains("'byssus describe Aggregate searching'"));
  }

  private List<String> query(QueryRequest.Builder request) {
    CompletableFuture<QueryResponse> answer =
        service.query(request.addNames("pages").addUsers("ada").build());
    return answer.join().getResults(0).getResultsList().stream().map(Result::getId).toList();
  }

  private void add(String user, int... numbers) {
    for (int number : numbers) {
      reads.records.put(
          user + " " + SignalKey.at(number * 1_000L, "" + number), "{\"value\":" + number + "}");
    }
  }

  @Test
  void resultsAreReadByTimeNumberAndExpression() {
    add("ada", 1, 2, 3, 4, 5, 6, 7, 8);
    add("bob", 9);
    assertEquals(List.of("1", "2", "3", "4", "5", "6", "7", "8"), query(QueryRequest.newBuilder()));
    assertEquals(List.of("8", "7"), query(QueryRequest.newBuilder().setLatest(2)));
    assertEquals(
        List.of("3", "4"), query(QueryRequest.newBuilder().setFromMs(3_000).setToMs(5_000)));
    assertEquals(
        List.of("6", "4", "2"),
        query(
            QueryRequest.newBuilder()
                .setLatest(3)
                .setFilter("event.value % 2 == 0 && event.time < 8000")));
    assertEquals(List.of(), query(QueryRequest.newBuilder().setFilter("event.missing == 1")));
  }

  private List<String> warnings(QueryRequest.Builder request) {
    return service
        .query(request.addNames("pages").addUsers("ada").addUsers("bob").build())
        .join()
        .getWarningsList();
  }

  @Test
  void aQueryThatCanMatchNothingWarns() {
    add("ada", 1, 2);
    reads.records.put("bob " + SignalKey.at(1, "1"), "{\"url\":\"/\"}");
    assertEquals(List.of(), warnings(QueryRequest.newBuilder().setFilter("event.url == '/tea'")));
    String misspelt = warnings(QueryRequest.newBuilder().setFilter("event.uri == '/'")).get(0);
    assertTrue(misspelt.matches("the filter failed on every result of 'pages'.*uri.*"), misspelt);
    String empty = warnings(QueryRequest.newBuilder().setFromMs(5).setToMs(5)).get(0);
    assertTrue(empty.startsWith("the time range is empty"), empty);
  }

  @Test
  void resultsOfOneTimeAreOrderedByTheNumbersOfTheirIds() {
    add("ada", 1);
    for (int id = 7; id <= 12; id++) {
      reads.records.put("ada " + SignalKey.at(2_000, "" + id), "{}");
    }
    assertEquals(List.of("1", "7", "8", "9", "10", "11", "12"), query(QueryRequest.newBuilder()));
    assertEquals(List.of("12", "11"), query(QueryRequest.newBuilder().setLatest(2)));
  }

  /** The start of ada's current result in a Session with these settings, as a day of 1970. */
  private List<Long> current(String settings, int today) {
    String yaml = "{metadata: {name: month}, spec: {topic: orders, %s}}".formatted(settings);
    var stored = ListStoredDefinitionsResponse.newBuilder();
    stored.addDefinitionsBuilder().addGenerationsBuilder().setNumber(7).setYaml(yaml);
    var map = ClusterMap.newBuilder();
    map.addNamespacesBuilder()
        .setServedAs("month")
        .getRulesBuilder()
        .setNamespaceId(1)
        .setName("_session-month-7");
    Clock noon = Clock.fixed(Instant.ofEpochMilli(today * DAY_MS + DAY_MS / 2), ZoneOffset.UTC);
    UserResults found =
        new CurrentResults(reads, () -> ClusterImage.of(map.build()), page -> stored.build(), noon)
            .get(
                GetCurrentRequest.newBuilder().setName("month").addUsers("ada").build(),
                Runnable::run)
            .join()
            .getResults(0);
    assertFalse(found.getMore());
    return found.getResultsList().stream().map(result -> result.getTimeMs() / DAY_MS).toList();
  }

  @Test
  void theCurrentWindowEndsNextAndAnIdleUserHasNone() {
    // The windows of one event on day 100.
    for (int day = 71; day <= 100; day++) {
      reads.records.put("ada " + SignalKey.time(day * DAY_MS), "{}");
    }
    String sliding = "windows: {size: 30d, step: 1d}";
    assertEquals(List.of(71L), current(sliding, 100));
    assertEquals(List.of(100L), current(sliding, 129));
    assertEquals(List.of(), current(sliding, 130));
    assertEquals(List.of(), current(sliding, 99));
    assertEquals(List.of(90L), current("calendar: {unit: month, timeZone: UTC}", 100));
    assertEquals(List.of(), current("windows: {size: 1d}", 101));
    assertEquals(List.of(100L), current("gap: 1h", 200));
  }

  private static ClusterImage serving(Map<String, String> ownNames) {
    var map = ClusterMap.newBuilder();
    ownNames.forEach(
        (name, own) ->
            map.addNamespacesBuilder()
                .setServedAs(name)
                .getRulesBuilder()
                .setNamespaceId(map.getNamespacesCount())
                .setName(own));
    return ClusterImage.of(map.build());
  }

  @Test
  void everyKeyOfAnAggregateIsMarkedWhileARowHasNoKey() {
    var stored = ListStoredDefinitionsResponse.newBuilder();
    stored
        .addDefinitionsBuilder()
        .addGenerationsBuilder()
        .setNumber(7)
        .setYaml("{metadata: {name: a}, spec: {from: shop, table: shop.t, by: row.k}}");
    ClusterImage map = serving(Map.of("a", "_values-a-7"));
    var values = new AggregateValues(reads, () -> map, page -> stored.build(), Clock.systemUTC());
    var request = GetValuesRequest.newBuilder().addNames("a").addKeys("ada");
    request.getOptionsBuilder().setConsistency(Consistency.LINEARIZABLE);
    assertFalse(values.get(request.build(), Runnable::run).join().hasResultCondition());

    reads.failed.add(SignalKey.UNASSIGNED);
    assertCondition(
        INPUT_LOST,
        "every result of a",
        values.get(request.build(), Runnable::run).join().getResultCondition());
  }

  @Test
  void readsOfASegmentStateThatAMembershipIsUnknown() {
    ClusterImage map = serving(Map.of("s", "_segment-s-7", "s-members", "_members-s-7"));
    Function<String, ResultCondition> query =
        name -> {
          var request = QueryRequest.newBuilder().addNames(name).addUsers("ada").build();
          return new ResultQuery(reads, request, Optional.empty())
              .run(age -> new FailedRows(reads).checkSegments(map, request, age))
              .join()
              .getResultCondition();
        };
    reads.failed.add("bob");
    assertEquals(ResultConditions.NONE, query.apply("s"));
    reads.failed.add("ada");
    assertCondition(INCOMPLETE, "the membership of 'ada'", query.apply("s"));
    reads.failed.add(SignalKey.UNASSIGNED);
    assertCondition(INPUT_LOST, "every result of s-members", query.apply("s-members"));

    reads.member = Failures.ROW.toJson();
    ListMembersResponse page =
        new MemberList(reads, ListMembersRequest.newBuilder().setSegment("s").build()).run().join();
    assertEquals(0, page.getMembersCount());
    assertCondition(INCOMPLETE, "the membership of '0-0'", page.getResultCondition());
  }

  private static void assertCondition(
      ResultCondition.Code code, String reason, ResultCondition condition) {
    assertEquals(code, condition.getCode());
    assertTrue(condition.getReason().startsWith(reason), condition::getReason);
  }

  @Test
  void anAnswerThatIsFullNamesWhoHasMore() {
    String large = "{\"value\":\"" + "x".repeat(900_000) + "\"}";
    for (int second = 1; second <= 3; second++) {
      reads.records.put("ada " + SignalKey.at(second * 1_000L, "a"), large);
      reads.records.put("bob " + SignalKey.at(second * 1_000L, "b"), large);
    }
    CompletableFuture<QueryResponse> answer =
        service.query(
            QueryRequest.newBuilder().addNames("pages").addUsers("ada").addUsers("bob").build());
    List<UserResults> results = answer.join().getResultsList();
    assertEquals(List.of(3, 0), results.stream().map(UserResults::getResultsCount).toList());
    assertEquals(List.of(false, true), results.stream().map(UserResults::getMore).toList());
  }

  @Test
  void whatIsWrongWithAQueryIsNamedAtOnce() {
    var response =
        service.query(
            QueryRequest.newBuilder()
                .addNames("Pages")
                .setFilter("event.")
                .setLatest(2_000)
                .build());
    Throwable refused = assertThrows(CompletionException.class, response::join).getCause();
    assertInstanceOf(ByssusException.class, refused);
    for (String field : List.of("names[0]", "users", "latest", "filter")) {
      assertTrue(refused.getMessage().contains(field), refused::getMessage);
    }
  }

  @Test
  void aFilterOnANamespaceWithoutJsonIsAnInvalidRequest() {
    reads.records.put("ada key", "plain text");
    QueryRequest request =
        QueryRequest.newBuilder().addNames("notes").addUsers("ada").setFilter("true").build();
    assertInvalid(service.query(request), "names contains 'notes'");
  }

  @Test
  void listingTheMembersOfANamespaceWithoutJsonIsAnInvalidRequest() {
    reads.member = "plain text";
    assertInvalid(
        service.listMembers(ListMembersRequest.newBuilder().setSegment("notes").build()),
        "segment does not name a segment");
  }

  @Test
  void aPageTokenFromBeforeASplitIsRejected() {
    ListMembersRequest first =
        ListMembersRequest.newBuilder().setSegment("fans").setPageSize(5).build();
    ByteString old = service.listMembers(first).join().getNextPageToken();
    reads.splitIncarnation = 2;
    ByteString current = service.listMembers(first).join().getNextPageToken();

    assertEquals(
        5,
        service
            .listMembers(first.toBuilder().setPageToken(current).build())
            .join()
            .getMembersCount());
    assertThrows(
        ByssusException.class,
        () -> new MemberList(reads, first.toBuilder().setPageToken(old).build()).run());
  }

  private static void assertInvalid(CompletableFuture<?> response, String prefix) {
    Throwable failure = assertThrows(CompletionException.class, response::join).getCause();
    assertEquals(
        ErrorCode.INVALID_REQUEST, assertInstanceOf(ByssusException.class, failure).code());
    assertTrue(failure.getMessage().startsWith(prefix), failure::getMessage);
  }

  @Test
  void membersAreListedPageByPage() {
    Set<String> users = new TreeSet<>();
    ByteString token = ByteString.EMPTY;
    int pages = 0;
    do {
      CompletableFuture<ListMembersResponse> answer =
          service.listMembers(
              ListMembersRequest.newBuilder()
                  .setSegment("fans")
                  .setPageSize(3)
                  .setPageToken(token)
                  .build());
      ListMembersResponse page = answer.join();
      page.getMembersList().forEach(member -> assertTrue(users.add(member.getUser())));
      token = page.getNextPageToken();
      pages++;
    } while (!token.isEmpty());
    assertEquals(10, users.size());
    assertEquals(4, pages);
  }
}
