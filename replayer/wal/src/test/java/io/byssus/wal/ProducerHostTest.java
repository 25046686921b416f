package io.byssus.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.byssus.runtime.kafka.KafkaClients;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With producers that never reach Kafka. */
@Tag("integration")
class ProducerHostTest {
  private final AtomicInteger made = new AtomicInteger();
  private final ProducerHost host =
      new ProducerHost(
          () -> {
            made.incrementAndGet();
            return new GuardedProducer(
                new KafkaClients("127.0.0.1:1"), Map.of(), "cluster", foreign -> {});
          });

  @AfterEach
  void close() {
    host.close();
  }

  @Test
  void aProducerIsMadeWhenTheLogWasSeenAndNotBefore() {
    assertNull(host.current());
    host.logSeen();
    GuardedProducer first = host.current();
    host.logSeen();
    assertSame(first, host.current());
    assertEquals(1, made.get());
  }

  @Test
  void oneThatLetsRecordsExpireWhileTheLogAnswersIsReplaced() {
    host.logSeen();
    GuardedProducer stuck = host.current();
    stuck.recordExpired(stuck.acknowledged());
    host.logSeen();
    assertNotSame(stuck, host.current());
    awaitNext();
    assertEquals(2, made.get());
  }

  @Test
  void oneWhoseOtherRecordsAreAcknowledgedIsKept() {
    host.logSeen();
    GuardedProducer working = host.current();
    long before = working.acknowledged();
    working.recordAcknowledged();
    working.recordExpired(before);
    host.logSeen();
    assertSame(working, host.current());
  }

  @Test
  void oneThatThrowsIsReplacedOnceHoweverManyNotice() {
    host.logSeen();
    GuardedProducer broken = host.current();
    host.brokeDown(broken, new IllegalStateException("planted"));
    host.brokeDown(broken, new IllegalStateException("planted"));
    awaitNext();
    host.brokeDown(broken, new IllegalStateException("planted"));
    assertEquals(2, made.get());
  }

  private void awaitNext() {
    Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> host.current() != null);
  }
}
