package io.byssus.runtime;

import com.google.common.collect.Sets;
import io.byssus.model.Limits;
import io.byssus.runtime.config.HostPort;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A process' gRPC port: its services, the standard health service (which answers for the process
 * and for each service as {@link Readiness} says), server reflection (v1, and v1alpha for older
 * tools), and around every call its request id, its metrics, the bound on calls, its access rule,
 * and the translation of errors.
 *
 * <p>Handlers may block: they run on a pool of their own. Closing lets calls finish for up to ten
 * seconds, refuses new ones meanwhile, and does not wait for endless ones.
 */
public final class GrpcListener implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(GrpcListener.class);
  private static final Duration DRAIN_LIMIT = Duration.ofSeconds(10);
  private static final Duration DRAIN_POLL = Duration.ofMillis(10);
  private static final Duration END_LIMIT = Duration.ofSeconds(2);
  private static final int MAX_HEADER_BYTES = 16 << 10;

  /** How many endless calls may be open, unless said. */
  static final int MOST_ENDLESS_CALLS = 4_096;

  private final HostPort address;
  private final Server server;
  private final CallMetrics metrics;
  private final CallAdmission admission;
  private final HealthStatusManager health;
  private final Consumer<ServerBuilder<?>> services;
  private final List<InProcessCalls> inProcess = new CopyOnWriteArrayList<>();
  private final AtomicBoolean closed = new AtomicBoolean();

  private GrpcListener(
      HostPort address,
      Server server,
      CallMetrics metrics,
      CallAdmission admission,
      HealthStatusManager health,
      Consumer<ServerBuilder<?>> services) {
    this.address = address;
    this.server = server;
    this.metrics = metrics;
    this.admission = admission;
    this.health = health;
    this.services = services;
  }

  /** Puts together a listener on an address; port 0 takes any free one. */
  public static Builder on(HostPort listen, Readiness readiness, MeterRegistry registry) {
    return new Builder(listen, readiness, registry);
  }

  /** Where it listens, with the real port. */
  public HostPort address() {
    return address;
  }

  /** Calls open now, of any kind. */
  public int openCalls() {
    return metrics.open();
  }

  /**
   * Opens a way to call this listener's services without a socket, until the listener is closed.
   *
   * @param executor runs the callers' listeners, and the handlers that never block
   */
  public InProcessCalls openInProcess(Executor executor) throws IOException {
    InProcessCalls calls = new InProcessCalls(services, executor);
    inProcess.add(calls);
    return calls;
  }

  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    health.enterTerminalState();
    server.shutdown();
    inProcess.forEach(InProcessCalls::shutdown);
    try {
      // The server counts endless calls too, so its own end is not what to wait for.
      Await.until(DRAIN_LIMIT, DRAIN_POLL, () -> metrics.openFinite() == 0);
      if (metrics.openFinite() > 0) {
        log.warn(
            "Aborting gRPC calls that are still in progress at shutdown: open={}",
            metrics.openFinite());
      }
      server.shutdownNow();
      server.awaitTermination(END_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
      PortRelease.await(address);
    } catch (InterruptedException e) {
      server.shutdownNow();
      Thread.currentThread().interrupt();
    } finally {
      inProcess.forEach(InProcessCalls::shutdownNow);
      admission.close();
    }
  }

  /** Collects what a listener serves. Not thread-safe. */
  public static final class Builder {
    private final HostPort listen;
    private final Readiness readiness;
    private final MeterRegistry registry;
    private final List<ServerServiceDefinition> services = new ArrayList<>();
    private final Set<String> eventLoopServices = new HashSet<>();
    private final Set<String> eventLoopMethods = new HashSet<>();
    private final Set<String> ownPoolServices = new HashSet<>();
    private final Set<String> endless = new HashSet<>();
    private final Map<String, String> unaryByBatch = new HashMap<>();
    private Optional<Loops> loops = Optional.empty();
    private Optional<PortSecurity> security = Optional.empty();
    private String name = "grpc";
    private int threads = Math.max(8, 2 * Runtime.getRuntime().availableProcessors());
    private int mostCalls = 4_096;
    private int mostEndlessCalls = MOST_ENDLESS_CALLS;
    private long restingBytes = DirectMemory.maxBytes() / 4;

    private record Loops(EventLoopGroup group, Class<? extends ServerChannel> type) {
      void drive(NettyServerBuilder server) {
        server.bossEventLoopGroup(group).workerEventLoopGroup(group).channelType(type);
      }
    }

    private Builder(HostPort listen, Readiness readiness, MeterRegistry registry) {
      this.listen = listen;
      this.readiness = readiness;
      this.registry = registry;
    }

    /** How the pool's threads are called. */
    public Builder name(String name) {
      this.name = name;
      return this;
    }

    /** Secures the port. Without this, it uses plaintext and ignores access rules. */
    public Builder security(PortSecurity security) {
      this.security = Optional.of(security);
      return this;
    }

    /** How many threads the handlers share; 2 per core and at least 8 unless said. */
    public Builder threads(int threads) {
      this.threads = threads;
      return this;
    }

    /**
     * How many calls may be open before new ones are refused as OVERLOADED, the least critical
     * first (from 80 % on); 4,096 unless said. Endless ones do not count.
     */
    public Builder mostCalls(int mostCalls) {
      this.mostCalls = mostCalls;
      return this;
    }

    /** The same for endless calls: {@link #MOST_ENDLESS_CALLS} unless said. */
    public Builder mostEndlessCalls(int mostEndlessCalls) {
      this.mostEndlessCalls = mostEndlessCalls;
      return this;
    }

    /**
     * What callers of streams may hold together that was sent to them and that they do not take; a
     * quarter of the direct memory unless said. Above that no stream begins, but for endless ones.
     */
    public Builder restingBytes(long restingBytes) {
      this.restingBytes = restingBytes;
      return this;
    }

    /** The event loops of its connections, which stay the caller's; gRPC's own unless said. */
    public Builder eventLoops(EventLoopGroup loops, Class<? extends ServerChannel> type) {
      this.loops = Optional.of(new Loops(loops, type));
      return this;
    }

    /** Serves it on the pool. */
    public Builder service(BindableService service) {
      services.add(service.bindService());
      return this;
    }

    /** Serves it on a pool of its own, so that its blocked handlers delay no other service. */
    public Builder serviceOnOwnPool(BindableService service) {
      var definition = service.bindService();
      services.add(definition);
      ownPoolServices.add(definition.getServiceDescriptor().getName());
      return this;
    }

    /** Serves it on gRPC's event loop: several times the rate, for handlers that never block. */
    public Builder serviceOnEventLoop(BindableService service) {
      var definition = service.bindService();
      services.add(definition);
      eventLoopServices.add(definition.getServiceDescriptor().getName());
      return this;
    }

    /** Serves this method on gRPC's event loop, whatever its service; its handler never blocks. */
    public Builder onEventLoop(MethodDescriptor<?, ?> method) {
      eventLoopMethods.add(method.getFullMethodName());
      return this;
    }

    /** Calls of this method last as long as the caller likes: a stop does not wait for them. */
    public Builder endless(MethodDescriptor<?, ?> method) {
      endless.add(method.getFullMethodName());
      return this;
    }

    /** Declares that a method carries several calls of a unary method; see {@link BatchedCalls}. */
    public Builder batches(MethodDescriptor<?, ?> batch, MethodDescriptor<?, ?> unary) {
      unaryByBatch.put(batch.getFullMethodName(), unary.getFullMethodName());
      return this;
    }

    /**
     * Binds the port and serves.
     *
     * @throws IOException if the port is taken or the address is not this machine's
     */
    public GrpcListener start() throws IOException {
      var health = new HealthStatusManager();
      var named = new ArrayList<>(List.of(HealthStatusManager.SERVICE_NAME_ALL_SERVICES));
      services.forEach(service -> named.add(service.getServiceDescriptor().getName()));
      services.add(health.getHealthService().bindService());
      services.add(ProtoReflectionServiceV1.newInstance().bindService());
      services.add(olderReflection().bindService());
      eventLoopServices.add(HealthGrpc.SERVICE_NAME);
      endless.add(HealthGrpc.getWatchMethod().getFullMethodName());

      Optional<ServerInterceptor> guard = security.map(port -> port.guard(services));
      var metrics = new CallMetrics(registry, methods(), endless);
      var admission =
          new CallAdmission(
              name,
              threads,
              mostCalls,
              mostEndlessCalls,
              metrics,
              eventLoopServices,
              eventLoopMethods,
              ownPoolServices);
      // Like unary calls, batches are bounded by their number, so that slow scans do not block
      // them.
      var resting = new RestingCallers(restingBytes, Sets.union(endless, unaryByBatch.keySet()));
      Consumer<ServerBuilder<?>> serving =
          any -> {
            any.callExecutor(admission).addStreamTracerFactory(metrics);
            // The last one added is the outermost.
            unaryByBatch.forEach(
                (batch, unary) ->
                    any.intercept(
                        new BatchedCalls(batch, unary, metrics, mostCalls, admission.busyCallers)));
            any.intercept(resting).intercept(new ErrorInterceptor());
            guard.ifPresent(any::intercept);
            any.intercept(admission).intercept(new RequestIdInterceptor());
            services.forEach(service -> any.addService(MalformedRequests.asNull(service)));
          };
      var socket = listen.toSocketAddress();
      var builder =
          security
              .map(port -> port.server(socket))
              .orElseGet(() -> NettyServerBuilder.forAddress(socket))
              .directExecutor()
              .maxInboundMessageSize(Limits.MAX_GRPC_MESSAGE_BYTES)
              .maxInboundMetadataSize(MAX_HEADER_BYTES)
              .permitKeepAliveTime(5, TimeUnit.SECONDS)
              .permitKeepAliveWithoutCalls(true)
              .keepAliveTime(30, TimeUnit.SECONDS)
              .keepAliveTimeout(10, TimeUnit.SECONDS)
              .handshakeTimeout(10, TimeUnit.SECONDS);
      serving.accept(builder);
      loops.ifPresent(own -> own.drive(builder));
      var server = builder.build();
      try {
        server.start();
      } catch (IOException e) {
        admission.close();
        throw new IOException("cannot listen on " + listen + ": " + reason(e), e);
      }
      readiness.listen(state -> named.forEach(name -> health.setStatus(name, status(state))));
      Gauge.builder("byssus.grpc.calls.open", metrics, CallMetrics::open)
          .description("Calls in progress")
          .register(registry);
      Gauge.builder("byssus.grpc.resting.bytes", resting, RestingCallers::bytes)
          .description("Bytes of responses that slow callers have not read")
          .register(registry);
      long restingLimit = restingBytes;
      Gauge.builder("byssus.grpc.resting.limit.bytes", () -> restingLimit)
          .description(
              "The limit on bytes of unread responses; at the limit, new streams are refused")
          .register(registry);
      Gauge.builder("byssus.grpc.tasks.queued", admission, CallAdmission::queuedTasks)
          .description("Tasks waiting for a thread of the gRPC executor")
          .register(registry);
      var address = listen.withPort(server.getPort());
      log.info("gRPC listening address={}", address);
      return new GrpcListener(address, server, metrics, admission, health, serving);
    }

    @SuppressWarnings("deprecation") // It is what released tools ask.
    private static BindableService olderReflection() {
      return ProtoReflectionService.newInstance();
    }

    private Set<String> methods() {
      return services.stream()
          .flatMap(service -> service.getMethods().stream())
          .map(method -> method.getMethodDescriptor().getFullMethodName())
          .collect(Collectors.toSet());
    }

    private static ServingStatus status(Readiness.State state) {
      return state.serving() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
    }

    private static String reason(IOException e) {
      return e.getCause() == null ? e.getMessage() : e.getCause().getMessage();
    }
  }
}
