package io.byssus.server.loads;

import io.byssus.proto.internal.v1.LoadManifest;
import io.byssus.proto.internal.v1.LoadPart;
import io.byssus.runtime.DataDirectory;
import io.byssus.snapshots.DamagedObjectException;
import io.byssus.snapshots.LoadStore;
import io.byssus.snapshots.Progress;
import io.byssus.storage.InvalidLoadException;
import io.byssus.storage.LoadBuilder;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.PendingLoad;
import io.byssus.storage.ShardLoads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One attempt to give a shard the files of a pending load. Any thread may read its progress. */
public final class LoadBuild {
  private static final Logger log = LoggerFactory.getLogger(LoadBuild.class);

  private final LoadStore store;
  private final PendingLoad load;
  private final LoadManifest manifest;
  private final List<LoadPart> parts;
  private volatile long work;
  private volatile long workDone;

  /** Reads the load's manifest. */
  public LoadBuild(LoadStore store, PendingLoad load, int shard) throws IOException {
    this.store = store;
    this.load = load;
    this.manifest = store.manifest(load.manifestSha256());
    this.parts = manifest.getPartsList().stream().filter(part -> part.getShard() == shard).toList();
    this.work = 2 * partBytes();
  }

  /** Whether a failure is caused by the load's objects, so that other replicas share it. */
  public static boolean isPermanent(Exception failure) {
    return failure instanceof DamagedObjectException || failure instanceof InvalidLoadException;
  }

  /** The disk space that the build needs at least: the parts, and files of the same size. */
  public long minDiskBytes() {
    return 2 * partBytes();
  }

  private long partBytes() {
    return parts.stream().mapToLong(LoadPart::getSize).sum();
  }

  /** The bytes that are still to be downloaded or merged, as far as they are known. */
  public long bytesLeft() {
    return work - workDone;
  }

  /** The share of the parts' size that corresponds to the work so far. */
  public long doneBytes() {
    return (long) (partBytes() * Math.min(1, (double) workDone / Math.max(1, work)));
  }

  /**
   * Builds the files, and adds them to the shard.
   *
   * @param directory on the shard's file system; it is created, and is gone afterwards
   */
  public void run(
      ShardLoads shard, Path directory, NodeStorage storage, Progress downloads, Progress merges)
      throws IOException {
    try {
      DataDirectory.deleteTree(directory);
      Files.createDirectories(directory);
      var source = new Source(downloads, merges);
      new LoadBuilder(load, manifest.getShardCount(), directory, storage, source).run(parts);
      if (shard.isPartitioned() && !parts.isEmpty()) {
        split(shard);
      }
      shard.add(load, directory);
    } finally {
      DataDirectory.deleteTree(directory);
    }
  }

  private void split(ShardLoads shard) throws InterruptedIOException {
    try {
      shard.split(load).get();
    } catch (ExecutionException e) {
      log.warn("Failed to make room for a load, which will be rewritten: load={}", load.id(), e);
    } catch (CancellationException e) {
      throw new InterruptedIOException("the shard was closed");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the build was interrupted");
    }
  }

  private final class Source implements LoadBuilder.Source {
    private final Progress downloads;
    private final Progress merges;

    Source(Progress downloads, Progress merges) {
      this.downloads = downloads;
      this.merges = merges;
    }

    @Override
    public void download(LoadPart part, Path file) throws IOException {
      store.download(part, file, bytes -> advance(bytes, downloads));
    }

    @Override
    public String name(LoadPart part) {
      return store.url(part);
    }

    @Override
    public void written(long bytes) {
      work += bytes;
    }

    @Override
    public void read(long bytes) throws IOException {
      advance(bytes, merges);
    }

    private void advance(long bytes, Progress progress) throws IOException {
      workDone += bytes;
      progress.advance(bytes);
    }
  }
}
