package io.byssus.spark.kafka;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the progress of a query reports of its topics, and Kafka's own tools of its lag. */
final class StreamProgress {
  private static final Logger log = LoggerFactory.getLogger(StreamProgress.class);

  private static final Duration REPORT_LIMIT = Duration.ofSeconds(10);

  private final Optional<String> group;
  private final TopicCatalog catalog;
  private final Set<String> hinted = new HashSet<>();
  private volatile Map<TopicPartition, Long> reported = Map.of();
  private CompletableFuture<Void> lastReport = CompletableFuture.completedFuture(null);

  StreamProgress(Optional<String> group, TopicCatalog catalog) {
    this.group = group;
    this.catalog = catalog;
  }

  /**
   * The metrics after a batch.
   *
   * @param consumed where the last batch ended
   * @param available where the partitions ended when last asked for
   */
  Map<String, String> after(
      Map<TopicPartition, Long> consumed,
      Map<TopicPartition, Long> available,
      RecordSizes sizes,
      TopicRates rates) {
    report(consumed);
    rates
        .hints()
        .forEach(
            (topic, hint) -> {
              if (hinted.add(topic)) {
                log.warn("{}", hint);
              }
            });
    Map<String, String> metrics = new HashMap<>(rates.metrics());
    LongSummaryStatistics behind = new LongSummaryStatistics();
    double bytes = 0;
    for (Map.Entry<TopicPartition, Long> partition : available.entrySet()) {
      long from = consumed.getOrDefault(partition.getKey(), 0L);
      long offsets = Math.max(0, partition.getValue() - from);
      behind.accept(offsets);
      bytes += offsets * sizes.bytes(partition.getKey());
    }
    if (behind.getCount() > 0) {
      metrics.put("minOffsetsBehindLatest", String.valueOf(behind.getMin()));
      metrics.put("maxOffsetsBehindLatest", String.valueOf(behind.getMax()));
      metrics.put("avgOffsetsBehindLatest", String.valueOf(behind.getAverage()));
      metrics.put("bytesBehindLatest", String.valueOf(Math.round(bytes)));
    }
    return metrics;
  }

  /** Spark's checkpoint alone decides where a query goes on; so a failure here ends nothing. */
  @SuppressWarnings("ReferenceEquality")
  private void report(Map<TopicPartition, Long> consumed) {
    if (group.isEmpty() || consumed.equals(reported)) {
      return;
    }
    reported = consumed;
    // One after the other, or an earlier place could be noted last.
    lastReport =
        lastReport
            .thenCompose(
                before ->
                    consumed == reported
                        ? catalog.report(group.get(), consumed).toCompletionStage()
                        : CompletableFuture.<Void>completedStage(null))
            .exceptionally(
                failure -> {
                  log.warn("Failed to publish the read progress to group {}", group.get(), failure);
                  return null;
                });
  }

  /** Waits until the last place is noted: it takes two requests, and a closed client sends none. */
  void finish() {
    try {
      lastReport.get(REPORT_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      log.warn("Failed to publish the read progress to group {}", group.orElse(""), e);
    }
  }
}
