package io.byssus.controlplane.namespaces;

import io.byssus.model.ByteCount;
import io.byssus.proto.operations.v1.OperationProgress;
import java.time.Duration;
import java.util.Optional;

/** Describes the phase of one load from files, and estimates the time left. Thread-safe. */
final class LoadProgress {
  private final TimeLeft upload = new TimeLeft();
  private final TimeLeft build = new TimeLeft();
  private long storedBytes;

  /** Extrapolates from the first and the last sample of a phase. */
  private static final class TimeLeft {
    private double first = -1;
    private double last;
    private long firstNanos;
    private long lastNanos;

    void sample(double fraction, long nanos) {
      // A resumed loader or a restarted build begins again.
      if (first < 0 || fraction < first) {
        first = fraction;
        firstNanos = nanos;
      }
      last = fraction;
      lastNanos = nanos;
    }

    String text() {
      if (first < 0 || last <= first || last >= 1) {
        return "";
      }
      double nanos = (1 - last) * (lastNanos - firstNanos) / (last - first);
      long seconds = Math.max(1, Duration.ofNanos((long) nanos).toSeconds());
      String left =
          seconds < 120
              ? seconds + " s"
              : seconds < 7_200 ? seconds / 60 + " min" : Math.round(seconds / 3_600.0) + " h";
      return ", about " + left + " left";
    }
  }

  /** Takes the loader's report of how much of its input it has uploaded. */
  synchronized void uploaded(double fraction, long nanos) {
    upload.sample(fraction, nanos);
  }

  synchronized void stored(long bytes) {
    storedBytes = bytes;
  }

  synchronized long storedBytes() {
    return storedBytes;
  }

  synchronized OperationProgress uploading() {
    String step = "upload" + upload.text() + "; " + ByteCount.show(storedBytes) + " in the store";
    return (upload.first < 0 ? OperationProgress.newBuilder() : percent(upload.last))
        .setStep(step)
        .build();
  }

  synchronized OperationProgress building(double fraction, Optional<String> obstacle, long nanos) {
    build.sample(fraction, nanos);
    return percent(fraction).setStep("build" + build.text() + waiting(obstacle)).build();
  }

  static OperationProgress switching(Optional<String> obstacle) {
    return OperationProgress.newBuilder().setStep("switch" + waiting(obstacle)).build();
  }

  private static String waiting(Optional<String> obstacle) {
    return "; " + obstacle.orElse("waiting for the loader's commit");
  }

  private static OperationProgress.Builder percent(double fraction) {
    return OperationProgress.newBuilder()
        .setDone((long) (100 * fraction))
        .setTotal(100)
        .setUnit("percent");
  }
}
