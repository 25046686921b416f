package io.byssus.cli;

import com.google.protobuf.ByteString;
import io.byssus.proto.signals.v1.ForgetUsersRequest;
import io.byssus.proto.signals.v1.ForgetUsersResponse;
import io.byssus.proto.signals.v1.GetCurrentRequest;
import io.byssus.proto.signals.v1.GetCurrentResponse;
import io.byssus.proto.signals.v1.GetValuesRequest;
import io.byssus.proto.signals.v1.GetValuesResponse;
import io.byssus.proto.signals.v1.ListMembersRequest;
import io.byssus.proto.signals.v1.ListMembersResponse;
import io.byssus.proto.signals.v1.QueryRequest;
import io.byssus.proto.signals.v1.QueryResponse;
import io.byssus.proto.signals.v1.SendEventsRequest;
import io.byssus.proto.signals.v1.SendEventsResponse;
import io.byssus.proto.signals.v1.SignalServiceGrpc.SignalServiceImplBase;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Stores the events that it is sent, and lists members in pages of 100. */
final class FakeSignals extends SignalServiceImplBase {
  final List<String> events = new CopyOnWriteArrayList<>();

  /** Requests fail once this many events are stored. */
  volatile int maxEvents = Integer.MAX_VALUE;

  volatile int members;

  /** The count of every key of an Aggregate. */
  volatile int count;

  /** Whether every key of an Aggregate has an item, which is later than any request to forget. */
  volatile boolean hasLaterItem;

  @Override
  public void forgetUsers(ForgetUsersRequest request, StreamObserver<ForgetUsersResponse> caller) {
    caller.onNext(ForgetUsersResponse.newBuilder().setUntilMs(1).build());
    caller.onCompleted();
  }

  @Override
  public void getValues(GetValuesRequest request, StreamObserver<GetValuesResponse> caller) {
    GetValuesResponse.Builder response = GetValuesResponse.newBuilder();
    for (String key : request.getKeysList()) {
      response.addResultsBuilder().setKey(key).setValues("{\"count_1h\":" + count + "}");
    }
    caller.onNext(response.build());
    caller.onCompleted();
  }

  @Override
  public void sendEvents(SendEventsRequest request, StreamObserver<SendEventsResponse> caller) {
    if (events.size() >= maxEvents) {
      caller.onError(Status.INTERNAL.asException());
      return;
    }
    events.addAll(request.getEventsList());
    caller.onNext(SendEventsResponse.getDefaultInstance());
    caller.onCompleted();
  }

  @Override
  public void getCurrent(GetCurrentRequest request, StreamObserver<GetCurrentResponse> caller) {
    GetCurrentResponse.Builder response = GetCurrentResponse.newBuilder();
    response
        .addResultsBuilder()
        .setUser(request.getUsers(0))
        .addResultsBuilder()
        .setValue("{\"count\":1}");
    caller.onNext(response.build());
    caller.onCompleted();
  }

  @Override
  public void query(QueryRequest request, StreamObserver<QueryResponse> caller) {
    QueryResponse.Builder response = QueryResponse.newBuilder();
    var results = response.addResultsBuilder().setUser(request.getUsers(0));
    if (!request.getNames(0).endsWith("-items") || (hasLaterItem && request.getToMs() == 0)) {
      results.addResultsBuilder().setValue("{\"count\":1}");
    }
    if (!request.getFilter().isEmpty()) {
      response.addWarnings("the filter failed");
    }
    caller.onNext(response.build());
    caller.onCompleted();
  }

  @Override
  public void listMembers(ListMembersRequest request, StreamObserver<ListMembersResponse> caller) {
    String token = request.getPageToken().toStringUtf8();
    int from = token.isEmpty() ? 0 : Integer.parseInt(token);
    int to = Math.min(members, from + 100);
    ListMembersResponse.Builder page = ListMembersResponse.newBuilder();
    for (int i = from; i < to; i++) {
      page.addMembersBuilder().setUser("u" + i);
    }
    // A full page has a token even if no member follows.
    if (to - from == 100) {
      page.setNextPageToken(ByteString.copyFromUtf8(String.valueOf(to)));
    }
    caller.onNext(page.build());
    caller.onCompleted();
  }
}
