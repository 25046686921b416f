package io.byssus.tables.subscriptions;

import io.byssus.clustermap.Pages;
import io.byssus.clustermap.Threads;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.DispatcherContext;
import io.byssus.definitions.family.ServedGenerations;
import io.byssus.definitions.family.StoredGenerations;
import io.byssus.definitions.family.StreamHost;
import io.byssus.keys.TableName;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.changes.v1.SubscribeRequest;
import io.byssus.proto.changes.v1.SubscribeResponse;
import io.byssus.proto.internal.v1.ListStoredDefinitionsRequest;
import io.byssus.proto.internal.v1.ListStoredDefinitionsResponse;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.runtime.access.Caller;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.TableInput;
import io.byssus.tables.TablePatterns;
import io.byssus.tables.subscriptions.Subscription.Subscriber;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.Gauge;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the subscriptions of one dispatcher, each with its own consumer and thread. */
public final class SubscriptionHost implements StreamHost, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SubscriptionHost.class);

  /** The most that a subscriber holds: fetched records, and a response made of them. */
  private static final long SUBSCRIBER_BYTES = 8L << 20;

  private static final int FETCHED_BYTES = 2 << 20;
  private static final int MIN_SUBSCRIBERS = 4;

  private final KafkaClients kafka;

  /**
   * The id of the cluster's log. A restored or recreated cluster has another, and can reuse
   * generation numbers.
   */
  private final Supplier<String> logId;

  private final Supplier<List<StoredDefinition>> definitions;
  private final Duration sourceTimeout;
  private final int maxSubscribers;
  private final ThreadPoolExecutor threads;
  private final Set<OpenSubscription> open = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /** Creates a host whose subscribers together hold at most {@code memoryBytes}. */
  public SubscriptionHost(KafkaClients kafka, long memoryBytes) {
    this(kafka, memoryBytes, List::of, () -> "", ReplacedSource.TIMEOUT);
  }

  SubscriptionHost(
      KafkaClients kafka,
      long memoryBytes,
      Supplier<List<StoredDefinition>> definitions,
      Supplier<String> logId,
      Duration sourceTimeout) {
    this.sourceTimeout = sourceTimeout;
    this.logId = logId;
    this.definitions = definitions;
    this.kafka = kafka;
    this.maxSubscribers = (int) Math.max(MIN_SUBSCRIBERS, memoryBytes / SUBSCRIBER_BYTES);
    this.threads = Threads.pool("subscriber", maxSubscribers, 0);
  }

  /** Returns the dispatcher's host. All families share it, and so share its memory limit. */
  public static SubscriptionHost of(DispatcherContext context) {
    return context.streamHost(
        SubscriptionHost.class,
        () -> {
          var host =
              new SubscriptionHost(
                  context.kafka(),
                  Runtime.getRuntime().maxMemory() / 8,
                  () -> definitions(context),
                  () ->
                      context
                          .map()
                          .get()
                          .cluster()
                          .map(cluster -> cluster.getLog().getTopicId())
                          .orElse(""),
                  ReplacedSource.TIMEOUT);
          Gauge.builder("byssus.dispatcher.subscribers", host, SubscriptionHost::subscribers)
              .description(
                  "Open client subscriptions to captured changes or to the results of definitions")
              .register(context.metrics());
          return host;
        });
  }

  private static List<StoredDefinition> definitions(DispatcherContext context) {
    return Pages.items(
        ListStoredDefinitionsRequest.getDefaultInstance(),
        request -> StoredGenerations.page(context.controlPlane(), request),
        ListStoredDefinitionsResponse::getDefinitionsList);
  }

  /** The number of open subscriptions. */
  public int subscribers() {
    return open.size();
  }

  /**
   * Streams a view's topics, which must have the format of change topics.
   *
   * @param request its source is the definition's name
   * @param served which generation of the definition serves
   * @param topics of a generation
   */
  public void subscribe(
      SubscribeRequest request,
      StreamObserver<SubscribeResponse> caller,
      ServedGenerations served,
      IntFunction<ChangeTopics> topics) {
    var view = new DefinitionName(TableInput.VIEW, request.getSource());
    start(view, request, caller, served, topics, tables -> List.of(), Optional.empty());
  }

  /**
   * Streams a change source's topics to a caller who has chosen among its tables.
   *
   * @param warnings what the caller is warned of, given the tables of a generation
   */
  public void subscribe(
      SubscribeRequest request,
      StreamObserver<SubscribeResponse> caller,
      ServedGenerations served,
      IntFunction<ChangeTopics> topics,
      Function<Set<TableName>, List<String>> warnings) {
    var source = new DefinitionName(ChangeTopics.SOURCE_KIND, request.getSource());
    start(source, request, caller, served, topics, warnings, Optional.empty());
  }

  /** Streams the table of a definition. The request's source is ignored. */
  public void subscribe(
      SubscribeRequest request,
      StreamObserver<SubscribeResponse> caller,
      String cluster,
      DerivedSource source) {
    TableInput input = TableInput.derived(source.definition());
    if (request.getTablesCount() > 0) {
      throw ByssusException.invalid("tables", "must be empty, because " + input + " is one table");
    }
    start(
        source.definition(),
        request.toBuilder().addTables(input.table().toString()).build(),
        caller,
        name -> source.serving(),
        generation -> TableInput.topics(cluster, source.definition(), generation),
        tables -> List.of(),
        Optional.of(source));
  }

  private void start(
      DefinitionName source,
      SubscribeRequest request,
      StreamObserver<SubscribeResponse> caller,
      ServedGenerations served,
      IntFunction<ChangeTopics> topics,
      Function<Set<TableName>, List<String>> warnings,
      Optional<DerivedSource> derived) {
    String suffix = "." + logId.get();
    String cursor = request.getCursor();
    if (cursor.endsWith(suffix)) {
      cursor = cursor.substring(0, cursor.length() - suffix.length());
    } else if (request.getCatchUp() && cursor.contains(".")) {
      throw ByssusException.invalid(
          "cursor",
          "is from another cluster, or from before a restore; omit it, and replace the copy");
    }
    var subscriber =
        new OpenSubscription(
            (ServerCallStreamObserver<SubscribeResponse>) caller,
            request.getCatchUp() ? suffix : "");
    var subscription =
        new Subscription(
            request.toBuilder().setCursor(cursor).build(),
            subscriber,
            served,
            (place, wanted) -> open(source, topics.apply(place.generation()), place, wanted),
            warnings,
            derived,
            Clock.systemUTC());
    // The caller is known only on the handler's thread.
    var missing = new MissingSource(source, definitions, Caller.current()::may);
    try {
      threads.execute(() -> run(subscription, subscriber, missing));
    } catch (RejectedExecutionException e) {
      throw closed
          ? stopping()
          : new ByssusException(
              ErrorCode.OVERLOADED,
              "this dispatcher has "
                  + maxSubscribers
                  + " subscribers, the limit for its memory; use another dispatcher, or give this"
                  + " one more memory");
    }
  }

  private void run(Subscription subscription, OpenSubscription subscriber, MissingSource missing) {
    open.add(subscriber);
    try {
      subscription.run();
      if (closed) {
        subscriber.fail(stopping());
      } else {
        subscriber.endReason.ifPresent(subscriber::fail);
      }
    } catch (ByssusException e) {
      subscriber.fail(missing.explain(e));
    } catch (InterruptedException e) {
      subscriber.fail(stopping());
    } catch (RuntimeException e) {
      log.error("A subscription failed", e);
      subscriber.fail(new ByssusException(ErrorCode.INTERNAL_FAULT, "the subscription failed", e));
    } finally {
      open.remove(subscriber);
    }
  }

  private static ByssusException stopping() {
    return new ByssusException(
        ErrorCode.SHUTTING_DOWN,
        "this dispatcher is stopping; subscribe again with the last cursor that you received");
  }

  private SubscribedTables open(
      DefinitionName source, ChangeTopics topics, SubscriptionPlace place, TablePatterns wanted) {
    Optional<ReplacedSource> replaced =
        source.kind().equals(ChangeTopics.SOURCE_KIND)
            ? Optional.of(new ReplacedSource(kafka, topics, sourceTimeout))
            : Optional.empty();
    Map<String, Object> settings =
        Map.of("fetch.max.bytes", FETCHED_BYTES, "max.partition.fetch.bytes", FETCHED_BYTES / 4);
    return new SubscribedTables(
        kafka.consumer("byssus-subscriber", settings), topics, wanted, place, replaced);
  }

  @Override
  public void endStreams(ByssusException reason) {
    for (OpenSubscription subscriber : open) {
      subscriber.endReason = Optional.of(reason);
      subscriber.wake();
    }
  }

  /** Ends all subscriptions; their callers go on elsewhere. */
  @Override
  public void close() {
    closed = true;
    open.forEach(OpenSubscription::wake);
    threads.shutdown();
  }

  /** A caller, as the subscription's thread sees it. */
  private final class OpenSubscription implements Subscriber {
    private final ServerCallStreamObserver<SubscribeResponse> caller;
    private final String cursorSuffix;
    private volatile Optional<ByssusException> endReason = Optional.empty();
    private boolean completed;

    OpenSubscription(ServerCallStreamObserver<SubscribeResponse> caller, String cursorSuffix) {
      this.cursorSuffix = cursorSuffix;
      this.caller = caller;
      caller.setOnReadyHandler(this::wake);
      caller.setOnCancelHandler(this::wake);
    }

    private boolean isOpen() {
      return !caller.isCancelled() && !closed && endReason.isEmpty();
    }

    synchronized void wake() {
      notifyAll();
    }

    @Override
    public synchronized boolean awaitReady() throws InterruptedException {
      while (!caller.isReady() && isOpen()) {
        wait();
      }
      return isOpen();
    }

    @Override
    public synchronized void rest(Duration limit) throws InterruptedException {
      long end = System.nanoTime() + limit.toNanos();
      for (long left = limit.toNanos(); left > 0 && isOpen(); left = end - System.nanoTime()) {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
    }

    @Override
    public void send(SubscribeResponse response) {
      caller.onNext(response.toBuilder().setCursor(response.getCursor() + cursorSuffix).build());
      if (response.getCaughtUp()) {
        completed = true;
        caller.onCompleted();
      }
    }

    void fail(ByssusException reason) {
      if (!caller.isCancelled() && !completed) {
        caller.onError(GrpcErrors.toGrpc(reason));
      }
    }
  }
}
