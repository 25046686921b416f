package io.byssus.runtime.quotas;

import com.google.protobuf.ByteString;
import io.byssus.proto.internal.v1.CallerCounts;
import io.byssus.proto.internal.v1.NamespaceCounts;
import io.byssus.proto.internal.v1.TrafficCounts;
import io.byssus.runtime.LatencyBuckets;
import java.time.Duration;
import java.util.Arrays;
import java.util.TreeMap;

/** The requests for one namespace since its last report. Not thread-safe. */
final class NamespaceTally {
  private static final int SAMPLES = 16;
  private static final int MAX_KEY_BYTES = 128;
  private static final long[] BOUNDS =
      Arrays.stream(LatencyBuckets.all()).mapToLong(Duration::toNanos).toArray();

  final Counts reads = new Counts();
  final Counts writes = new Counts();
  final CallerTally callers = new CallerTally();
  long throttled;

  /**
   * The keys with the lowest random ranks. Unlike a reservoir, such a sample stays uniform in a
   * merge.
   */
  private final TreeMap<Long, ByteString> sample = new TreeMap<>();

  private long highestRank = Long.MAX_VALUE;

  /** The requests of one kind. */
  static final class Counts {
    private final long[] latencies = new long[BOUNDS.length + 1];
    long requests;
    long failed;
    long bytes;

    void time(long nanos) {
      int bucket = 0;
      while (bucket < BOUNDS.length && nanos > BOUNDS[bucket]) {
        bucket++;
      }
      latencies[bucket]++;
    }

    private void add(Counts other) {
      requests += other.requests;
      failed += other.failed;
      bytes += other.bytes;
      Arrays.setAll(latencies, i -> latencies[i] + other.latencies[i]);
    }

    private TrafficCounts toProto() {
      var counts =
          TrafficCounts.newBuilder().setRequests(requests).setFailed(failed).setBytes(bytes);
      Arrays.stream(latencies).forEach(counts::addLatencies);
      return counts.build();
    }
  }

  void sample(long rank, ByteString key) {
    if (rank < highestRank && !key.isEmpty()) {
      // A substring would retain the whole request.
      sample.put(
          rank,
          ByteString.copyFrom(key.asReadOnlyByteBuffer(), Math.min(key.size(), MAX_KEY_BYTES)));
      if (sample.size() > SAMPLES) {
        sample.pollLastEntry();
        highestRank = sample.lastKey();
      }
    }
  }

  long requests() {
    return reads.requests + writes.requests;
  }

  NamespaceTally add(NamespaceTally other) {
    reads.add(other.reads);
    writes.add(other.writes);
    throttled += other.throttled;
    callers.add(other.callers);
    other.sample.forEach(this::sample);
    return this;
  }

  NamespaceCounts toProto(int namespaceId) {
    return NamespaceCounts.newBuilder()
        .setNamespaceId(namespaceId)
        .setReads(reads.toProto())
        .setWrites(writes.toProto())
        .setThrottled(throttled)
        .addAllSampledKeys(sample.values())
        .addAllCallers(
            callers.busiest(CallerTally.MAX_CALLERS).stream().map(NamespaceTally::toProto).toList())
        .build();
  }

  private static CallerCounts toProto(CallerTally.Counts counts) {
    return CallerCounts.newBuilder()
        .setCaller(counts.caller)
        .setReads((long) counts.reads)
        .setWrites((long) counts.writes)
        .setUnits((long) counts.units)
        .setThrottled((long) counts.throttled)
        .build();
  }
}
