package io.byssus.signals.history;

import io.byssus.expressions.CelExpression;
import io.byssus.expressions.JsonValues;
import io.byssus.files.DataFile;
import io.byssus.files.FileStore;
import io.byssus.signals.events.LakeFile;
import io.byssus.signals.history.SharedCopy.Progress;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.SourceExpression;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** The files of a {@link LakeListing} as the source of a copy. A part is a file's index. */
final class LakeCopy implements SharedCopy.Source {
  private final FileStore store;
  private final List<DataFile> files;
  private final List<String> parts;
  private final EventSource source;
  private final CelExpression time;
  private final long nowMs;

  LakeCopy(FileStore store, List<DataFile> files, EventSource source, long nowMs) {
    this.nowMs = nowMs;
    this.store = store;
    this.files = files;
    this.parts =
        IntStream.range(0, files.size())
            .mapToObj(index -> String.format(Locale.ROOT, "%06d", index))
            .toList();
    this.source = source;
    this.time = SourceExpression.key(source.time().expression(), source).compiled();
  }

  @Override
  public List<String> parts() {
    return parts;
  }

  @Override
  public int partition(String part, int partitions) {
    return Integer.parseInt(part) % partitions;
  }

  /** The files that are copied whole, given the progress of each partition. */
  List<DataFile> done(List<Progress> progress) {
    return parts.stream()
        .filter(part -> !progress.get(partition(part, progress.size())).isBefore(part))
        .map(this::file)
        .toList();
  }

  private DataFile file(String part) {
    return files.get(Integer.parseInt(part));
  }

  @Override
  public boolean read(
      String part,
      long copied,
      TopicPartition partition,
      Predicate<ProducerRecord<byte[], byte[]>> visitor)
      throws IOException {
    DataFile file = file(part);
    try {
      return HistoryCopy.read(
          new LakeFile(store, file), file.address(), copied, partition, visitor);
    } catch (NoSuchFileException e) {
      throw e;
    } catch (IOException e) {
      throw new IOException(file.address() + ": " + e.getMessage(), e);
    }
  }

  @Override
  public long timeMs(byte[] value) {
    try {
      Map<String, Object> event = JsonValues.readObject(value);
      Object at =
          time.evaluate(
              Map.of(
                  CelExpression.EVENT,
                  event,
                  CelExpression.KAFKA,
                  event.getOrDefault("@kafka", Map.of()),
                  CelExpression.SOURCE,
                  source.name()));
      long timeMs = source.time().format().toMillis(at);
      // A wrong clock must not hide a gap.
      return timeMs > nowMs ? 0 : timeMs;
    } catch (RuntimeException e) {
      // The application reports the event as a dead letter, unless a filter or a class handles it.
      return 0;
    }
  }

  /** The events have ids, so a second copy of them changes no result. */
  @Override
  public Progress recover(TopicPartition partition) {
    return Progress.NONE;
  }
}
