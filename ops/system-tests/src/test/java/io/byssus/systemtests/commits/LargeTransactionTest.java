package io.byssus.systemtests.commits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.byssus.client.After;
import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.ReadOptions;
import io.byssus.client.definitions.PartDescription;
import io.byssus.cluster.JvmShape;
import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.Seed;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Kills a view's owner while it indexes one large transaction. In the long runs, the transaction is
 * far larger than the replayers' heaps.
 */
final class LargeTransactionTest {
  private static final int ROWS = 5_000_000;
  private static final int SHORT_ROWS = 80_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final Seed seed = Seed.of("LargeTransactionTest");

  @Test
  @Tag("slow")
  void aShortRunFromPostgres() throws Exception {
    runShort(true);
  }

  @Test
  @Tag("slow")
  void aShortRunFromABinlog() throws Exception {
    runShort(false);
  }

  @Test
  @Tag("faults")
  void fromPostgres() throws Exception {
    runLong(true);
  }

  @Test
  @Tag("faults")
  void fromABinlog() throws Exception {
    runLong(false);
  }

  /** Kills early, because the owner reports its progress only periodically. */
  private void runShort(boolean postgres) throws Exception {
    run(postgres, config -> config.withEmbeddedExcept(NodeRole.REPLAYER), SHORT_ROWS, 1_000);
  }

  private void runLong(boolean postgres) throws Exception {
    run(
        postgres,
        config ->
            config
                .withEmbedded(NodeRole.CONTROL_PLANE)
                .withJvm(NodeRole.REPLAYER, JvmShape.longLived(256))
                .withJvm(NodeRole.SERVER, JvmShape.longLived(256))
                .withJvm(NodeRole.DISPATCHER, JvmShape.longLived(256)),
        ROWS,
        seed.random().nextInt(ROWS / 4, 3 * ROWS / 4));
  }

  private void run(boolean postgres, UnaryOperator<ProcessesConfig> shape, int rows, int killAt)
      throws Exception {
    TestCluster.with(
        "large",
        2,
        config -> shape.apply(config.withNodes(1, 1, 1).withReplayers(2)),
        cluster -> {
          try (Bank bank =
                  postgres
                      ? Bank.postgresql(cluster.directory())
                      : Bank.mariadb(cluster.directory());
              ByssusClient client = cluster.client().readDeadline(TIMEOUT).build()) {
            client.definitions().apply(bank.create().split("---", -1)[0]);
            run(cluster, client, bank, rows, killAt);
          }
        });
  }

  private void run(TestCluster cluster, ByssusClient client, Bank bank, int rows, int killAt)
      throws Exception {
    var whole = new Transfers(client, List.of(bank), "transaction");
    whole.awaitServed();
    Transfers.commitLarge(bank, rows);
    long start = System.nanoTime();
    int[] seen = new int[Transfers.HOUSEHOLDS];
    var options = ReadOptions.defaults().withConsistency(Consistency.SESSION);
    var patiently =
        Awaitility.await().atMost(Duration.ofMinutes(20)).pollInterval(Duration.ofMillis(500));
    PartDescription owner =
        patiently
            .until(
                () -> {
                  assertFalse(
                      whole.read(bank, options, seen), "the documents advanced before the kill");
                  return client
                      .definitions()
                      .get("View", whole.view(bank))
                      .current()
                      .orElseThrow()
                      .parts()
                      .stream()
                      .filter(part -> part.records() > killAt)
                      .findAny();
                },
                Optional::isPresent)
            .orElseThrow();
    cluster.processes().process(owner.nodeId()).kill();
    patiently.until(() -> whole.read(bank, options, seen));
    System.out.printf(
        "%s, seed %d: the owner was killed after %d rows; readable after %d s; %s%n",
        bank.name,
        seed.value(),
        owner.records(),
        Duration.ofNanos(System.nanoTime() - start).toSeconds(),
        whole);
    whole.runOnce(bank, seed);
    assertEquals(List.of(), List.copyOf(whole.wrong));
    // The last pots of the transaction belong to this household.
    int last = rows - 9_000 + Bank.CUSTOMERS - 1;
    bank.commit("INSERT INTO bank.households VALUES (%d, 0, 0)".formatted(last));
    assertEquals(
        "{\"transfers\":0,\"total\":50}",
        client
            .views()
            .get(whole.view(bank), Key.of("" + last), After.now().withTimeout(TIMEOUT))
            .orElseThrow()
            .valueUtf8());
  }
}
