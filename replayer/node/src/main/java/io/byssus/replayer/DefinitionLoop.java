package io.byssus.replayer;

import io.byssus.client.ByssusClient;
import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.Lineage;
import io.byssus.definitions.family.Ownership;
import io.byssus.definitions.family.Plugins;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.model.ByssusException;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.replayer.connect.ConnectHost;
import io.byssus.replayer.connect.ConnectSettings;
import io.byssus.replayer.connect.ConnectorName;
import io.byssus.replayer.connect.SecretFiles;
import io.byssus.replayer.freshness.FreshnessLoop;
import io.byssus.replayer.guard.ProcessGuard;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.ServiceLoop;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the definitions: lists them when the control plane says that they have changed, and has
 * their generations run. While the control plane is away, what is known runs on.
 */
final class DefinitionLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(DefinitionLoop.class);
  private static final Duration ROUND = Duration.ofMillis(500);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

  /** While the cluster may be a clone, the leader returns this revision, so nothing is listed. */
  private static final long NEVER = -1;

  private final Dependencies parts;
  private final ServiceLoop loop =
      ServiceLoop.named("definitions")
          .interval(ROUND)
          .coalesceWakeUps()
          .closeTimeout(CLOSE_TIMEOUT)
          .build(this::round);
  private final AtomicLong revision = new AtomicLong(NEVER);

  private volatile DefinitionReader.Listing listing =
      new DefinitionReader.Listing(List.of(), NEVER, Map.of());
  private String failure = "a new leader first checks that the cluster is not a clone";
  private Optional<ByssusClient> used = Optional.empty();
  private volatile long followed = NEVER;
  private Runnable reportChanged;

  /** The lineage that was read before the listing. */
  private Lineage listedWith = Lineage.of(ClusterImage.empty());

  /** What it works with. */
  record Dependencies(
      ReplayerConfig config,
      Supplier<ClusterImage> map,
      ControlPlaneClient controlPlane,
      DefinitionReader definitions,
      ClientHost client,
      LocalPlacement placement,
      GenerationHost generations,
      FreshnessLoop freshness,
      ProcessGuard guard,
      OperationHost operations,
      ConnectHost connect,
      Readiness readiness,
      MeterRegistry metrics) {}

  DefinitionLoop(Dependencies parts) {
    this.parts = parts;
  }

  /** Starts the loop; see {@link ReplayerContext#reportChanged} for the argument. */
  void start(Runnable reportChanged) {
    this.reportChanged = reportChanged;
    loop.start();
  }

  /** Runs the next round early. */
  void wakeUp() {
    loop.wakeUp();
  }

  /** Takes note of the definitions' revision; where it is another one, they are listed. */
  void changedTo(long newest) {
    if (revision.getAndSet(newest) != newest) {
      loop.wakeUp();
    }
  }

  /** The revision of the definitions that this process works by. */
  long followed() {
    return followed;
  }

  private void round() {
    ClusterImage map = parts.map().get();
    Optional<Cluster> cluster = map.cluster();
    if (cluster.isEmpty()) {
      parts
          .readiness()
          .waitingFor(
              map.revision() == 0
                  ? "the control plane at " + parts.config().controlPlane()
                  : "the cluster to be initialised (byssus admin init)");
      return;
    }
    Optional<ByssusClient> client = parts.client().follow(map);
    if (client.isEmpty()) {
      parts.readiness().waitingFor("a dispatcher to be started");
      return;
    }
    if (!client.equals(used)) {
      used = client;
      parts.generations().restart();
    }
    Lineage lineage = Lineage.of(map);
    if (revision.get() != listing.revision()
        || (listing.revision() != NEVER && !lineage.equals(listedWith))) {
      list(lineage);
    }
    if (listing.revision() == NEVER) {
      parts.readiness().waitingFor("the control plane to list the definitions: " + failure);
      return;
    }
    Lineage current = Lineage.of(parts.map().get());
    boolean fenced = current.fenced();
    // A take-over can freeze definitions, and the map shows it before the heartbeat does.
    if (!fenced && !current.equals(listedWith)) {
      return;
    }
    String name = cluster.get().getName();
    parts.placement().follow(listing.generations());
    parts
        .generations()
        .follow(
            listing.generations(),
            parts.placement()::hosting,
            generation ->
                context(name, client.get(), generation, parts.guard().of(generation.number())));
    followFreshness(fenced ? List.of() : listing.generations(), name, client.get());
    parts
        .operations()
        .knows(
            fenced ? List.of() : listing.generations(),
            // An operation also runs where its generation does not, so it loads its own classes.
            generation ->
                context(
                    name, client.get(), generation, new PluginClasses(parts.config().plugins())));
    if (followed != listing.revision()) {
      followed = listing.revision();
      // The response places the new generations.
      reportChanged.run();
    }
    if (fenced || parts.placement().isReserved()) {
      parts.connect().suspend();
    } else {
      parts.connect().want(settings(name), parts.generations().connectors());
    }
    parts.readiness().ready();
  }

  private void followFreshness(
      List<ReadGeneration> generations, String clusterName, ByssusClient client) {
    Set<Integer> existing = new HashSet<>();
    Set<Integer> read = new HashSet<>();
    for (ReadGeneration one : generations) {
      existing.add(one.number());
      if (one.generation().state() == GenerationState.SERVING) {
        read.addAll(one.generation().inputs().values());
      }
    }
    List<FreshnessLoop.Subject> subjects = new ArrayList<>();
    for (ReadGeneration one : generations) {
      GenerationState state = one.generation().state();
      Hosting hosting = parts.placement().hosting(one);
      // A kept generation matters until its readers have switched too.
      boolean serves =
          state == GenerationState.SERVING
              || (state == GenerationState.KEPT && read.contains(one.number()));
      if (serves && hosting != Hosting.NONE && !one.frozen() && one.family().isPresent()) {
        subjects.add(
            new FreshnessLoop.Subject(
                one.generation(),
                one.family().get(),
                hosting == Hosting.PRIMARY,
                () -> context(clusterName, client, one, parts.guard().of(one.number()))));
      }
    }
    parts.freshness().follow(subjects, existing);
  }

  private void list(Lineage lineage) {
    try {
      listing = parts.definitions().list();
      listedWith = lineage;
      failure = "";
      log.info(
          "Loaded the definitions: revision={} generations={}",
          listing.revision(),
          listing.generations().size());
    } catch (ByssusException e) {
      if (!e.getMessage().equals(failure)) {
        log.warn("Failed to list the definitions: reason={}", e.getMessage());
      }
      failure = e.getMessage();
    }
  }

  private ConnectSettings settings(String clusterName) {
    ReplayerConfig config = parts.config();
    return new ConnectSettings(
        clusterName, config.nodeId(), config.kafka(), config.plugins(), config.secrets());
  }

  private ReplayerContext context(
      String clusterName, ByssusClient client, ReadGeneration generation, Plugins classes) {
    return new ReplayerContext(
        clusterName,
        () -> new Ownership(Lineage.of(parts.map().get()), clusterName, listing.entries()),
        () -> parts.map().get().format(),
        parts.config().kafka(),
        client,
        parts.controlPlane(),
        connector ->
            parts.connect().state(new ConnectorName(generation.connectorOwner(), connector)),
        secret -> SecretFiles.read(parts.config().secrets(), secret),
        parts.metrics(),
        parts.config().caches(),
        parts.config().plugins(),
        parts.config().history(),
        reportChanged,
        classes,
        parts.config().extraThreads());
  }

  @Override
  public void close() {
    loop.close();
  }
}
