package io.byssus.clustermap.replicas;

import io.byssus.proto.internal.v1.ShardMultiScanRequest;

/** The scans that share the stream of point reads, because a call would cost more than the scan. */
public final class ShortScans {

  /** Longer pages would delay the point reads behind them. */
  public static final int MAX_RECORDS = 32;

  private ShortScans() {}

  /** Whether a request has one scan, for at most {@link #MAX_RECORDS} records. */
  public static boolean isShort(ShardMultiScanRequest request) {
    if (request.getShardsCount() != 1 || request.getShards(0).getScansCount() != 1) {
      return false;
    }
    long limit = request.getShards(0).getScans(0).getLimit();
    return limit > 0 && limit <= MAX_RECORDS;
  }
}
