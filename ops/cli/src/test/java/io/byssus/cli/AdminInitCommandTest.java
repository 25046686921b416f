package io.byssus.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code byssus admin init}, from the words to what the cluster is asked. */
@Tag("integration")
class AdminInitCommandTest {
  private final CommandRun command = new CommandRun();
  private ScriptedDispatcher dispatcher;

  @BeforeEach
  void start() throws IOException {
    dispatcher = new ScriptedDispatcher();
  }

  @AfterEach
  void stop() {
    dispatcher.close();
  }

  private void run(String words) {
    command.expect(0, dispatcher.address(), ("admin init " + words).split(" "));
    assertEquals("cluster shop is initialised, id the-id\n", command.text());
  }

  @Test
  void withoutAnOptionTheLogHasThreeCopiesWhereThereAreThreeBrokers() {
    run("--name shop --shards 8");
    assertEquals(3, dispatcher.namespaces.cluster.getLogReplicationFactor());
    assertTrue(dispatcher.namespaces.cluster.getLimitLogReplicasToBrokers());
    assertEquals("", command.errors());
  }

  @Test
  void theShardsFitTheServersAndARepeatedCommandKeepsThem() {
    run("--name shop");
    assertTrue(
        command.errors().contains("32 shards, which suits 3 to 32 servers"), command.errors());
    assertShards(16, "--replace --replication-factor 1");
    assertShards(64, "--replace --expected-servers 8");
    assertShards(128, "--replace --expected-servers 9");
    assertShards(1024, "--replace --expected-servers 6 --shards 1024");
    assertShards(1024, "--expected-servers 6");
    assertShards(1024, "--replace --expected-servers 6");
  }

  private void assertShards(int expected, String options) {
    run("--name shop " + options);
    assertEquals(expected, dispatcher.namespaces.cluster.getShardCount(), options);
  }

  @Test
  void fewerCopiesThanAreSafeAreNeverChosenInSilence() {
    dispatcher.namespaces.brokers = 1;
    run("--name shop");
    assertTrue(command.errors().contains("the log has 1 copy, as Kafka has 1"), command.errors());
    dispatcher.namespaces.brokers = 2;
    run("--name shop");
    assertTrue(command.errors().contains("the log has 2 copies"), command.errors());
  }

  @Test
  void aNumberThatIsGivenIsAskedForExactly() {
    dispatcher.namespaces.brokers = 1;
    run("--name shop --log-replication-factor 3");
    assertEquals(3, dispatcher.namespaces.cluster.getLogReplicationFactor());
    assertFalse(dispatcher.namespaces.cluster.getLimitLogReplicasToBrokers());
    run("--name shop --log-replication-factor 1");
    assertEquals("", command.errors(), "who asks for one copy knows it");
  }
}
