package io.byssus.signals.service;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.Threads;
import io.byssus.definitions.family.DispatcherContext;
import io.byssus.definitions.family.StoreReads;
import io.byssus.definitions.family.StoredGenerations;
import io.byssus.expressions.CelExpression;
import io.byssus.expressions.JsonValues;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.FieldChecks;
import io.byssus.model.GrpcErrors;
import io.byssus.model.Limits;
import io.byssus.model.NamespaceNames;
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
import io.byssus.proto.signals.v1.SignalServiceGrpc;
import io.byssus.runtime.Rpcs;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.signals.forget.ForgetRequestWriter;
import io.byssus.signals.spec.SignalKey;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.ServerServiceDefinition;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;

/** Reads what was computed from the events of users. */
public final class SignalService implements BindableService, AutoCloseable {
  static final int MAX_RESULTS = 1_000;
  static final int MOST_EVENT_BYTES = 1 << 20;
  private static final Duration SEND_TIMEOUT = Duration.ofSeconds(10);

  private static final int MAX_NAMES = 20;
  private static final int MAX_USERS = 1_000;
  private static final int MAX_PAIRS = 1_000;
  private static final int SLOW_THREADS = 8;
  private static final int MAX_QUEUED = 20_000;

  private final StoreReads reads;
  private final Supplier<ClusterImage> map;
  private final FailedRows failedRows;
  private final CurrentResults current;
  private final AggregateValues values;
  private final EventSender sender;
  private final KeyCheck keys;
  private final ForgetRequestWriter forgetRequests;
  private final ExecutorService slowWork = Threads.pool("signal-reads", SLOW_THREADS, MAX_QUEUED);

  /** A service on top of the store, and of Kafka for events. */
  public SignalService(
      StoreReads reads,
      Supplier<ClusterImage> map,
      KafkaClients kafka,
      Supplier<String> clusterName,
      ControlPlaneClient controlPlane,
      ForgetRequestWriter forgetRequests) {
    this.forgetRequests = forgetRequests;
    this.reads = reads;
    this.map = map;
    this.failedRows = new FailedRows(reads);
    this.current =
        new CurrentResults(
            reads, map, page -> StoredGenerations.page(controlPlane, page), Clock.systemUTC());
    this.values =
        new AggregateValues(
            reads, map, page -> StoredGenerations.page(controlPlane, page), Clock.systemUTC());
    var topics = new EventTopics(controlPlane);
    this.keys = new KeyCheck(topics::findCountingCopies, System::nanoTime);
    this.sender =
        new EventSender(
            kafka,
            clusterName,
            topic -> topics.checkWritable(clusterName.get(), topic),
            SEND_TIMEOUT);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(SignalServiceGrpc.getServiceDescriptor())
        .async(SignalServiceGrpc.getQueryMethod(), this::query, SignalService::readable)
        .async(SignalServiceGrpc.getGetCurrentMethod(), this::getCurrent, SignalService::readable)
        .async(SignalServiceGrpc.getGetValuesMethod(), this::getValues, SignalService::readable)
        .async(SignalServiceGrpc.getListMembersMethod(), this::listMembers, SignalService::readable)
        .unary(SignalServiceGrpc.getSendEventsMethod(), this::sendEvents)
        .unary(SignalServiceGrpc.getForgetUsersMethod(), this::forgetUsers)
        .build();
  }

  CompletableFuture<QueryResponse> query(QueryRequest request) {
    // Compiling a filter takes too long for an event loop.
    return request.getFilter().isEmpty()
        ? runQuery(request)
        : CompletableFuture.completedFuture(request).thenComposeAsync(this::runQuery, mayBlock());
  }

  private CompletableFuture<QueryResponse> runQuery(QueryRequest request) {
    var query = new ResultQuery(reads, request, check(request));
    return query.run(age -> failedRows.checkSegments(map.get(), request, age));
  }

  private Executor mayBlock() {
    return Context.current().fixedContextExecutor(slowWork);
  }

  private CompletableFuture<GetCurrentResponse> getCurrent(GetCurrentRequest request) {
    FieldChecks fields = new FieldChecks();
    NamespaceNames.problem(request.getName()).ifPresent(p -> fields.problem("name", p));
    keys(fields, "users", request.getUsersList());
    fields.finish();
    return current.get(request, mayBlock());
  }

  CompletableFuture<GetValuesResponse> getValues(GetValuesRequest request) {
    FieldChecks fields = new FieldChecks();
    count(fields, "names", request.getNamesCount(), MAX_NAMES);
    names(fields, request.getNamesList());
    keys(fields, "keys", request.getKeysList());
    fields.atMost(
        "names times keys",
        (long) request.getNamesCount() * request.getKeysCount(),
        MAX_PAIRS,
        "pairs in one call");
    fields.finish();
    return values.get(request, mayBlock());
  }

  CompletableFuture<ListMembersResponse> listMembers(ListMembersRequest request) {
    FieldChecks fields = new FieldChecks();
    NamespaceNames.problem(request.getSegment()).ifPresent(p -> fields.problem("segment", p));
    fields.atMost(
        "page_size", Integer.toUnsignedLong(request.getPageSize()), MAX_RESULTS, "members");
    fields.finish();
    ClusterImage image = map.get();
    MemberList.requireReadable(image, request.getSegment());
    return new MemberList(reads, MemberList.withMembersId(image, request)).run();
  }

  private SendEventsResponse sendEvents(SendEventsRequest request) {
    FieldChecks fields = new FieldChecks();
    if (request.getTopic().isEmpty()) {
      fields.problem("topic", "is missing");
    }
    count(fields, "events", request.getEventsCount(), MAX_RESULTS);
    List<byte[]> events = new ArrayList<>();
    for (int i = 0; i < request.getEventsCount(); i++) {
      byte[] event = request.getEventsBytes(i).toByteArray();
      fields.atMost("events[" + i + "]", event.length, MOST_EVENT_BYTES, "bytes");
      try {
        JsonValues.readObject(event);
      } catch (IllegalArgumentException e) {
        fields.problem("events[" + i + "]", "cannot be read: " + e.getMessage());
      }
      events.add(event);
    }
    fields.finish();
    Optional<String> key = Optional.ofNullable(DispatcherContext.IDEMPOTENCY_KEY.get());
    if (key.isPresent()) {
      keys.require(request.getTopic(), map.get().format());
    }
    try {
      sender.send(request.getTopic(), events, key);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ByssusException(ErrorCode.SHUTTING_DOWN, "this dispatcher is stopping", e);
    }
    return SendEventsResponse.getDefaultInstance();
  }

  ForgetUsersResponse forgetUsers(ForgetUsersRequest request) {
    FieldChecks fields = new FieldChecks();
    count(fields, "users", request.getUsersCount(), MAX_USERS);
    for (int i = 0; i < request.getUsersCount(); i++) {
      String field = "users[" + i + "]";
      if (request.getUsers(i).isEmpty()) {
        fields.problem(field, "is empty");
      }
      fields.atMost(field, request.getUsersBytes(i).size(), Limits.MAX_KEY_BYTES, "bytes");
    }
    fields.finish();
    long untilMs = forgetRequests.forget(request.getUsersList());
    return ForgetUsersResponse.newBuilder().setUntilMs(untilMs).build();
  }

  @Override
  public void close() {
    slowWork.shutdownNow();
    sender.close();
  }

  private static Optional<CelExpression> check(QueryRequest request) {
    FieldChecks fields = new FieldChecks();
    count(fields, "names", request.getNamesCount(), MAX_NAMES);
    keys(fields, "users", request.getUsersList());
    fields.atMost(
        "names times users",
        (long) request.getNamesCount() * request.getUsersCount(),
        MAX_PAIRS,
        "pairs in one call");
    names(fields, request.getNamesList());
    fields.atMost(
        "latest",
        Integer.toUnsignedLong(request.getLatest()),
        MAX_RESULTS,
        "results per name and user");
    time(fields, "from_ms", request.getFromMs());
    time(fields, "to_ms", request.getToMs());
    Optional<CelExpression> filter = Optional.empty();
    if (!request.getFilter().isEmpty()) {
      try {
        filter = Optional.of(new CelExpression(request.getFilter(), List.of(CelExpression.EVENT)));
      } catch (IllegalArgumentException e) {
        fields.problem(
            "filter",
            "is not a valid CEL expression (its only variable is 'event'): " + e.getMessage());
      }
    }
    fields.finish();
    return filter;
  }

  private static void names(FieldChecks fields, List<String> names) {
    for (int i = 0; i < names.size(); i++) {
      String field = "names[" + i + "]";
      NamespaceNames.problem(names.get(i)).ifPresent(p -> fields.problem(field, p));
    }
  }

  private static void keys(FieldChecks fields, String field, List<String> keys) {
    count(fields, field, keys.size(), MAX_USERS);
    for (int i = 0; i < keys.size(); i++) {
      if (keys.get(i).isEmpty()) {
        fields.problem(field + "[" + i + "]", "is empty");
      }
    }
  }

  private static void count(FieldChecks fields, String field, int count, int most) {
    if (count == 0) {
      fields.problem(field, "is empty; 1 to " + most + " entries are required");
    }
    fields.atMost(field, count, most, "entries long");
  }

  private static void time(FieldChecks fields, String field, long millis) {
    try {
      SignalKey.time(millis);
    } catch (IllegalArgumentException e) {
      fields.problem(field, "is outside of the years 0 to 9999");
    }
  }

  private static ByssusException readable(Throwable failure) {
    ByssusException known = GrpcErrors.fromGrpc(failure, ErrorCode.INTERNAL_FAULT);
    return known.code() == ErrorCode.NAMESPACE_NOT_FOUND
        ? new ByssusException(
            known.code(),
            known.getMessage() + "; 'byssus get' lists definitions and their status",
            known)
        : known;
  }
}
