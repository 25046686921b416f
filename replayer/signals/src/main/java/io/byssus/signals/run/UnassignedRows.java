package io.byssus.signals.run;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.NamespaceNotFoundException;
import io.byssus.client.ReadOptions;
import io.byssus.model.ErrorValue;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.signals.plan.SignalNames;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SignalKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports that a generation's results have the key {@link SignalKey#UNASSIGNED}. Any other key can
 * then lack a row, so the mark must also reach plain reads and dependent definitions. Thread-safe.
 */
final class UnassignedRows {
  private static final Logger log = LoggerFactory.getLogger(UnassignedRows.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /** How long the result of a row may take to reach the namespace. */
  private static final Duration RESULT_DELAY = Duration.ofMinutes(1);

  private static final ReadOptions READ =
      ReadOptions.defaults().withConsistency(Consistency.SESSION).withDeadline(INTERVAL);

  private final ByssusClient client;

  /** Empty if the definition collects no such rows. */
  private final Optional<String> namespace;

  private long seenRecords = -1;
  private Instant seenAt = Instant.MIN;
  private Instant readAt = Instant.MIN;
  private volatile boolean exists;

  UnassignedRows(SignalNames names, EventSpec spec, ByssusClient client) {
    this.client = client;
    boolean collects =
        spec.followsRows()
            || (spec instanceof AggregateSpec aggregate
                && spec.events().stream().anyMatch(aggregate::collectsUnassigned));
    namespace = Optional.of(names.tableNamespace()).filter(_ -> collects);
  }

  /**
   * Reads the store if the key exists, or can have appeared.
   *
   * @param records how many records this replayer has processed
   */
  synchronized void update(long records, Instant now) {
    if (records != seenRecords) {
      seenRecords = records;
      seenAt = now;
    }
    if ((exists || now.isBefore(seenAt.plus(RESULT_DELAY))) && now.isAfter(readAt.plus(INTERVAL))) {
      readAt = now;
      read();
    }
  }

  /** Reads the store, and returns whether that has succeeded. */
  synchronized boolean read() {
    try {
      exists =
          namespace
              .flatMap(name -> client.namespace(name).get(Key.of(SignalKey.UNASSIGNED), READ))
              .filter(record -> ErrorValue.occursIn(record.value()))
              .isPresent();
    } catch (NamespaceNotFoundException e) {
      // The first result creates it.
      exists = false;
    } catch (ByssusClientException e) {
      log.debug("Failed to read the unassigned rows in {}, and will retry", namespace, e);
      seenRecords = -1;
      return false;
    }
    return true;
  }

  void addTo(GenerationReport.Builder report) {
    if (exists && report.getLostInput().isEmpty()) {
      report.setLostInput(
          "the 'by' or 'user' of a row could not be evaluated, so any result can lack that row;"
              + " correct it, or exclude it with 'where'");
    }
  }
}
