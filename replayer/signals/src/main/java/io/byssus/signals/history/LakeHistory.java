package io.byssus.signals.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.clustermap.Threads;
import io.byssus.files.DataFile;
import io.byssus.files.S3Files;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.runtime.kafka.WriteOnceRecord;
import io.byssus.signals.history.SharedCopy.Progress;
import io.byssus.signals.spec.EventSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;

/**
 * Copies a history from S3 into a topic, together with the other replayers. All copy the same
 * stored {@link LakeListing}. If one of its files disappears, they continue in a new round, with a
 * new listing and a new group. See decision 0116.
 *
 * @param secrets returns the content of a secret file
 * @param copies the partitions of the topic that receives the events
 */
public record LakeHistory(
    Topics topics,
    KafkaClients kafka,
    UnaryOperator<String> secrets,
    EventSource source,
    HistoryGap gap,
    List<TopicPartition> copies) {
  private static final int MAX_ROUNDS = 10;
  private static final int MAX_THREADS = 4;
  private static final long HEAP_BYTES_PER_THREAD = 256 << 20;
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(8);

  private String topic() {
    return copies.getFirst().topic();
  }

  private String group(int round) {
    return round == 0 ? topic() : topic() + "." + round;
  }

  /**
   * Returns when all events are copied. It may be repeated.
   *
   * @param built whether the generation has its history already
   * @param progress receives the text for the generation's status
   * @return the warnings, which are stored so that they outlast the files and the topic's records
   */
  public List<String> copy(BooleanSupplier built, Consumer<String> progress)
      throws InterruptedException {

    WriteOnceRecord outcome = WriteOnceRecord.of(kafka, topics, topic() + ".outcome");
    Optional<byte[]> stored = outcome.find();
    if (stored.isEmpty() && !built.getAsBoolean()) {
      try (S3Files store = source.s3().orElseThrow().open(secrets)) {
        String warnings = String.join("\n", copyRounds(store, progress));
        stored = Optional.of(outcome.propose(warnings.getBytes(UTF_8)));
      } catch (IOException e) {
        throw new UncheckedIOException("'history' cannot be read: " + e.getMessage(), e);
      }
    }
    return stored.map(text -> new String(text, UTF_8).lines().toList()).orElse(List.of());
  }

  private List<String> copyRounds(S3Files store, Consumer<String> progress)
      throws IOException, InterruptedException {
    Optional<LakeListing> first = LakeListing.find(this::record, "0");
    LakeListing listing =
        first.isPresent()
            ? first.get()
            : LakeListing.of(store, source.history()).propose(this::record, "0");
    for (int round = 0; ; round++) {
      String nextKey = String.valueOf(round + 1);
      Optional<LakeListing> next = LakeListing.find(this::record, nextKey);
      if (next.isPresent()) {
        listing = next.get();
        continue;
      }
      String group = group(round);
      var files = new LakeCopy(store, listing.files(), source, gap.clock().millis());
      try {
        copyFiles(group, listing, files, progress);
        long newestMs = newestMs(SharedCopy.committed(topics, group, copies));
        return warnings(listing, round, newestMs, progress);
      } catch (NoSuchFileException gone) {
        if (round + 1 == MAX_ROUNDS) {
          throw new IllegalStateException(
              ("the files of 'history' were rewritten %d times during the copy, most recently %s."
                      + " Stop the job that rewrites them, and apply a changed definition")
                  .formatted(MAX_ROUNDS, gone.getFile()),
              gone);
        }
        List<Progress> reached = SharedCopy.committed(topics, group, copies);
        listing =
            listing
                .next(
                    LakeListing.of(store, source.history()), files.done(reached), newestMs(reached))
                .propose(this::record, nextKey);
      }
    }
  }

  private WriteOnceRecord record(String key) {
    return WriteOnceRecord.of(kafka, topics, topic() + ".files", key);
  }

  private static long newestMs(List<Progress> progress) {
    return progress.stream().mapToLong(Progress::newestMs).max().orElseThrow();
  }

  private List<String> warnings(
      LakeListing listing, int round, long newestMs, Consumer<String> progress)
      throws InterruptedException {
    List<String> warnings = new ArrayList<>();
    gap.find(listing.offsets(), Math.max(listing.newestMs(), newestMs), progress)
        .ifPresent(warnings::add);
    if (round > 0) {
      warnings.add(
          "files in the history of topic %s were replaced while they were copied, so the results have events of both the old and the new files; if events were changed or removed, apply a changed definition to rebuild them"
              .formatted(source.topic()));
    }
    return warnings;
  }

  /** Each thread is a member of the group, so threads and replayers share the work alike. */
  private void copyFiles(
      String group, LakeListing listing, LakeCopy files, Consumer<String> progress)
      throws IOException, InterruptedException {
    Runtime runtime = Runtime.getRuntime();
    long fitting =
        Math.min(runtime.availableProcessors(), runtime.maxMemory() / HEAP_BYTES_PER_THREAD);
    int threads = (int) Math.max(1, Math.min(fitting, Math.min(MAX_THREADS, files.parts().size())));
    List<Progress> atStart = SharedCopy.committed(topics, group, copies);
    ExecutorService pool = Threads.pool("history-copy", threads);
    try {
      var members = new ExecutorCompletionService<Void>(pool);
      for (int i = 0; i < threads; i++) {
        var _ =
            members.submit(
                () -> {
                  try (var copy = new SharedCopy(topics, kafka, group, copies, files, n -> {})) {
                    copy.run();
                  }
                  return null;
                });
      }
      Future<Void> ended;
      do {
        ended = members.poll(PROGRESS_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        List<Progress> reached = SharedCopy.committed(topics, group, copies);
        // Until the copy advances, the status keeps the error of the previous attempt.
        if (!reached.equals(atStart)) {
          progress.accept(describe(listing, files.done(reached)));
        }
      } while (ended == null);
      // A member ends without an error only if all files are copied.
      ended.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof UncheckedIOException unreadable) {
        throw unreadable.getCause();
      }
      throw new IllegalStateException("failed to copy 'history': " + e.getCause(), e.getCause());
    } finally {
      Threads.stop("history-copy", pool, STOP_TIMEOUT);
    }
  }

  private static String describe(LakeListing listing, List<DataFile> done) {
    int before = listing.copied().size();
    long bytesBefore = listing.copied().stream().mapToLong(file -> file.size()).sum();
    return String.format(
        Locale.ROOT,
        "copying history from S3: %,d of %,d files, %,d of %,d MiB",
        before + done.size(),
        before + listing.files().size(),
        (bytesBefore + bytes(done)) >> 20,
        (bytesBefore + bytes(listing.files())) >> 20);
  }

  private static long bytes(List<DataFile> files) {
    return files.stream().mapToLong(file -> file.entry().size()).sum();
  }
}
