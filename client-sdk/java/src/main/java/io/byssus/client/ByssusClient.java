package io.byssus.client;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.byssus.client.calls.Calls;
import io.byssus.client.calls.ClientSecurity;
import io.byssus.client.calls.DispatcherClock;
import io.byssus.client.calls.Dispatchers;
import io.byssus.client.calls.Durations;
import io.byssus.client.calls.LiveCalls;
import io.byssus.client.calls.NamespaceDirectory;
import io.byssus.client.internal.CallDefaults;
import io.byssus.client.internal.ConditionWarnings;
import io.byssus.client.internal.RequestChecks;
import io.byssus.client.internal.WriteTerms;
import io.byssus.client.internal.admin.AdminCall;
import io.byssus.client.internal.admin.AdminChange;
import io.byssus.client.internal.admin.EventsCall;
import io.byssus.client.internal.reads.DirectReads;
import io.byssus.client.internal.reads.ReadPath;
import io.byssus.client.internal.writes.OpenWrites;
import io.byssus.client.internal.writes.SingleWrites;
import io.byssus.client.internal.writes.StreamedWrites;
import io.byssus.client.internal.writes.WriteTarget;
import io.byssus.client.internal.writes.WriterLoop;
import io.byssus.clustermap.Backoff;
import io.byssus.clustermap.Threads;
import io.byssus.clustermap.replicas.EventLoops;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.proto.signals.v1.SendEventsRequest;
import io.grpc.MethodDescriptor;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * A Byssus cluster, as one application sees it. Make one and keep it: it holds the connections, the
 * order of writes and the session. Safe for use by several threads.
 *
 * <pre>{@code
 * try (ByssusClient client = ByssusClient.connect("127.0.0.1:7400")) {
 *   Namespace places = client.namespace("places");
 *   places.put(Key.of("NL", "Amsterdam"), "{\"population\": 921402}");
 *   places.get(Key.of("NL", "Amsterdam")).ifPresent(r -> System.out.println(r.valueUtf8()));
 * }
 * }</pre>
 */
public final class ByssusClient implements AutoCloseable {
  /** One is enough for some hundred thousand calls a second. */
  private static final int EVENT_LOOPS =
      Math.max(1, Math.min(4, Runtime.getRuntime().availableProcessors() / 4));

  private final ClientSecurity security;
  private final EventLoops loops;
  private final Dispatchers dispatchers;
  private final ScheduledThreadPoolExecutor timer;
  private final Calls calls;

  private final WriterLoop writeLoop;
  private final SingleWrites writes;
  private final ReadPath reads;
  private final CallDefaults defaults;
  private final AdminClient admin;
  private final DefinitionsClient definitions;
  private final OperationsClient operations;
  private final Duration adminDeadline;
  private final long closeNanos;
  private final Consumer<String> warnings;
  private final ConcurrentHashMap<String, Namespace> namespaces = new ConcurrentHashMap<>();
  private volatile boolean closed;

  ByssusClient(ByssusClientBuilder settings) {
    this(settings, System::nanoTime, () -> ThreadLocalRandom.current().nextLong());
  }

  /**
   * @param random for backoff; safe for several threads
   */
  ByssusClient(ByssusClientBuilder settings, LongSupplier nanoTime, RandomGenerator random) {
    this.security = settings.security(nanoTime);
    this.loops = new EventLoops("byssus-client-io", EVENT_LOOPS);
    this.dispatchers = dispatchers(settings, security, loops, nanoTime);
    this.timer = Threads.scheduler("byssus-client-timer", 1);
    Duration initialBackoff = Durations.capped(settings.retryPolicy.initialBackoff());
    Duration maxBackoff = Durations.capped(settings.retryPolicy.maxBackoff());
    this.calls =
        new Calls(
            dispatchers,
            () -> new Backoff(initialBackoff, maxBackoff, random),
            Durations.nanos(settings.retryPolicy.attemptTimeout()),
            timer,
            settings.callbackExecutor,
            nanoTime,
            random,
            new LiveCalls());
    DispatcherClock clock = new DispatcherClock(nanoTime);
    NamespaceDirectory directory = new NamespaceDirectory(calls, clock);
    var open = new OpenWrites(settings.maxOpenWrites, settings.maxOpenWriteBytes);
    this.defaults =
        new CallDefaults(
            settings.readDeadline,
            settings.writeDeadline,
            settings.consistency,
            settings.acknowledgement,
            settings.criticality,
            new Session(),
            settings.requestIds,
            new ConditionWarnings(settings.warnings, calls::now));
    this.writeLoop = new WriterLoop(calls, directory, clock, new SecureRandom(), loops.here());
    this.writes = new SingleWrites(writeLoop, calls, defaults, open);
    this.reads =
        new ReadPath(
            calls,
            directory,
            defaults,
            settings.directReads
                ? Optional.of(
                    new DirectReads(
                        settings.endpoints, security.credentials(), loops, timer, nanoTime, random))
                : Optional.empty());
    this.adminDeadline = settings.adminDeadline;
    this.admin = new AdminClient(this, adminDeadline);
    this.definitions = new DefinitionsClient(this, adminDeadline);
    this.operations = new OperationsClient(this, adminDeadline);
    this.closeNanos = Durations.nanos(settings.closeTimeout);
    this.warnings = settings.warnings;
  }

  private static Dispatchers dispatchers(
      ByssusClientBuilder settings,
      ClientSecurity security,
      EventLoops loops,
      LongSupplier nanoTime) {
    try {
      return Dispatchers.to(
          settings.endpoints,
          security,
          loops,
          settings.connectionOptions.idleTimeout(),
          settings.connectionOptions.keepAlive(),
          (settings.userAgent + " byssus-java").strip(),
          nanoTime);
    } catch (RuntimeException e) {
      // There will be no client to close them.
      loops.close();
      security.close();
      throw e;
    }
  }

  /** Begins a client. */
  public static ByssusClientBuilder builder() {
    return new ByssusClientBuilder();
  }

  /**
   * A client with every default.
   *
   * @param endpoints the dispatchers, each {@code host:port}: one or more
   * @throws IllegalArgumentException where there is none, or one that is not host:port
   */
  public static ByssusClient connect(String... endpoints) {
    return builder().endpoints(endpoints).build();
  }

  /**
   * The namespace of this name; nothing is asked of the cluster yet.
   *
   * @throws InvalidRequestException where the name cannot be a namespace's
   */
  public Namespace namespace(String name) {
    RequestChecks.namespaceName(name);
    return namespaces.computeIfAbsent(
        name, ofName -> new Namespace(this, calls, ofName, writeLoop.target(ofName)));
  }

  /** The changes of a change source, or of the table {@code KIND/NAME}; makes no call yet. */
  public Changes changes(String source) {
    return new Changes(this, source);
  }

  /** The sink of this name; nothing is asked of the cluster yet. */
  public SinkClient sink(String name) {
    return new SinkClient(this, name);
  }

  /** The dead letters of a definition, such as {@code Signal/clicks}, or of {@code cluster/log}. */
  public DeadLettersClient deadLetters(String definition) {
    return new DeadLettersClient(this, definition);
  }

  /** What is computed from the events of users. */
  public SignalsClient signals() {
    return new SignalsClient(this);
  }

  /** The merge queue of this name; nothing is asked of the cluster yet. */
  public MergeQueueClient mergeQueue(String name) {
    return new MergeQueueClient(this, name, adminDeadline);
  }

  /** Documents that are kept equal to what databases say. */
  public ViewsClient views() {
    return new ViewsClient(this);
  }

  /**
   * Waits until a derived result includes commits of its databases, and then reads it. If a rebuild
   * or a rollback switches the namespace meanwhile, the wait and the read are repeated.
   *
   * @param read must read the namespace before it returns, with the linearizable options that it
   *     receives
   * @throws DeadlineExceededException if the wait times out; the message names the cause
   * @throws InvalidRequestException if the namespace does not read such a database, or a position
   *     is malformed
   */
  public <T> T readAfter(String namespace, After commits, Function<ReadOptions, T> read) {
    return commits.read(this, namespace, read);
  }

  /** Administration of the cluster. */
  public AdminClient admin() {
    return admin;
  }

  /** Definitions of what the cluster derives from other systems' data. */
  public DefinitionsClient definitions() {
    return definitions;
  }

  /** The cluster's health, traffic and sizes. */
  public StatusClient status() {
    return new StatusClient(this, adminDeadline);
  }

  /** Bulk loads that replace all records of a namespace, and their rollback. */
  public LoadsClient loads() {
    return new LoadsClient(this, adminDeadline);
  }

  /** The disk space of servers: what uses it, purges and compactions. */
  public SpaceClient space() {
    return new SpaceClient(this, adminDeadline);
  }

  /** Pools of servers, and the comparison of replicas. */
  public PoolsClient pools() {
    return new PoolsClient(this, adminDeadline);
  }

  /** Backups, and recovery from them. */
  public BackupsClient backups() {
    return new BackupsClient(this, adminDeadline);
  }

  /** The members of the control plane. */
  public MembersClient members() {
    return new MembersClient(this, adminDeadline);
  }

  /** Roles, API tokens and the OIDC provider. */
  public AccessClient access() {
    return new AccessClient(this, adminDeadline);
  }

  /** Long work that the cluster does. */
  public OperationsClient operations() {
    return operations;
  }

  /** The session that calls use whose options name no other. */
  public Session session() {
    return defaults.session();
  }

  /**
   * Refuses new calls, and waits up to the close timeout for open writes, including those of
   * streamed writers, for asynchronous reads, and for their callbacks. Writes still open then fail
   * with {@link IndeterminateException}, or {@link NotWrittenException} if they were never sent;
   * reads still open fail with {@link UnavailableException}. A second time it does nothing.
   */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    try {
      calls.live().drain(closeNanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    calls.live().close();
    reads.direct().ifPresent(DirectReads::close);
    timer.shutdownNow();
    dispatchers.close();
    security.close();
    loops.close();
  }

  StreamedWriter writer(WriteTarget target, WriterOptions options) {
    requireOpen();
    long now = calls.now();
    WriteTerms terms = defaults.write(options.ofEachWrite(), now);
    OpenWrites bound = new OpenWrites(options.maxOpenWrites(), options.maxOpenBytes());
    return new StreamedWriter(
        new StreamedWrites(
            writeLoop,
            calls,
            target,
            terms,
            terms.deadline() - now,
            options.deadline().isPresent(),
            options.onDiskFull(),
            bound));
  }

  SingleWrites writes() {
    requireOpen();
    return writes;
  }

  ReadPath reads() {
    requireOpen();
    return reads;
  }

  void warn(List<String> received) {
    received.forEach(warnings);
  }

  /** Applies a read's maximum age and its report to the response of a family's service. */
  void checkResult(ReadOptions options, Message response) {
    ReadContext.Builder read = ReadContext.newBuilder();
    for (String name : List.of("result_age_ms", "result_condition")) {
      FieldDescriptor field = response.getDescriptorForType().findFieldByName(name);
      if (response.hasField(field)) {
        read.setField(ReadContext.getDescriptor().findFieldByName(name), response.getField(field));
      }
    }
    defaults.results(options).require(read.build(), defaults.requestId());
  }

  CallDefaults defaults() {
    return defaults;
  }

  /**
   * Makes an administrative call with retries and waits for the response.
   *
   * @throws ByssusClientException if the call fails
   */
  <Q, R> R call(Duration deadline, MethodDescriptor<Q, R> method, Q request) {
    requireOpen();
    return AdminCall.of(calls, method, request)
        .run(defaults.requestId(), calls.now() + Durations.nanos(deadline));
  }

  /** Sends events within the write deadline. */
  void send(SendEventsRequest events) {
    requireOpen();
    long deadline = calls.now() + Durations.nanos(defaults.writeDeadline());
    EventsCall.run(calls, Clock.systemUTC(), events, defaults.requestId(), deadline);
  }

  /** Returns an administrative change that must end within the deadline. */
  AdminChange change(Duration deadline) {
    return new AdminChange(
        reads().calls(), defaults.requestId(), calls.now() + Durations.nanos(deadline));
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("the client is closed");
    }
  }
}
