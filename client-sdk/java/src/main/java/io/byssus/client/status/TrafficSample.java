package io.byssus.client.status;

import java.time.Instant;
import java.util.OptionalDouble;

/**
 * The throughput and latency of the whole cluster in one interval of a few seconds.
 *
 * @param end the end of the interval
 * @param reads the requests for records that servers answered, timed on the server
 * @param writes the writes that dispatchers sent to the log, timed on the dispatcher
 */
public record TrafficSample(Instant end, Traffic reads, Traffic writes) {
  /**
   * One kind of request. Percentiles are interpolated within histogram buckets.
   *
   * @param perSecond requests per second
   * @param failedPerSecond requests per second that failed or were refused
   * @param p50Millis the median latency; empty without requests
   * @param p99Millis the 99th percentile of the latency; empty without requests
   */
  public record Traffic(
      double perSecond,
      double failedPerSecond,
      OptionalDouble p50Millis,
      OptionalDouble p99Millis) {}
}
