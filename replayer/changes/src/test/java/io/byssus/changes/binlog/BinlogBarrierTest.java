package io.byssus.changes.binlog;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import io.debezium.connector.base.ChangeEventQueue;
import io.debezium.pipeline.DataChangeEvent;
import io.debezium.util.LoggingContext;
import java.io.IOException;
import java.net.SocketException;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BinlogBarrierTest {
  private static final BinlogPosition POSITION = new BinlogPosition("binlog.000001", 900);

  /** Never connected. */
  private final BinaryLogClient binlog = new BinaryLogClient("127.0.0.1", 0, "user", "password");

  private boolean failed;
  private final BinlogProgress progress = new BinlogProgress(() -> failed);
  private final ChangeEventQueue<DataChangeEvent> queue =
      new ChangeEventQueue.Builder<DataChangeEvent>()
          .pollInterval(Duration.ofMillis(1))
          .maxBatchSize(1)
          .maxQueueSize(8)
          .loggingContextSupplier(() -> LoggingContext.forConnector("test", "test", "test"))
          .build();
  private final BinlogBarrier barrier = new BinlogBarrier(POSITION, progress, queue);

  @BeforeEach
  void readAChangeBeforeThePosition() throws InterruptedException {
    assertFalse(barrier.isReached(0));
    queue.enqueue(new DataChangeEvent(new SourceRecord(Map.of(), Map.of(), "t", null, null)));
    binlog.setBinlogFilename(POSITION.file());
    binlog.setBinlogPosition(POSITION.offset());
    progress.onConnect(binlog);
  }

  @Test
  void aPositionIsReachedOnlyAfterTheQueuedChangesWereTaken() throws InterruptedException {
    assertFalse(barrier.isReached(0));
    assertTrue(barrier.isReached(queue.poll().size()));
  }

  @Test
  void aPositionIsNotReachedByEventsThatAFailedReaderHasDiscarded() throws InterruptedException {
    int taken = queue.poll().size();
    failed = true;

    assertFalse(barrier.isReached(taken));
  }

  @Test
  void noChunkOrWatermarkOvertakesAChangeThatAResetHasDiscarded() throws InterruptedException {
    // A poll that the reset interrupts has removed the change, but does not return it.
    assertFalse(queue.poll().isEmpty());
    progress.onCommunicationFailure(binlog, new IOException(new SocketException("reset")));

    assertFalse(barrier.isReached(0));
  }
}
