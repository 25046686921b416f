package io.byssus.views.rows;

import io.byssus.client.Consistency;
import io.byssus.client.Criticality;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.OperationOptions;
import io.byssus.client.ReadOptions;
import io.byssus.client.Scan;
import io.byssus.client.ScanPage;
import io.byssus.client.StoredRecord;
import io.byssus.client.StreamedWriter;
import io.byssus.client.WriterOptions;
import io.byssus.engine.feed.PendingWrites;
import io.byssus.views.pipeline.RowId;
import io.byssus.views.pipeline.RowStore;
import io.byssus.views.pipeline.RowStore.Referring;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** The mirrored rows of a view in their namespace. */
public final class StoredRows implements RowStore, AutoCloseable {
  /**
   * Long, so that tasks wait for replicas that lag. A round that gives up is repeated with all its
   * writes, which makes them lag more.
   */
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  static final ReadOptions LINEARIZABLE =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE).withDeadline(DEADLINE);

  /** For builds, verifications and sweeps, which a busy store refuses before its users' calls. */
  public static final ReadOptions BACKGROUND = LINEARIZABLE.withCriticality(Criticality.SHEDDABLE);

  private final Namespace namespace;
  private final BooleanSupplier background;

  private final Map<Criticality, StreamedWriter> writers = new EnumMap<>(Criticality.class);
  private boolean closed;

  /**
   * @param background whether nobody waits for the documents at the moment
   */
  public StoredRows(Namespace namespace, BooleanSupplier background) {
    this.namespace = namespace;
    this.background = background;
  }

  private ReadOptions reads() {
    return background.getAsBoolean() ? BACKGROUND : LINEARIZABLE;
  }

  private synchronized StreamedWriter writer() {
    if (closed) {
      throw new IllegalStateException("the view is being closed");
    }
    return writers.computeIfAbsent(
        background.getAsBoolean() ? Criticality.SHEDDABLE : Criticality.DEFAULT,
        criticality ->
            namespace.writer(
                WriterOptions.defaults().withDeadline(DEADLINE).withCriticality(criticality)));
  }

  @Override
  public Map<RowId, StoredRow> rows(Collection<RowId> ids) {
    if (ids.isEmpty()) {
      return Map.of();
    }
    Map<Key, RowId> keys = new LinkedHashMap<>();
    ids.forEach(id -> keys.put(Key.of(id.text()), id));
    Map<RowId, StoredRow> rows = new LinkedHashMap<>();
    for (var result : namespace.multiGet(keys.keySet(), reads()).results()) {
      if (result.failure().isPresent()) {
        throw result.failure().get();
      }
      Optional<StoredRecord> record = result.record();
      record.ifPresent(
          found -> rows.put(keys.get(result.key()), StoredRow.of(found.version(), found.value())));
    }
    return Collections.unmodifiableMap(rows);
  }

  @Override
  public List<List<String>> referring(List<Referring> questions) {
    if (questions.isEmpty()) {
      return List.of();
    }
    ReadOptions options = reads();
    List<ScanPage> pages =
        namespace.multiScan(questions.stream().map(StoredRows::scan).toList(), options).pages();
    return IntStream.range(0, questions.size())
        .mapToObj(i -> rest(questions.get(i), pages.get(i), options))
        .toList();
  }

  /** A page ends early where it is large. */
  private List<String> rest(Referring question, ScanPage first, ReadOptions options) {
    List<String> found = new ArrayList<>();
    ScanPage page = first;
    while (true) {
      page.records().stream().map(StoredRecord::key).forEach(key -> found.add(key.sortKeyUtf8()));
      if (page.nextPage().isEmpty() || found.size() >= question.limit()) {
        return found;
      }
      Scan next = scan(question).limit(question.limit() - (long) found.size());
      page = namespace.scanPage(next.after(page.nextPage().get()), options);
    }
  }

  private static Scan scan(Referring question) {
    Scan scan =
        Scan.of(question.target().text())
            .range(question.start(), question.end())
            .limit(question.limit());
    return question.descending() ? scan.reverse() : scan;
  }

  @Override
  public void write(List<RowWrite> writes) {
    if (writes.isEmpty()) {
      return;
    }
    StreamedWriter writer = writer();
    PendingWrites pending = new PendingWrites();
    for (RowWrite write : writes) {
      Key key = Key.of(write.target().text(), write.sortKey().getBytes(StandardCharsets.UTF_8));
      OperationOptions version = OperationOptions.defaults().withVersion(write.version());
      pending.begin();
      if (write.value().isPresent()) {
        writer.put(key, write.value().get().toByteArray(), version, pending);
      } else {
        writer.delete(key, version, pending);
      }
    }
    pending.allBegun().join();
  }

  @Override
  public synchronized void close() {
    closed = true;
    writers.values().forEach(StreamedWriter::close);
  }
}
