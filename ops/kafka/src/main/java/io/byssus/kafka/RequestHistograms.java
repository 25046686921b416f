package io.byssus.kafka;

import java.util.List;
import java.util.Map;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;

/**
 * Gives the broker's histograms of frequent requests uniform samples. By default, a request updates
 * eight or more skip lists of recent values, which takes about a tenth of the broker's request
 * threads' time. The percentiles in JMX then cover the broker's whole lifetime.
 */
final class RequestHistograms {
  private static final List<String> REQUESTS =
      List.of(
          "Produce",
          "Fetch",
          "FetchConsumer",
          "Metadata",
          "ListOffsets",
          "Heartbeat",
          "FindCoordinator",
          "OffsetCommit",
          "OffsetFetch",
          "AddPartitionsToTxn",
          "TxnOffsetCommit",
          "EndTxn",
          "WriteTxnMarkers",
          "DescribeCluster",
          "DescribeTopicPartitions",
          "BrokerHeartbeat");
  private static final List<String> HISTOGRAMS =
      List.of(
          "RequestQueueTimeMs",
          "LocalTimeMs",
          "RemoteTimeMs",
          "ThrottleTimeMs",
          "ResponseQueueTimeMs",
          "ResponseSendTimeMs",
          "TotalTimeMs",
          "RequestBytes",
          "MessageConversionsTimeMs",
          "TemporaryMemoryBytes");

  private RequestHistograms() {}

  /** Must precede the broker's start, because Kafka adopts the histograms that it finds. */
  static void register() {
    var group = new KafkaMetricsGroup("kafka.network", "RequestMetrics");
    for (String request : REQUESTS) {
      HISTOGRAMS.forEach(name -> group.newHistogram(name, false, Map.of("request", request)));
    }
  }
}
