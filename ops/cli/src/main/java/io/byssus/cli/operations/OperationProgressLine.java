package io.byssus.cli.operations;

import io.byssus.cli.core.Streams;
import io.byssus.cli.core.TransferProgress;
import io.byssus.cli.text.ProgressLine;
import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationProgress;
import io.byssus.model.ByteCount;
import java.time.Duration;
import java.util.function.LongFunction;

/**
 * Shows on standard error how far an operation is: on a terminal a bar that grows, else a line now
 * and then.
 */
public final class OperationProgressLine {
  private static final int BAR = 30;

  private final ProgressLine display;

  public OperationProgressLine(Streams streams) {
    display =
        new ProgressLine(
            streams.err(), streams.errTerminal(), Duration.ofSeconds(2), System::nanoTime);
  }

  /** Shows an operation as it stands. */
  void show(OperationDescription operation) {
    display.show(line(operation));
  }

  /** Shows the progress of work that is not an operation of the cluster. */
  public void show(OperationProgress progress) {
    display.show(line(progress));
  }

  /** Ends the bar's line. */
  public void end() {
    display.end();
  }

  /** How far an operation is, with a bar where the whole is known. */
  static String line(OperationDescription operation) {
    if (operation.nodeId().isEmpty() && !operation.definitionKind().isEmpty()) {
      return "waiting for a replayer to run the operation";
    }
    if (operation.nodeId().isEmpty() && operation.kind().equals("restore-namespace")) {
      return "waiting for a server to run the operation";
    }
    return line(operation.progress());
  }

  private static String line(OperationProgress progress) {
    String step = progress.step().isEmpty() ? "" : ", " + progress.step();
    boolean bytes = progress.unit().equals("bytes");
    LongFunction<String> amount = bytes ? ByteCount::show : TransferProgress::number;
    String unit = bytes ? "" : " " + progress.unit();
    String done = amount.apply(progress.done());
    if (progress.total().isEmpty()) {
      return progress.unit().isEmpty() ? progress.step() : done + unit + step;
    }
    long total = progress.total().getAsLong();
    double part = Math.min(1, (double) progress.done() / total);
    int full = (int) (part * BAR);
    return "["
        + "#".repeat(full)
        + "-".repeat(BAR - full)
        + "] "
        + (int) (part * 100)
        + " %, "
        + (done + " of " + amount.apply(total) + unit).strip()
        + step;
  }
}
