package io.byssus.views.service;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Threads;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.DispatcherContext;
import io.byssus.definitions.family.StoredGenerations;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.FieldChecks;
import io.byssus.model.GrpcErrors;
import io.byssus.model.Permission;
import io.byssus.model.ResultConditions;
import io.byssus.proto.access.v1.Level;
import io.byssus.proto.changes.v1.SubscribeRequest;
import io.byssus.proto.changes.v1.SubscribeResponse;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.byssus.proto.views.v1.AwaitChangesRequest;
import io.byssus.proto.views.v1.AwaitChangesResponse;
import io.byssus.proto.views.v1.FindResponse;
import io.byssus.proto.views.v1.GetFreshnessRequest;
import io.byssus.proto.views.v1.GetFreshnessResponse;
import io.byssus.proto.views.v1.QueryRequest;
import io.byssus.proto.views.v1.SourceFreshness;
import io.byssus.proto.views.v1.ViewServiceGrpc;
import io.byssus.proto.views.v1.WatchDocumentsRequest;
import io.byssus.runtime.Rpcs;
import io.byssus.runtime.access.Caller;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.flow.HeldException;
import io.byssus.tables.subscriptions.SubscriptionHost;
import io.byssus.views.index.IndexQuery;
import io.byssus.views.index.IndexSearch;
import io.byssus.views.index.IndexedGenerations;
import io.byssus.views.spec.ViewNames;
import io.byssus.views.spec.ViewSource;
import io.byssus.views.spec.ViewSpec;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;

/** Reports the progress of views, streams their documents, and queries their indexes. */
public final class ViewService implements BindableService, AutoCloseable {
  private static final int MAX_CHANGES = 1_000;

  /** Each waits on a thread of its own. */
  private static final int MOST_CALLS = 32;

  private static final int MAX_WAITING_LOOKUPS = 256;
  private static final int MAX_WAITING_FILTERS = 4_096;
  private static final long USUAL_WAIT_SECONDS = 10;
  private static final long FRESHNESS_WAIT_SECONDS = 3;

  private final DispatcherContext dispatcher;
  private final StoredGenerations views;
  private final Supplier<String> cluster;
  private final SubscriptionHost subscriptions;
  private final ExecutorService threads = Threads.pool("view-progress", MOST_CALLS, 0);
  private final ExecutorService lookups = Threads.pool("view-lookups", 2, MAX_WAITING_LOOKUPS);
  private final ExecutorService filters =
      Threads.pool("view-filters", Runtime.getRuntime().availableProcessors(), MAX_WAITING_FILTERS);
  private final ExecutorService stopChecks = Threads.perTask("view-stop-checks");
  private final IndexedGenerations indexed;
  private final IndexSearch search;
  private volatile boolean closed;

  // Guarded by this; most dispatchers are never asked.
  private Topics topics;

  /** Creates the service of a dispatcher. */
  public ViewService(DispatcherContext context) {
    this.dispatcher = context;
    this.views = context.generations(ViewSpec.NAME);
    this.cluster = context::clusterName;
    this.subscriptions = SubscriptionHost.of(context);
    this.indexed =
        new IndexedGenerations(
            context.map(),
            views::find,
            (view, number) ->
                TableGeneration.find(
                        context.controlPlane(), new DefinitionName(ViewSpec.NAME, view), number)
                    .map(TableGeneration::stored),
            lookups);
    this.search = new IndexSearch(context.reads(), filters);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(ViewServiceGrpc.getServiceDescriptor())
        .async(ViewServiceGrpc.getAwaitChangesMethod(), this::awaitChanges)
        .async(ViewServiceGrpc.getGetFreshnessMethod(), this::getFreshness)
        .async(ViewServiceGrpc.getFindMethod(), request -> find(IndexQuery.of(request)))
        .async(ViewServiceGrpc.getQueryIndexMethod(), request -> find(IndexQuery.of(request)))
        .serverStream(ViewServiceGrpc.getWatchDocumentsMethod(), this::watchDocuments)
        .build();
  }

  /** What is done for a call, on a thread of its own. */
  @FunctionalInterface
  private interface Answer<T> {
    T of(ViewProgress view, BooleanSupplier waits) throws InterruptedException;
  }

  private CompletableFuture<AwaitChangesResponse> awaitChanges(AwaitChangesRequest request) {
    FieldChecks fields = new FieldChecks();
    if (request.getChangesCount() == 0) {
      fields.problem("changes", "is empty; 1 to " + MAX_CHANGES + " entries are required");
    }
    fields.atMost("changes", request.getChangesCount(), MAX_CHANGES, "entries long");
    for (int i = 0; i < request.getChangesCount(); i++) {
      try {
        ViewProgress.table(request.getChanges(i));
      } catch (IllegalArgumentException e) {
        fields.problem("changes[" + i + "].table", "is " + e.getMessage());
      }
    }
    fields.finish();
    Caller caller = Caller.current();
    return answer(
        request.getView(),
        USUAL_WAIT_SECONDS,
        (view, waits) -> {
          if (!await(view, request, waits, caller)) {
            throw new ByssusException(
                ErrorCode.DEADLINE_PASSED,
                "the view " + request.getView() + " does not include the changes yet; try again");
          }
          return AwaitChangesResponse.getDefaultInstance();
        });
  }

  private boolean await(
      ViewProgress view, AwaitChangesRequest request, BooleanSupplier waits, Caller caller)
      throws InterruptedException {
    try (ViewHolds holds = view.holds(stopChecks)) {
      return view.await(
          request.getChangesList(),
          () -> {
            holds.check();
            return waits.getAsBoolean();
          });
    } catch (HeldException e) {
      throw e.toError(caller, request.getView());
    }
  }

  private CompletableFuture<GetFreshnessResponse> getFreshness(GetFreshnessRequest request) {
    Caller caller = Caller.current();
    return answer(
        request.getView(),
        FRESHNESS_WAIT_SECONDS,
        (view, waits) -> {
          GetFreshnessResponse.Builder answer = GetFreshnessResponse.newBuilder();
          for (ViewSource source : view.sources()) {
            answer.addSources(shown(view.freshness(source, waits), request.getView(), caller));
          }
          return answer.build();
        });
  }

  /** An obstacle can name tables, columns and indirect inputs. */
  private static SourceFreshness shown(SourceFreshness source, String view, Caller caller) {
    if (source.getHeldBy().isEmpty()
        || caller.may(new Permission(Level.DESCRIBE, ViewSpec.NAME, view))) {
      return source;
    }
    Code code = source.getHold() == Code.CODE_UNSPECIFIED ? Code.BEHIND : source.getHold();
    return source.toBuilder()
        .setHeldBy(ResultConditions.anonymous(ResultConditions.of(code, "")).getReason())
        .build();
  }

  private CompletableFuture<FindResponse> find(IndexQuery query) {
    QueryRequest request = query.request();
    return indexed
        .find(request.getView(), query.generation())
        .thenComposeAsync(
            generation -> {
              if (query.generation().isEmpty()) {
                ClusterImage.checkId(generation.documents(), request.getNamespaceId());
              }
              return search.find(query, generation);
            },
            Context.current().fixedContextExecutor(Runnable::run));
  }

  private void watchDocuments(
      WatchDocumentsRequest request, StreamObserver<SubscribeResponse> caller) {
    if (request.getView().isEmpty()) {
      throw ByssusException.invalid("view", "is missing; set it to the name of a view");
    }
    SubscribeRequest documents =
        SubscribeRequest.newBuilder()
            .setSource(request.getView())
            .addTables("results.*")
            .setKeyPrefix(request.getKeyPrefix())
            .setCursor(request.getCursor())
            .setStartValue(request.getStartValue())
            .build();
    subscriptions.subscribe(
        documents,
        caller,
        views,
        generation -> new ViewNames(cluster.get(), request.getView(), generation).topics());
  }

  private <T> CompletableFuture<T> answer(String view, long seconds, Answer<T> answer) {
    if (view.isEmpty()) {
      throw ByssusException.invalid("view", "is missing; set it to the name of a view");
    }
    Deadline given = Context.current().getDeadline();
    Deadline limit = Deadline.after(seconds, TimeUnit.SECONDS);
    // Some time is left for the answer.
    Deadline until =
        given == null
            ? limit
            : given.offset(
                -Math.max(200, Math.min(1_000, given.timeRemaining(TimeUnit.MILLISECONDS) / 10)),
                TimeUnit.MILLISECONDS);
    Context context = Context.current();
    BooleanSupplier waits = () -> !closed && !context.isCancelled() && !until.isExpired();
    try {
      return CompletableFuture.supplyAsync(() -> run(view, waits, answer), threads);
    } catch (RejectedExecutionException e) {
      throw new ByssusException(
          closed ? ErrorCode.SHUTTING_DOWN : ErrorCode.OVERLOADED,
          closed
              ? "this dispatcher is stopping"
              : MOST_CALLS
                  + " callers are already waiting for views on this dispatcher; use another one");
    }
  }

  private <T> T run(String view, BooleanSupplier waits, Answer<T> answer) {
    try {
      String name = cluster.get();
      var serving =
          new TableGeneration(new DefinitionName(ViewSpec.NAME, view), views.findRunning(view));
      var progress = new ViewProgress(topics(name), dispatcher, serving);
      return answer.of(progress, waits);
    } catch (InterruptedException | InterruptException e) {
      throw new ByssusException(ErrorCode.SHUTTING_DOWN, "this dispatcher is stopping", e);
    } catch (KafkaException e) {
      throw new ByssusException(
          ErrorCode.LOG_UNAVAILABLE, "failed to query the view's topics: " + e.getMessage(), e);
    } catch (RuntimeException e) {
      throw GrpcErrors.fromGrpc(e, ErrorCode.INTERNAL_FAULT);
    }
  }

  private synchronized Topics topics(String clusterName) {
    if (topics == null) {
      topics = dispatcher.kafka().topics(clusterName);
    }
    return topics;
  }

  @Override
  public synchronized void close() {
    closed = true;
    threads.shutdownNow();
    lookups.shutdownNow();
    stopChecks.shutdownNow();
    filters.shutdownNow();
    if (topics != null) {
      topics.close();
    }
  }
}
