package io.byssus.server;

import io.byssus.proto.internal.v1.DigestReport;
import io.byssus.storage.Shard;
import io.byssus.storage.ShardDump;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * One replica's part in a comparison: waits for the Digest record, keeps a view of the shard at
 * that position, and hashes it. A replica that closes ends the job. Thread-safe.
 */
final class DigestJob {
  private final Replica replica;
  private final DigestReport.Builder report;
  private final Runnable onClose = () -> fail("closed its replica during the comparison");

  /** The view, from the Digest record until {@link #hash} takes it. */
  private ShardDump dump;

  /** Prepares for the record. {@code onReached} runs on the applying thread. */
  static DigestJob start(long id, Replica replica, Runnable onReached) {
    DigestJob job = new DigestJob(id, replica);
    replica
        .digests()
        .await(
            id,
            shard -> {
              job.reached(shard);
              onReached.run();
            });
    replica.readers().begin(job.onClose);
    return job;
  }

  private DigestJob(long id, Replica replica) {
    this.replica = replica;
    this.report = DigestReport.newBuilder().setId(id);
  }

  synchronized DigestReport report() {
    return report.build();
  }

  private synchronized boolean hasEnded() {
    return report.getResultCase() != DigestReport.ResultCase.RESULT_NOT_SET;
  }

  private synchronized void reached(Shard shard) {
    if (hasEnded()) {
      return;
    }
    try {
      dump = shard.dump();
      report.setPosition(dump.position());
    } catch (RuntimeException e) {
      failed(e);
    }
  }

  /** Fails the job unless the replica has applied the record. */
  synchronized void failIfWaiting(String why) {
    if (report.getPosition() == 0) {
      fail(why);
    }
  }

  /** Ends the job without a digest. A running {@link #hash} stops at its next chunk. */
  void fail(String why) {
    end(result -> result.setError(why));
  }

  private void failed(RuntimeException failure) {
    if (ShardDump.isCorruption(failure)) {
      end(result -> result.setCorruption(String.valueOf(failure.getMessage())));
    } else {
      fail("failed to compute its digest: " + failure.getMessage());
    }
  }

  private synchronized void end(Consumer<DigestReport.Builder> result) {
    if (!hasEnded()) {
      result.accept(report);
      replica.digests().forget(report.getId());
      replica.readers().done(onClose);
      takeDump().ifPresent(ShardDump::close);
    }
  }

  private synchronized Optional<ShardDump> takeDump() {
    Optional<ShardDump> taken = Optional.ofNullable(dump);
    dump = null;
    return taken;
  }

  /** Computes the digest if the record is applied. {@code pace} may block. */
  void hash(LongConsumer pace) {
    Optional<ShardDump> taken = takeDump();
    if (taken.isEmpty()) {
      return;
    }
    try (ShardDump view = taken.get()) {
      LongConsumer progress =
          bytes -> {
            if (hasEnded()) {
              throw new CancellationException();
            }
            pace.accept(bytes);
          };
      // The digest reads neither cached blocks nor the other files from the disk.
      replica.open().integrity().verifyAll(progress);
      long digest = view.digest(progress);
      end(result -> result.setDigest(digest));
    } catch (RuntimeException e) {
      failed(e);
    }
  }
}
