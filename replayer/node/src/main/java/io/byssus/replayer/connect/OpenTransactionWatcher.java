package io.byssus.replayer.connect;

import io.byssus.runtime.ServiceLoop;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports and aborts transactions that stay open in Kafka Connect's offset and config topics.
 *
 * <p>A worker reads both topics to their ends before it joins its group, and a source task reads
 * the offset topic when it starts. These reads wait for every open transaction, without a timeout.
 * Kafka aborts a transaction when it times out, but never if its coordinator has no record of it (a
 * hanging transaction, KIP-664).
 */
final class OpenTransactionWatcher implements AutoCloseable {
  /** Longer than the default transaction timeout and the interval at which brokers enforce it. */
  static final Duration MAX_OPEN = Duration.ofSeconds(75);

  /** A transaction that is open for less time is probably just being committed. */
  static final Duration REPORT_AFTER = Duration.ofSeconds(15);

  private static final Logger log = LoggerFactory.getLogger(OpenTransactionWatcher.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  private record Transaction(TopicPartition partition, long producerId, long startOffset) {
    String text() {
      return "an open transaction in %s (producer %d, offset %d)"
          .formatted(partition, producerId, startOffset);
    }
  }

  private final Supplier<Optional<ConnectSettings>> worker;
  private final LongSupplier nanoTime;
  private final Map<Transaction, Long> firstSeen = new HashMap<>();
  private final ServiceLoop loop;
  private Admin admin;
  private volatile String obstacle = "";

  /**
   * Creates a watcher that is not started yet.
   *
   * @param worker the settings of this process's worker; empty while it has none
   */
  OpenTransactionWatcher(Supplier<Optional<ConnectSettings>> worker, LongSupplier nanoTime) {
    this.worker = worker;
    this.nanoTime = nanoTime;
    loop =
        ServiceLoop.named("connect-transactions")
            .interval(INTERVAL)
            .unblockWith(this::interrupt)
            .onExit(this::reset)
            .build(this::check);
  }

  void start() {
    loop.start();
  }

  /**
   * Describes a transaction that has been open for {@link #REPORT_AFTER}; empty if there is none.
   */
  String obstacle() {
    return obstacle;
  }

  private void check() throws InterruptedException {
    ConnectSettings settings = worker.get().orElse(null);
    if (settings == null) {
      reset();
      return;
    }
    if (admin == null) {
      admin = settings.kafka().admin(settings.nodeId() + "-transactions", REQUEST_TIMEOUT);
    }
    Map<Transaction, ProducerState> open;
    try {
      open = openTransactions(partitions(settings));
    } catch (ExecutionException e) {
      // The worker has not created its topics yet, or Kafka is down, which the worker logs.
      log.debug("Failed to list the transactions in Kafka Connect's topics", e);
      return;
    }
    long now = nanoTime.getAsLong();
    firstSeen.keySet().retainAll(open.keySet());
    String found = "";
    for (Transaction transaction : open.keySet()) {
      long since = firstSeen.computeIfAbsent(transaction, unseen -> now);
      if (now - since >= REPORT_AFTER.toNanos()) {
        String next =
            now - since < MAX_OPEN.toNanos()
                ? "it is aborted after " + MAX_OPEN.toSeconds() + " seconds"
                : abort(transaction);
        found = "Kafka Connect waits for " + transaction.text() + "; " + next;
      }
    }
    if (!found.isEmpty() && !found.equals(obstacle)) {
      log.warn("{}", found);
    }
    obstacle = found;
  }

  private List<TopicPartition> partitions(ConnectSettings settings)
      throws InterruptedException, ExecutionException {
    Map<String, TopicDescription> topics =
        admin
            .describeTopics(List.of(settings.topic("offset"), settings.topic("config")))
            .allTopicNames()
            .get();
    return topics.values().stream()
        .flatMap(t -> t.partitions().stream().map(p -> new TopicPartition(t.name(), p.partition())))
        .toList();
  }

  private Map<Transaction, ProducerState> openTransactions(List<TopicPartition> partitions)
      throws InterruptedException, ExecutionException {
    Map<Transaction, ProducerState> open = new HashMap<>();
    for (var partition : admin.describeProducers(partitions).all().get().entrySet()) {
      for (ProducerState producer : partition.getValue().activeProducers()) {
        producer
            .currentTransactionStartOffset()
            .ifPresent(
                offset ->
                    open.put(
                        new Transaction(partition.getKey(), producer.producerId(), offset),
                        producer));
      }
    }
    return open;
  }

  /** Returns the outcome in words. */
  private String abort(Transaction transaction) throws InterruptedException {
    try {
      // A coordinator without a leader would be missing from the list of transactions.
      String states = "__transaction_state";
      TopicDescription stored =
          admin.describeTopics(List.of(states)).allTopicNames().get().get(states);
      if (stored.partitions().stream().anyMatch(p -> p.leader() == null || p.leader().isEmpty())) {
        return "a partition of " + states + " has no leader; check the brokers";
      }
      var ofProducer =
          new ListTransactionsOptions()
              .filterProducerIds(List.of(transaction.producerId()))
              .filterStates(
                  List.of(
                      TransactionState.ONGOING,
                      TransactionState.PREPARE_COMMIT,
                      TransactionState.PREPARE_ABORT));
      TransactionListing known =
          admin.listTransactions(ofProducer).all().get().stream().findAny().orElse(null);
      if (known != null && known.state() != TransactionState.ONGOING) {
        return "Kafka has not finished ending it; check the brokers and their in-sync replicas";
      }
      // The transaction may have ended during the request above.
      ProducerState producer = openTransactions(List.of(transaction.partition())).get(transaction);
      if (producer == null) {
        return "it has just ended";
      }
      if (known == null) {
        writeAbortMarker(transaction.partition(), producer);
      } else {
        admin.fenceProducers(List.of(known.transactionalId())).all().get();
      }
      return "it has just been aborted";
    } catch (ExecutionException e) {
      return ("aborting it failed (%s); run 'kafka-transactions.sh --bootstrap-server HOST:PORT"
              + " abort --topic %s --partition %d --start-offset %d'")
          .formatted(
              e.getCause().getMessage(),
              transaction.partition().topic(),
              transaction.partition().partition(),
              transaction.startOffset());
    }
  }

  private void writeAbortMarker(TopicPartition partition, ProducerState producer)
      throws InterruptedException, ExecutionException {
    // The epoch is absent or negative if no coordinator has written a marker for the producer.
    int coordinatorEpoch = Math.max(0, producer.coordinatorEpoch().orElse(0));
    var marker =
        new AbortTransactionSpec(
            partition, producer.producerId(), (short) producer.producerEpoch(), coordinatorEpoch);
    admin.abortTransaction(marker).all().get();
  }

  private void interrupt() {
    loop.interrupt();
  }

  private void reset() {
    obstacle = "";
    firstSeen.clear();
    if (admin != null) {
      admin.close(Duration.ZERO);
      admin = null;
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
