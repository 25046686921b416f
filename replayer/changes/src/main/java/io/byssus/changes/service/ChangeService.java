package io.byssus.changes.service;

import io.byssus.changes.commits.CommitWaitHost;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.Needs;
import io.byssus.definitions.family.DispatcherContext;
import io.byssus.definitions.family.ServedGenerations;
import io.byssus.definitions.family.StoredGenerations;
import io.byssus.keys.TableName;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Permission;
import io.byssus.proto.access.v1.Level;
import io.byssus.proto.changes.v1.AwaitCommitRequest;
import io.byssus.proto.changes.v1.AwaitCommitResponse;
import io.byssus.proto.changes.v1.ChangeServiceGrpc;
import io.byssus.proto.changes.v1.ListColumnsRequest;
import io.byssus.proto.changes.v1.ListColumnsResponse;
import io.byssus.proto.changes.v1.ListTablesRequest;
import io.byssus.proto.changes.v1.ListTablesResponse;
import io.byssus.proto.changes.v1.SubscribeRequest;
import io.byssus.proto.changes.v1.SubscribeResponse;
import io.byssus.proto.changes.v1.TakeSnapshotRequest;
import io.byssus.proto.changes.v1.TakeSnapshotResponse;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.internal.v1.ReadColumnsRequest;
import io.byssus.proto.internal.v1.ReadColumnsResponse;
import io.byssus.runtime.Rpcs;
import io.byssus.runtime.access.Caller;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.SnapshotRequests;
import io.byssus.tables.TableInput;
import io.byssus.tables.TablePatterns;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.subscriptions.DerivedSource;
import io.byssus.tables.subscriptions.SubscriptionHost;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Serves subscriptions, waits for commits, snapshot requests and dead letters. */
public final class ChangeService implements BindableService {

  private final KafkaClients kafka;
  private final Supplier<String> cluster;
  private final ServedGenerations generations;
  private final DeadLetterCalls letters;
  private final Function<ReadColumnsRequest, ReadColumnsResponse> catalogs;
  private final Function<DefinitionName, List<Generation>> derived;
  private final SubscriptionHost subscriptions;
  private final Function<AwaitCommitRequest, CompletableFuture<AwaitCommitResponse>> commits;

  /** Creates the service of a dispatcher. */
  public ChangeService(DispatcherContext context) {
    this(
        context.kafka(),
        topics -> FlowContext.of(context, topics),
        context::clusterName,
        context.generations(ChangeSourceSpec.KIND.name()),
        context.generations(TableInput.SINK)::findRunning,
        derivedGenerations(context),
        SubscriptionHost.of(context),
        request -> CatalogService.call(context, request),
        context.node().closeAtStop("commit waits", new CommitWaitHost(context))::await);
  }

  ChangeService(
      KafkaClients kafka,
      Function<Topics, FlowContext> flows,
      Supplier<String> cluster,
      ServedGenerations generations,
      Function<String, Generation> runningSinks,
      Function<DefinitionName, List<Generation>> derived,
      SubscriptionHost subscriptions,
      Function<ReadColumnsRequest, ReadColumnsResponse> catalogs,
      Function<AwaitCommitRequest, CompletableFuture<AwaitCommitResponse>> commits) {
    this.kafka = kafka;
    this.cluster = cluster;
    this.generations = generations;
    this.letters = new DeadLetterCalls(kafka, flows, cluster, runningSinks, derived);
    this.catalogs = catalogs;
    this.derived = derived;
    this.subscriptions = subscriptions;
    this.commits = commits;
  }

  private static Function<DefinitionName, List<Generation>> derivedGenerations(
      DispatcherContext context) {
    Map<String, StoredGenerations> byKind =
        TableInput.KINDS.stream().collect(Collectors.toMap(kind -> kind, context::generations));
    return definition -> byKind.get(definition.kind()).all(definition.name());
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(ChangeServiceGrpc.getServiceDescriptor())
        .serverStream(ChangeServiceGrpc.getSubscribeMethod(), this::subscribe)
        .unary(ChangeServiceGrpc.getTakeSnapshotMethod(), this::takeSnapshot)
        .unary(ChangeServiceGrpc.getListTablesMethod(), this::listTables)
        .unary(ChangeServiceGrpc.getListColumnsMethod(), this::listColumns)
        .unary(ChangeServiceGrpc.getListDeadLettersMethod(), letters::list)
        .unary(ChangeServiceGrpc.getGetDeadLetterMethod(), letters::open)
        .unary(ChangeServiceGrpc.getReplayDeadLettersMethod(), letters::replay)
        .async(ChangeServiceGrpc.getAwaitCommitMethod(), commits)
        .build();
  }

  /** Parses the source of a subscription, and requires the permissions to read it. */
  private static DefinitionName readable(String source) {
    DefinitionName from;
    try {
      from = TableInput.parse(source);
    } catch (IllegalArgumentException e) {
      throw ByssusException.invalid("source", "is invalid: " + e.getMessage());
    }
    Caller.current().require(new Permission(Level.READ, from.kind(), from.name()));
    if (TableInput.isDerived(from)) {
      new Needs().readsResults(from).toList().forEach(Caller.current()::require);
    }
    return from;
  }

  private void subscribe(SubscribeRequest request, StreamObserver<SubscribeResponse> caller) {
    DefinitionName from = readable(request.getSource());
    if (TableInput.isDerived(from)) {
      subscriptions.subscribe(
          request, caller, cluster.get(), new DerivedSource(from, () -> derived.apply(from)));
    } else {
      subscribeToSource(request.toBuilder().setSource(from.name()).build(), caller);
    }
  }

  private void subscribeToSource(
      SubscribeRequest request, StreamObserver<SubscribeResponse> caller) {
    requireSource(request.getSource());
    var wanted = new TablePatterns(request.getTablesList());
    if (!wanted.canMatch()) {
      throw ByssusException.invalid(
          "tables",
          "can never match a table; write '%s' as DATABASE.TABLE, or as '*.%1$s' for any database"
              .formatted(request.getTables(0)));
    }
    subscriptions.subscribe(
        request,
        caller,
        generations,
        generation -> ChangeTopics.of(cluster.get(), request.getSource(), generation),
        tables -> wanted.unmatched(tables, owner(request.getSource())));
  }

  private TakeSnapshotResponse takeSnapshot(TakeSnapshotRequest request) {
    SnapshotRequest wanted = wanted(request);
    int generation = generations.running(request.getSource());
    ChangeTopics topics = ChangeTopics.of(cluster.get(), request.getSource(), generation);
    var requests = new SnapshotRequests(kafka);
    TakeSnapshotResponse.Builder response = TakeSnapshotResponse.newBuilder();
    try {
      if (wanted.table().isPresent()) {
        List<TableName> tables = requests.tables(topics);
        if (!tables.contains(wanted.table().get())) {
          response.addWarnings(
              TablePatterns.noSuchTable(request.getTable(), tables, owner(request.getSource())));
        }
      }
      requests.add(topics, List.of(wanted));
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
    return response.build();
  }

  private ListTablesResponse listTables(ListTablesRequest request) {
    DefinitionName from = readable(request.getSource());
    var response = ListTablesResponse.newBuilder();
    if (TableInput.isDerived(from)) {
      new DerivedSource(from, () -> derived.apply(from)).requireTable();
      return response.addTables(from.table()).build();
    }
    requireSource(from.name());
    ChangeTopics topics = ChangeTopics.of(cluster.get(), from.name(), generations.of(from.name()));
    var wanted = new TablePatterns(request.getTablesList());
    try {
      List<TableName> all = new SnapshotRequests(kafka).tables(topics);
      all.stream()
          .filter(wanted::match)
          .map(TableName::toString)
          .sorted()
          .forEach(response::addTables);
      return response.addAllWarnings(wanted.unmatched(all, owner(from.name()))).build();
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private ListColumnsResponse listColumns(ListColumnsRequest request) {
    requireSource(request.getSource());
    var read =
        ReadColumnsRequest.newBuilder()
            .setGeneration(generations.running(request.getSource()))
            .setTable(request.getTable());
    return ListColumnsResponse.newBuilder()
        .addAllColumns(catalogs.apply(read.build()).getColumnsList())
        .build();
  }

  static ByssusException interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new ByssusException(ErrorCode.SHUTTING_DOWN, "this dispatcher is stopping", e);
  }

  private static SnapshotRequest wanted(TakeSnapshotRequest request) {
    requireSource(request.getSource());
    if (!request.getTable().isEmpty() && !request.getTable().contains(".")) {
      throw ByssusException.invalid(
          "table",
          "must be DATABASE.TABLE, or SCHEMA.TABLE for PostgreSQL; 'byssus describe' lists the"
              + " tables");
    }
    try {
      return new SnapshotRequest(
          request.getTable().isEmpty()
              ? Optional.empty()
              : Optional.of(TableName.parse(request.getTable())),
          request.getPartitionKeysList());
    } catch (IllegalArgumentException e) {
      throw ByssusException.invalid("table", "or partition_keys is invalid: " + e.getMessage());
    }
  }

  private static String owner(String source) {
    return ChangeSourceSpec.KIND.name() + " " + source;
  }

  private static void requireSource(String source) {
    if (source.isEmpty()) {
      throw ByssusException.invalid("source", "is missing; set it to the name of a change source");
    }
  }
}
