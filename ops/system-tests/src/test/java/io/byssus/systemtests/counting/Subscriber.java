package io.byssus.systemtests.counting;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.byssus.client.ChangeSubscription;
import io.byssus.client.Changes;
import io.byssus.client.changes.ChangeBatch;
import io.byssus.client.changes.ChangeKind;
import io.byssus.client.changes.ChangeOptions;
import io.byssus.client.changes.DatabaseChange;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;

/** Acts on the events of a gRPC subscription, and resumes from its last cursor. */
final class Subscriber implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Changes source;
  private final Inbox inbox;
  private final AtomicInteger snapshotEnds = new AtomicInteger();
  private ChangeOptions options = ChangeOptions.fromBeginning();
  private ChangeSubscription subscription;
  private Thread reader;

  Subscriber(Changes source, Inbox inbox) {
    this.source = source;
    this.inbox = inbox;
  }

  void connect() {
    subscription = source.subscribe(options);
    reader = new Thread(this::read, "subscriber-" + source.source());
    reader.start();
  }

  void disconnect() throws InterruptedException {
    if (reader != null) {
      subscription.close();
      reader.join();
      reader = null;
    }
  }

  /** How often a snapshot has ended in a partition. */
  int snapshotEnds() {
    return snapshotEnds.get();
  }

  private void read() {
    try {
      for (ChangeBatch batch : subscription) {
        for (DatabaseChange change : batch.changes()) {
          if (change.kind() == ChangeKind.SNAPSHOT_ENDED) {
            snapshotEnds.incrementAndGet();
          } else if (change.isEvent()) {
            inbox.add(RowState.of(JSON.readTree(change.key()), JSON.readTree(change.after())));
          }
        }
        options = ChangeOptions.after(batch.cursor());
      }
    } catch (IOException | RuntimeException e) {
      inbox.addViolation("the subscription failed: " + e);
    }
  }

  @Override
  public void close() {
    if (subscription != null) {
      subscription.close();
    }
  }
}
