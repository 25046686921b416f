package io.byssus.server;

import io.byssus.clustermap.ClusterImage;
import io.byssus.model.ByssusException;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.storage.DeadLetter;
import io.byssus.storage.Shard;
import io.byssus.wal.DeadLetterAppender;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies undecodable log records to the dead-letter topic, once a second, for the shards whose feed
 * owner this server is. A record is forgotten when its copy is durable; so each is copied at least
 * once.
 */
final class DeadLetterLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(DeadLetterLoop.class);
  private static final Duration PERIOD = Duration.ofSeconds(1);

  private final String nodeId;
  private final ReplicaHost host;
  private final PendingShards pending;
  private final Supplier<ClusterImage> map;
  private final KafkaClients kafka;
  private final ServiceLoop loop;
  private DeadLetterAppender appender;

  DeadLetterLoop(String nodeId, ReplicaHost host, Supplier<ClusterImage> map, KafkaClients kafka) {
    this.nodeId = nodeId;
    this.host = host;
    this.pending = host.watch();
    this.map = map;
    this.kafka = kafka;
    this.loop =
        ServiceLoop.named("dead-letters")
            .initialDelay(PERIOD)
            .interval(PERIOD)
            .build(this::copyAll)
            .start();
  }

  private void copyAll() throws InterruptedException {
    pending.visit(number -> host.find(number).filter(DeadLetterLoop::mayHaveLetters).isPresent());
    for (Replica replica :
        pending.peek().stream().flatMap(number -> host.find(number).stream()).toList()) {
      try {
        Optional<Shard> shard = replica.shardIfOpen();
        if (shard.isPresent() && shard.get().deadLetters().size() > 0 && owns(replica.shard())) {
          copy(replica.shard(), shard.get());
        }
      } catch (ExecutionException | TimeoutException | ByssusException e) {
        log.warn(
            "Failed to copy undecodable log records to the dead-letter topic; will retry: shard={}"
                + " reason={}",
            replica.shard(),
            e.toString());
      } catch (RuntimeException e) {
        log.error(
            "Unexpected failure while copying undecodable log records to the dead-letter topic:"
                + " shard={}",
            replica.shard(),
            e);
      }
    }
  }

  private static boolean mayHaveLetters(Replica replica) {
    return replica.shardIfOpen().map(shard -> shard.deadLetters().size() > 0).orElse(true);
  }

  private boolean owns(int shard) {
    return map.get().feedOwner(shard).filter(nodeId::equals).isPresent();
  }

  private void copy(int number, Shard shard)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (appender == null) {
      appender =
          new DeadLetterAppender(kafka, host.logIdentity().orElseThrow().getDeadLetterTopic());
    }
    for (DeadLetter letter : shard.deadLetters().oldest()) {
      try {
        appender
            .append(number, letter.offset(), letter.why(), letter.bytes())
            .get(10, TimeUnit.SECONDS);
      } catch (ExecutionException | TimeoutException e) {
        // Some failures, such as of the first login, break a producer for good.
        appender.close();
        appender = null;
        throw e;
      }
      shard.deadLetters().copied(letter.offset());
      log.warn(
          "an undecodable record was copied to the dead-letter topic: shard={} offset={}"
              + " why=\"{}\"",
          number,
          letter.offset(),
          letter.why());
    }
  }

  @Override
  public void close() {
    loop.close();
    if (appender != null) {
      appender.close();
    }
  }
}
