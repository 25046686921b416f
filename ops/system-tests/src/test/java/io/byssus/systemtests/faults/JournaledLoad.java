package io.byssus.systemtests.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.Fate;
import io.byssus.testkit.Seed;
import io.byssus.testkit.Violations;
import io.byssus.testkit.WriteJournal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The load and the check of {@link SurvivalRun} for a cluster whose log is trimmed or replaced. The
 * load has a steady rate, and can be started again after a check.
 *
 * <p>Without the whole log, a lost write is only found until its record is overwritten. A test that
 * looks for lost writes therefore needs many partition keys, and checks after each fault.
 */
public final class JournaledLoad implements AutoCloseable {
  private static final int CLIENTS = 2;
  private static final int READ_LANES = 2;
  private static final int STAMPED_LANES = 2;
  private static final int FIRST_CHANGES = 200;
  private static final Duration PAUSE = Duration.ofMillis(40);
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final TestCluster cluster;
  private final String namespace;
  private final int namespaceId;
  private final int lanes;
  private final int partitions;
  private final Seed seed;
  private final WriteJournal<RecordName> journal = new WriteJournal<>();
  private final Findings findings = new Findings();
  private Optional<Load> running = Optional.empty();
  private int starts;
  private SurvivalCheck.Looked checked = new SurvivalCheck.Looked(0, 0, 0, 0, 0);

  /**
   * Creates the namespace, without starting the load.
   *
   * @param writesPerSecond the approximate rate while the cluster is healthy
   * @param partitions the number of partition keys, each with up to 6 records
   */
  public JournaledLoad(
      TestCluster cluster, String namespace, int writesPerSecond, int partitions, Seed seed) {
    this.cluster = cluster;
    this.namespace = namespace;
    this.lanes = (int) Math.max(1, writesPerSecond * PAUSE.toMillis() / 1_000 / CLIENTS);
    this.partitions = partitions / CLIENTS;
    this.seed = seed;
    try (ByssusClient client = cluster.client().build()) {
      this.namespaceId = client.admin().createNamespace(namespace).id();
    }
  }

  /** Starts puts, deletes, batches, delayed duplicates and session reads. */
  public void start() throws InterruptedException {
    start(new Load.Size(CLIENTS, lanes, READ_LANES, STAMPED_LANES, partitions, PAUSE));
  }

  /** Starts the load without sessions, because they do not survive a recovery. */
  public void startWithoutSessions() throws InterruptedException {
    start(new Load.Size(CLIENTS, lanes, 0, 0, partitions, PAUSE));
  }

  private void start(Load.Size size) throws InterruptedException {
    stop();
    running =
        Optional.of(new Load(cluster, namespace, size, journal, findings, seed.part(starts++)));
    awaitMore(FIRST_CHANGES);
  }

  /** The number of acknowledged changes of records. */
  public long acknowledged() {
    return journal.ended(Fate.ACKNOWLEDGED);
  }

  /** Waits for further acknowledged changes. */
  public void awaitMore(long changes) throws InterruptedException {
    SurvivalRun.awaitAcknowledged(running.orElseThrow(), acknowledged() + changes, TIMEOUT);
  }

  /** Stops the load if it is running, and waits for the writes in flight. */
  public void stop() throws InterruptedException {
    if (running.isPresent()) {
      running.get().end();
      close();
    }
  }

  /**
   * Stops the load, and compares every replica with the journal and with the shard's other
   * replicas. All servers must be running, and no shard may be moving.
   *
   * @return the violations of this check and of everything before it
   */
  public Violations check() throws InterruptedException {
    stop();
    checked =
        new SurvivalCheck(cluster, namespaceId, journal, findings.violations()).runWithoutLog();
    return findings.violations();
  }

  /** Runs {@link #check}, and fails after a violation or an unexpected error of a client. */
  public void assertIntact() throws InterruptedException {
    assertEquals(0, check().total(), this::toString);
    assertEquals(List.of(), findings.unexpected());
    assertTrue(checked.records() > 0, this::toString);
  }

  @Override
  public String toString() {
    return ("%d changes acknowledged (%d deletes), %d indeterminate, %d not written %s; %d session"
            + " reads checked; %d delayed duplicates; %d replicas with %d records compared; %s")
        .formatted(
            acknowledged(),
            journal.writes().stream()
                .filter(w -> w.removes() && w.fate() == Fate.ACKNOWLEDGED)
                .count(),
            journal.ended(Fate.INDETERMINATE),
            journal.ended(Fate.NOT_WRITTEN),
            findings.refusals(),
            findings.reads(),
            findings.delayedDuplicates(),
            checked.replicas(),
            checked.records(),
            findings.violations());
  }

  @Override
  public void close() {
    running.ifPresent(Load::close);
    running = Optional.empty();
  }
}
