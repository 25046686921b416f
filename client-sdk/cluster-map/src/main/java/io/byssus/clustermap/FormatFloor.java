package io.byssus.clustermap;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;

/** Keeps this release from running in a cluster below {@link Formats#OLDEST_RUNNING}. */
public final class FormatFloor {
  private FormatFloor() {}

  /** Whether the control plane must raise the cluster's format before anything else runs. */
  public static boolean excludes(ClusterImage image) {
    return image.cluster().isPresent() && image.format() < Formats.OLDEST_RUNNING;
  }

  /** Throws FORMAT_NOT_RAISED for a map that a node must not use. */
  static void check(ClusterImage image) {
    if (excludes(image)) {
      throw new ByssusException(
          ErrorCode.FORMAT_NOT_RAISED,
          "the cluster has format %d, but a rolling upgrade needs format %d. Stop every process of the old release, and start the control plane with this release, which then raises the format"
              .formatted(image.format(), Formats.OLDEST_RUNNING));
    }
  }
}
