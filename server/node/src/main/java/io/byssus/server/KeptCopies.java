package io.byssus.server;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.internal.v1.KeptCopy;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.runtime.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies of shards that this server does not hold any more. A shard that comes back goes on from
 * its copy, and where all others have lost theirs this may be the last. So a copy goes only after
 * an hour, and when the control plane has just said that everybody who holds the shard is ready.
 * Thread-safe.
 */
final class KeptCopies {
  private static final Logger log = LoggerFactory.getLogger(KeptCopies.class);
  static final Duration KEPT = Duration.ofHours(1);

  /** What the control plane said longer ago may not hold any more. */
  static final Duration JUST_SAID = Duration.ofSeconds(7);

  /**
   * Beside a copy that was never at the log's end. Older copies have no mark and count as whole.
   */
  private static final String UNFINISHED = ".unfinished";

  private static final String DELETED = ".deleted";

  private final Path shards;
  private final LongSupplier nanoTime;
  private final Map<Integer, Long> leftNanos = new TreeMap<>();
  private Set<Integer> spare = Set.of();
  private long spareNanos;

  /** Finds what an earlier life of the process has left; its hour begins anew. */
  KeptCopies(Path shards, LongSupplier nanoTime) {
    this.shards = shards;
    this.nanoTime = nanoTime;
    try (Stream<Path> files = Files.exists(shards) ? Files.list(shards) : Stream.empty()) {
      for (Path file : files.toList()) {
        String name = file.getFileName().toString();
        if (name.endsWith(DELETED)) {
          DataDirectory.deleteTree(file);
        } else if (name.matches("\\d{1,9}")) {
          leftNanos.put(Integer.parseInt(name), nanoTime.getAsLong());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("the replicas in " + shards + " cannot be listed", e);
    }
  }

  /** The server holds a shard from now on. */
  synchronized void held(int shard) throws IOException {
    leftNanos.remove(shard);
    Files.deleteIfExists(mark(shard));
  }

  /** The server has closed a shard that it does not hold any more. */
  synchronized void left(int shard, boolean whole) {
    leftNanos.put(shard, nanoTime.getAsLong());
    try {
      if (!whole && !Files.exists(mark(shard))) {
        Files.createFile(mark(shard));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(
          "the local copy of shard "
              + shard
              + " is incomplete, and the marker file that records this could not be created",
          e);
    }
  }

  private Path mark(int shard) {
    return shards.resolve(shard + UNFINISHED);
  }

  /** What the control plane is told. */
  synchronized List<KeptCopy> reports(ClusterImage map) {
    List<KeptCopy> reports = new ArrayList<>();
    for (int shard : leftNanos.keySet()) {
      reports.add(
          KeptCopy.newBuilder()
              .setShard(shard)
              .setEpoch(map.shard(shard).map(ShardAssignment::getEpoch).orElse(0L))
              .setWhole(!Files.exists(mark(shard)))
              .build());
    }
    return reports;
  }

  /** The control plane has just said which copies nobody needs. */
  synchronized void spare(List<Integer> numbers) {
    spare = new HashSet<>(numbers);
    spareNanos = nanoTime.getAsLong();
  }

  /**
   * Deletes a copy whose time is over, if there is one; to be called when the newest map has been
   * followed. Heartbeats do not wait for it: a server that deletes for long would count as down.
   */
  void deleteOld() throws IOException {
    Optional<Path> gone = takeOld();
    if (gone.isPresent()) {
      DataDirectory.deleteTree(gone.get());
      String shard = gone.get().getFileName().toString().replace(DELETED, "");
      ShardDirectories.deleteDamaged(shards.resolve(shard));
    }
  }

  private synchronized Optional<Path> takeOld() throws IOException {
    long now = nanoTime.getAsLong();
    if (now - spareNanos > JUST_SAID.toNanos()) {
      return Optional.empty();
    }
    for (int shard : leftNanos.keySet()) {
      if (spare.contains(shard) && now - leftNanos.get(shard) >= KEPT.toNanos()) {
        log.info("Deleting the local copy of a shard that other servers hold: shard={}", shard);
        Path gone = shards.resolve(shard + DELETED);
        Files.move(shards.resolve(Integer.toString(shard)), gone);
        leftNanos.remove(shard);
        Files.deleteIfExists(mark(shard));
        return Optional.of(gone);
      }
    }
    return Optional.empty();
  }
}
