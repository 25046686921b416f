package io.byssus.bench.cases;

import io.byssus.bench.engine.Running;
import io.byssus.bench.load.Records;
import io.byssus.bench.stage.BackupCluster;
import io.byssus.bench.stage.Stage;
import io.byssus.bench.stage.StoredObjects;
import io.byssus.client.operations.OperationDescription;
import io.byssus.model.ByteCount;
import io.byssus.runtime.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Streams writes while a backup uploads, and without a backup for comparison.
 *
 * <p>A backup spends seconds waiting for heartbeats, which would dilute its cost. The measurement
 * therefore lasts only from the first new object in the store to the last shard's manifest. The
 * usual rate is the mean of the turns before and after it, so that JIT warm-up favours neither.
 * Those turns also write the data that the next backup uploads.
 */
final class SnapshotWrites implements Running {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration UPLOAD_TIMEOUT = Duration.ofMinutes(10);

  private final BackupCluster cluster;
  private final Streamed streamed;
  private final Consumer<String> progress;
  private double lastUsual;
  private Round unread;

  /** The rates of one round, in writes per second. */
  private record Round(double during, double usual) {}

  SnapshotWrites(BackupCluster cluster, Records records, Consumer<String> progress) {
    this.cluster = cluster;
    this.streamed = new Streamed(cluster.namespace(), records);
    this.progress = progress;
  }

  /** Returns the rate during the upload; {@code length} applies to the turns around it. */
  @Override
  public double measure(Duration length) throws IOException, InterruptedException {
    return round(length).during();
  }

  /** Returns the rate without an upload, of the same round. */
  double usualRate(Duration length) throws IOException, InterruptedException {
    return round(length).usual();
  }

  /** Both contenders read each round, in either order; the first one runs it. */
  private Round round(Duration length) throws IOException, InterruptedException {
    Round round = unread;
    if (round != null) {
      unread = null;
      return round;
    }
    double before = lastUsual > 0 ? lastUsual : streamed.run(length);
    double during = writeDuringUpload();
    lastUsual = streamed.run(length);
    unread = new Round(during, (before + lastUsual) / 2);
    return unread;
  }

  private double writeDuringUpload() throws IOException, InterruptedException {
    StoredObjects before = cluster.objects();
    OperationDescription backup = cluster.startBackup();
    if (!Await.until(UPLOAD_TIMEOUT, POLL_INTERVAL, () -> added(before).bytes() > 0)) {
      throw new IllegalStateException("timed out waiting for the backup to start uploading");
    }
    long begin = System.nanoTime();
    double rate = streamed.runWhile(new Uploading(before));
    double seconds = (System.nanoTime() - begin) / 1e9;
    cluster.await(backup);
    long bytes = added(before).dataBytes();
    if (bytes == 0) {
      throw new IllegalStateException("the backup uploaded no data file");
    }
    progress.accept(
        String.format(
            Locale.ROOT,
            "write-during-snapshot: %,.0f writes/s while %s were uploaded in %.1f s",
            rate,
            ByteCount.show(bytes),
            seconds));
    return rate;
  }

  private StoredObjects added(StoredObjects before) {
    try {
      return cluster.objects().since(before);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    streamed.close();
  }

  /** True until every shard has a new snapshot. Lists the store once per poll interval. */
  private final class Uploading implements BooleanSupplier {
    private final StoredObjects before;
    private final long begin = System.nanoTime();
    private long listed = begin;

    Uploading(StoredObjects before) {
      this.before = before;
    }

    @Override
    public boolean getAsBoolean() {
      long now = System.nanoTime();
      if (now - listed < POLL_INTERVAL.toNanos()) {
        return true;
      }
      if (now - begin > UPLOAD_TIMEOUT.toNanos()) {
        throw new IllegalStateException("timed out waiting for the snapshots to be uploaded");
      }
      listed = now;
      return added(before).snapshots() < Stage.SHARDS;
    }
  }
}
