package io.byssus.views.run;

import com.google.common.io.Closer;
import io.byssus.client.ByssusClientException;
import io.byssus.engine.GroupLoop;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.views.pipeline.DocumentBuilder;
import io.byssus.views.spec.ViewNames;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.common.TopicPartition;

/**
 * Computes the documents of some partitions of the notifications, for {@code atomicity: row}. Owns
 * one thread, one consumer and one {@link DocumentWriter}.
 */
final class DocumentLoop implements ViewWorker {
  /** A notification, also in a newly assigned partition, and closing end this poll early. */
  private static final Duration IDLE_POLL = Duration.ofSeconds(30);

  private static final Duration MORE = Duration.ofMillis(100);
  private static final Duration REST = Duration.ofMillis(20);
  private static final long LITTLE = 1_000;

  private final ViewNames names;
  private final Supplier<DocumentWriter> writers;
  private final DocumentBuilder builder;
  private final RoundPace pace = new RoundPace();
  private final ServiceLoop loop;
  private volatile boolean leads;

  DocumentLoop(
      KafkaClients kafka,
      ViewNames names,
      Supplier<DocumentWriter> writers,
      DocumentBuilder builder,
      int number) {
    this.names = names;
    this.writers = writers;
    this.builder = builder;
    String name = names.workers() + "-" + number;
    // Rebalances eagerly, so that a worker has nothing to compute while it joins its group. A
    // consumer sends no heartbeats during a join: one that computed meanwhile could be evicted, and
    // its return would do the same to the others. Members are sorted by their names, so each
    // replayer's first worker gets a partition before any second one.
    this.loop =
        new GroupLoop(kafka, names.workers(), name, RangeAssignor.class).build(Session::new);
  }

  @Override
  public void start() {
    loop.start();
  }

  @Override
  public String problem() {
    return loop.lastError();
  }

  @Override
  public boolean leads() {
    return leads;
  }

  @Override
  public void close() {
    loop.close();
  }

  private void work(Consumer<byte[], byte[]> from, DocumentWriter to) {
    if (to.size() == 0) {
      readAll(from, to);
    } else {
      // A rebalance cannot end before this member polls.
      from.pause(from.assignment());
      to.take(from.poll(Duration.ZERO));
      from.resume(from.assignment());
    }
    if (to.size() == 0) {
      return;
    }
    try {
      builder.build(to.next(DocumentWriter.BATCH), part -> to.commit(part, from.groupMetadata()));
      loop.succeeded();
    } catch (ByssusClientException | CommitFailedException e) {
      // Such as a server that lags. What is left is tried again.
      loop.failed(e);
    }
  }

  private void readAll(Consumer<byte[], byte[]> from, DocumentWriter to) {
    to.take(from.poll(IDLE_POLL));
    if (to.size() == 0) {
      return;
    }
    if (to.size() < DocumentWriter.BATCH) {
      pace.await();
    }
    // A poll returns what was fetched when the last round began; the rest takes another fetch.
    to.take(from.poll(REST));
    pace.begin();
    while (isBehind(from) && !to.isFull()) {
      to.take(from.poll(MORE));
    }
  }

  /**
   * Whether more has come than is worked off in a moment. Then many notifications name the same
   * documents, and the more are read at a time, the fewer documents are computed.
   */
  private static boolean isBehind(Consumer<byte[], byte[]> from) {
    return from.assignment().stream().mapToLong(each -> from.currentLag(each).orElse(0)).sum()
        > LITTLE;
  }

  private final class Session implements GroupLoop.Session {
    private final Consumer<byte[], byte[]> consumer;
    private final DocumentWriter writer = writers.get();

    Session(Consumer<byte[], byte[]> consumer, Closer clients) {
      this.consumer = consumer;
      clients.register(writer::close);
      clients.register(() -> leads = false);
      writer.connect();
    }

    @Override
    public Set<String> topics() {
      return Set.of(names.notifications());
    }

    @Override
    public void step() {
      work(consumer, writer);
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> added) {
      writer.assign(consumer, added);
      leads = writer.leads();
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> revoked) {
      writer.drop(revoked);
      leads = writer.leads();
    }
  }
}
