package io.byssus.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.byssus.client.signals.KeyValues;
import io.byssus.client.signals.Member;
import io.byssus.client.signals.MemberPage;
import io.byssus.client.signals.Signal;
import io.byssus.client.signals.SignalQuery;
import io.byssus.client.signals.UserSignals;
import io.byssus.model.ErrorCode;
import io.byssus.model.ErrorValue;
import io.byssus.proto.kv.v1.Consistency;
import io.byssus.proto.signals.v1.ForgetUsersRequest;
import io.byssus.proto.signals.v1.GetCurrentRequest;
import io.byssus.proto.signals.v1.GetValuesRequest;
import io.byssus.proto.signals.v1.ListMembersRequest;
import io.byssus.proto.signals.v1.ListMembersResponse;
import io.byssus.proto.signals.v1.QueryRequest;
import io.byssus.proto.signals.v1.QueryResponse;
import io.byssus.proto.signals.v1.Result;
import io.byssus.proto.signals.v1.SendEventsRequest;
import io.byssus.proto.signals.v1.SignalServiceGrpc;
import io.byssus.proto.signals.v1.UserResults;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * What definitions of the kinds Signal, Segment, Session and Aggregate compute from the events of
 * users. From {@link ByssusClient#signals}.
 *
 * <p>Every method waits, at most for the client's deadline of reads, and throws {@link
 * NamespaceNotFoundException} where there is no definition of a name, or it does not serve yet.
 */
public final class SignalsClient {
  private static final Pattern END = Pattern.compile("\"end\":\"([^\"]+)\"");

  private final ByssusClient client;
  private final Optional<After> commits;

  /** Only the maximum age and the report are set. */
  private final ReadOptions results;

  SignalsClient(ByssusClient client) {
    this(client, Optional.empty(), ReadOptions.defaults());
  }

  private SignalsClient(ByssusClient client, Optional<After> commits, ReadOptions results) {
    this.results = results;
    this.client = client;
    this.commits = commits;
  }

  /**
   * Returns a client whose reads first wait until the results include some commits, as {@link
   * ByssusClient#readAfter} does. Each read waits again, and {@link After#now} refers to its start.
   * Several definitions are awaited and read in turn, within one timeout.
   */
  public SignalsClient after(After awaited) {
    return new SignalsClient(client, Optional.of(awaited), results);
  }

  /** Returns a client whose reads limit their age, as {@link ReadOptions#withMaxResultAge} does. */
  public SignalsClient maxResultAge(Duration age) {
    return new SignalsClient(client, commits, results.withMaxResultAge(age));
  }

  /** Returns a client that adds the age and the condition of each read to a report. */
  public SignalsClient reportTo(ResultReport report) {
    return new SignalsClient(client, commits, results.withResultReport(report));
  }

  private <Q, R extends Message> R call(
      Duration deadline, MethodDescriptor<Q, R> method, Q request) {
    R response = client.call(deadline, method, request);
    client.checkResult(results, response);
    return response;
  }

  /**
   * Makes one call, or one for each name if commits are awaited.
   *
   * @param request returns the request for some of the names
   */
  private <Q, R extends Message> List<R> read(
      MethodDescriptor<Q, R> method,
      List<String> names,
      BiFunction<List<String>, io.byssus.proto.kv.v1.ReadOptions, Q> request) {
    if (commits.isEmpty() || names.isEmpty()) {
      Q plain = request.apply(names, io.byssus.proto.kv.v1.ReadOptions.getDefaultInstance());
      return List.of(call(client.defaults().readDeadline(), method, plain));
    }
    Supplier<Duration> left = commits.get().startTimeout(client);
    List<R> responses = new ArrayList<>();
    for (String name : names) {
      IntFunction<Q> awaited =
          id ->
              request.apply(
                  List.of(name),
                  io.byssus.proto.kv.v1.ReadOptions.newBuilder()
                      .setConsistency(Consistency.LINEARIZABLE)
                      .setNamespaceId(id)
                      .build());
      responses.add(
          commits
              .get()
              .read(
                  client,
                  name,
                  left,
                  options -> call(left.get(), method, awaited.apply(options.namespaceId()))));
    }
    return responses;
  }

  /**
   * Reads results.
   *
   * @return one for each name and user: all users of the first name, then of the next
   */
  public List<UserSignals> query(SignalQuery query) {
    QueryRequest.Builder request =
        QueryRequest.newBuilder()
            .addAllUsers(query.users())
            .setLatest(query.latest())
            .setFilter(query.filter());
    query.from().map(Instant::toEpochMilli).ifPresent(request::setFromMs);
    query.to().map(Instant::toEpochMilli).ifPresent(request::setToMs);
    List<QueryResponse> responses =
        read(
            SignalServiceGrpc.getQueryMethod(),
            query.names(),
            (names, options) ->
                request.clearNames().addAllNames(names).setOptions(options).build());
    responses.forEach(response -> client.warn(response.getWarningsList()));
    return responses.stream()
        .flatMap(response -> response.getResultsList().stream())
        .map(SignalsClient::results)
        .toList();
  }

  /** The latest results of a user, the newest first. */
  public List<Signal> latest(String name, String user, int count) {
    return query(SignalQuery.of(name, user).latest(count)).get(0).signals();
  }

  /**
   * The latest session of a user, which may still grow; empty if there is none. If the definition
   * has windows, it is the window that includes the present time and ends first, and empty if the
   * user has no event in that window.
   */
  public Optional<Signal> session(String name, String user) {
    var request = GetCurrentRequest.newBuilder().setName(name).addUsers(user);
    return read(
            SignalServiceGrpc.getGetCurrentMethod(),
            List.of(name),
            (same, options) -> request.setOptions(options).build())
        .get(0)
        .getResults(0)
        .getResultsList()
        .stream()
        .findFirst()
        .map(SignalsClient::signal);
  }

  /** The values of an Aggregate for one key; see {@link #values(List, List)}. */
  public KeyValues values(String name, String key) {
    return values(List.of(name), List.of(key)).get(0);
  }

  /**
   * Reads the values of aggregates. Their windows end at the moment of the call, also if no event
   * has arrived since or no replayer is running.
   *
   * @param names 1 to 20 definitions of the kind Aggregate
   * @param keys users or group keys; names times keys must be at most 1,000
   * @return one for each name and key: all keys of the first name, then of the next
   */
  public List<KeyValues> values(List<String> names, List<String> keys) {
    return read(
            SignalServiceGrpc.getGetValuesMethod(),
            names,
            (some, options) ->
                GetValuesRequest.newBuilder()
                    .addAllNames(some)
                    .addAllKeys(keys)
                    .setOptions(options)
                    .build())
        .stream()
        .flatMap(response -> response.getResultsList().stream())
        .map(one -> new KeyValues(one.getName(), one.getKey(), one.getValues(), one.getStale()))
        .toList();
  }

  /**
   * Whether a user is a member of a segment now.
   *
   * @throws RefusedException with code {@code RESULT_HELD} if that is unknown, because a row of the
   *     user could not be evaluated
   */
  public boolean isMember(String segment, String user) {
    List<Signal> found = latest(segment + "-members", user, 1);
    if (found.stream().anyMatch(one -> ErrorValue.occursIn(ByteString.copyFromUtf8(one.value())))) {
      throw new RefusedException(
          ErrorCode.RESULT_HELD,
          ("the membership of '%s' in Segment %s is unknown until a row is corrected; 'byssus"
                  + " dead-letters Segment/%2$s' shows the row")
              .formatted(user, segment),
          null);
    }
    return !found.isEmpty();
  }

  /** Whether a user was a member of a segment at a time. */
  public boolean isMember(String segment, String user, Instant at) {
    // The interval of membership that began last before then.
    return query(SignalQuery.of(segment, user).to(at.plusMillis(1)).latest(1)).stream()
        .flatMap(results -> results.signals().stream())
        .anyMatch(
            interval ->
                END.matcher(interval.value())
                    .results()
                    .anyMatch(end -> Instant.parse(end.group(1)).isAfter(at)));
  }

  /**
   * Lists members of a segment. A page that leaves out a user whose membership is unknown has the
   * condition {@code INCOMPLETE}.
   *
   * @param next of an earlier page, to go on after it; empty: from the beginning
   */
  public MemberPage members(String segment, String next) {
    ListMembersRequest.Builder request =
        ListMembersRequest.newBuilder()
            .setSegment(segment)
            .setPageToken(next.isEmpty() ? ByteString.EMPTY : PageToken.parse(next).bytes());
    ListMembersResponse page =
        read(
                SignalServiceGrpc.getListMembersMethod(),
                List.of(segment),
                (same, options) -> request.setOptions(options).build())
            .get(0);
    return new MemberPage(
        page.getMembersList().stream()
            .map(
                member ->
                    new Member(
                        member.getUser(),
                        Instant.ofEpochMilli(member.getSinceMs()),
                        Instant.ofEpochMilli(member.getUntilMs())))
            .toList(),
        page.getNextPageToken().isEmpty() ? "" : PageToken.of(page.getNextPageToken()).toString());
  }

  /**
   * Writes events, for applications that do not speak Kafka. Returns when all are stored. The
   * client's own retries do not count an event twice.
   *
   * @param topic one that a definition reads; it is created where there is none
   * @param events 1 to 1,000 JSON objects. They may be sent again after a failure: give them ids by
   *     which definitions know them
   * @throws InvalidRequestException where no definition reads the topic
   */
  public void send(String topic, List<String> events) {
    client.send(SendEventsRequest.newBuilder().setTopic(topic).addAllEvents(events).build());
  }

  /**
   * Deletes the results and state of users from all definitions. Returns when the request is
   * stored; each definition follows within seconds of having caught up. It cannot be undone.
   *
   * @param users 1 to 1,000
   * @return the time up to which their events never count again, about 3 seconds from now
   * @throws RefusedException with code {@code FORMAT_NOT_RAISED} if the cluster's upgrade is not
   *     finished
   */
  public Instant forget(Collection<String> users) {
    ForgetUsersRequest request = ForgetUsersRequest.newBuilder().addAllUsers(users).build();
    return Instant.ofEpochMilli(
        client
            .call(
                client.defaults().readDeadline(), SignalServiceGrpc.getForgetUsersMethod(), request)
            .getUntilMs());
  }

  private static UserSignals results(UserResults of) {
    return new UserSignals(
        of.getName(),
        of.getUser(),
        of.getResultsList().stream().map(SignalsClient::signal).toList(),
        of.getMore());
  }

  private static Signal signal(Result result) {
    return new Signal(Instant.ofEpochMilli(result.getTimeMs()), result.getId(), result.getValue());
  }
}
