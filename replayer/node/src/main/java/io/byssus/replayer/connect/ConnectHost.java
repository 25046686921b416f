package io.byssus.replayer.connect;

import io.byssus.clustermap.Backoff;
import io.byssus.clustermap.PeerCredentials;
import io.byssus.definitions.family.ReplayerContext.ConnectorStatus;
import io.byssus.runtime.ServiceLoop;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a Kafka Connect worker while there are connectors, and none before: a replayer without
 * connectors pays nothing for it. A worker that fails is replaced by another, after growing pauses.
 */
public final class ConnectHost implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ConnectHost.class);
  private static final Duration ROUND = Duration.ofMillis(500);
  private static final Duration IDLE = Duration.ofMinutes(1);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(15);
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);

  private final ConnectorKeeper keeper;
  private final OpenTransactionWatcher transactions;
  private final PeerCredentials credentials;
  private final Map<String, String> lastErrors = new ConcurrentHashMap<>();
  private final Backoff pauses = new Backoff(FIRST_PAUSE, LONGEST_PAUSE);
  private final ServiceLoop loop =
      ServiceLoop.named("connect-host")
          .interval(ROUND)
          .unblockWith(this::interruptStart)
          .onExit(this::stopWorker)
          .closeTimeout(STOP_LIMIT)
          .build(this::round);
  private volatile Optional<ConnectSettings> settings = Optional.empty();
  private volatile String address = "";
  private volatile WantedConnectors wanted = WantedConnectors.NONE;
  private volatile Optional<ConnectWorker> worker = Optional.empty();
  private volatile String fault = "";
  private volatile boolean suspended;
  private long startFrom = System.nanoTime();
  private long neededAt = System.nanoTime();

  /** Runs nothing before {@link #start}. */
  public ConnectHost(MeterRegistry metrics, PeerCredentials credentials) {
    this(metrics, credentials, System::nanoTime);
  }

  /** {@code transactionClock} measures how long transactions are open, in nanoseconds. */
  ConnectHost(MeterRegistry metrics, PeerCredentials credentials, LongSupplier transactionClock) {
    this.credentials = credentials;
    this.transactions =
        new OpenTransactionWatcher(() -> worker.flatMap(any -> settings), transactionClock);
    this.keeper = new ConnectorKeeper(metrics, System::nanoTime);
  }

  /**
   * Begins to look after connectors.
   *
   * @param reachedAt where other workers reach this process by gRPC: host:port
   */
  public void start(String reachedAt) {
    address = reachedAt;
    loop.start();
    transactions.start();
  }

  /** Says which connectors there are to be. */
  public void want(ConnectSettings worked, WantedConnectors connectors) {
    settings = Optional.of(worked);
    suspended = false;
    if (!connectors.equals(wanted)) {
      wanted = connectors;
      loop.wakeUp();
    }
  }

  /** Stops the worker and its tasks until the next {@link #want}. Changes no connector. */
  public void suspend() {
    suspended = true;
  }

  /** What is known of a connector. */
  public ConnectorStatus state(ConnectorName connector) {
    ConnectorStatus state = reportedState(connector);
    // A blocked task keeps the status RUNNING if its previous worker was killed.
    return state.error().isEmpty()
        ? new ConnectorStatus(state.running(), state.nodeId(), transactions.obstacle(), true)
        : state;
  }

  private ConnectorStatus reportedState(ConnectorName connector) {
    Optional<ConnectWorker> running = worker.filter(ConnectWorker::ready);
    if (running.isEmpty()) {
      return new ConnectorStatus(
          false, "", fault.isEmpty() ? "" : "Kafka Connect failed to start: " + fault, true);
    }
    WantedConnectors connectors = wanted;
    Map<String, Map<String, String>> present = running.get().connectors();
    String name =
        connector.among(present.keySet()).orElseGet(() -> connector.inGroup(connectors.newest()));
    String refusal = keeper.refusal(name).orElse("");
    Map<String, String> configuration =
        connectors.running().getOrDefault(connector.owner(), Map.of()).get(connector.name());
    if (configuration == null
        || !ConnectorPlanner.named(name, configuration).equals(present.get(name))) {
      // What runs, if anything does, is not what is asked for.
      lastErrors.remove(name);
      return new ConnectorStatus(false, "", refusal, false);
    }
    lastErrors.keySet().retainAll(present.keySet());
    return running
        .get()
        .status(name)
        .map(ConnectorStates::of)
        .map(state -> withLastError(name, state))
        .orElse(new ConnectorStatus(false, "", refusal, false));
  }

  /** Kafka Connect forgets an error when it restarts the task; it holds until the task runs. */
  private ConnectorStatus withLastError(String connector, ConnectorStatus state) {
    if (!state.error().isEmpty()) {
      lastErrors.put(connector, state.error());
    } else if (state.running()) {
      lastErrors.remove(connector);
    }
    return new ConnectorStatus(
        state.running(), state.nodeId(), lastErrors.getOrDefault(connector, ""), false);
  }

  /** Whether no connector of an owner is left, as far as this process can know. */
  public boolean gone(String owner) {
    return worker
        .filter(ConnectWorker::ready)
        .filter(
            running ->
                running.connectors().keySet().stream()
                    .flatMap(name -> ConnectorName.parse(name).stream())
                    .noneMatch(name -> name.owner().equals(owner)))
        .isPresent();
  }

  /** The worker of now. */
  Optional<ConnectWorker> worker() {
    return worker;
  }

  private void round() {
    WantedConnectors connectors = wanted;
    long now = System.nanoTime();
    if (connectors.needsWorker()) {
      neededAt = now;
    }
    if (suspended) {
      stopWorker();
    } else if (worker.isEmpty()) {
      if (connectors.needsWorker() && now - startFrom >= 0) {
        startWorker(settings.orElseThrow());
      }
    } else if (worker.get().fault().isPresent()) {
      failed(worker.get().fault().get());
      stopWorker();
    } else if (now - neededAt > IDLE.toNanos()) {
      log.info("stopping Kafka Connect, as there are no connectors");
      stopWorker();
    } else if (worker.get().leads()) {
      keeper.keep(worker.get(), connectors);
    }
  }

  private void startWorker(ConnectSettings worked) {
    log.info("starting Kafka Connect group={}", worked.group());
    try {

      worker =
          Optional.of(
              ConnectWorker.start(
                  worked, address, credentials, connector -> wanted.mustNotStart(connector)));
      fault = "";
    } catch (RuntimeException e) {
      failed(e);
    }
  }

  private void failed(Throwable reason) {
    fault = reason.toString();
    startFrom = System.nanoTime() + pauses.nextNanos();
    log.warn("Kafka Connect failed; restarting it", reason);
  }

  private void stopWorker() {
    Optional<ConnectWorker> stopped = worker;
    worker = Optional.empty();
    stopped.ifPresent(ConnectWorker::close);
  }

  /** A starting worker may be waiting for Kafka. A running one must stop undisturbed. */
  private void interruptStart() {
    if (worker.isEmpty()) {
      loop.interrupt();
    }
  }

  /** Stops the worker, whose connectors go on in others. */
  @Override
  public void close() {
    transactions.close();
    loop.close();
  }
}
