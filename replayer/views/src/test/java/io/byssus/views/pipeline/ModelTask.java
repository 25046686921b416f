package io.byssus.views.pipeline;

import com.google.protobuf.ByteString;
import io.byssus.testkit.SteppedProcess;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads one partition of a topic. Does not know when it has lost it: it goes on until its next
 * commit fails.
 */
abstract class ModelTask<R> extends SteppedProcess implements RowStore, Notifications {
  final ViewModel model;
  final ModelTopic<R> topic;
  final int partition;
  final int owner;
  private final String name;
  private int position;
  long asleepUntil;
  boolean ended;

  /** The versions of all records that this round has read. */
  private final Map<String, Long> seen = new HashMap<>();

  /** Records that are taken together. */
  record Batch<R>(int start, List<R> records) {}

  ModelTask(ViewModel model, String name, ModelTopic<R> topic, int partition) {
    this.model = model;
    this.topic = topic;
    this.partition = partition;
    this.owner = topic.owners[partition];
    this.position = topic.committed[partition];
    this.name = name + partition + "." + owner;
  }

  /** Whether what is read next must be linearizable. */
  abstract boolean isLinearizable();

  @Override
  protected final boolean hasWork() {
    return position < end();
  }

  private int end() {
    return Math.min(
        topic.partitions.get(partition).size(),
        model.epochs.map(epochs -> epochs.limit(this)).orElse(Integer.MAX_VALUE));
  }

  final Batch<R> poll() {
    Batch<R> batch =
        step(
            () -> {
              List<R> records = topic.partitions.get(partition);
              int end = Math.min(end(), position + 1 + model.random.nextInt(4));
              var taken = new Batch<>(position, List.copyOf(records.subList(position, end)));
              trace(() -> "takes from " + position + ": " + taken.records);
              return taken;
            });
    seen.clear();
    return batch;
  }

  /** Commits a batch; false, and the end of this task, where others own the partition. */
  final boolean commit(Batch<R> batch) {
    if (topic.owners[partition] != owner) {
      trace(() -> "is not the owner any more, and ends");
      ended = true;
      return false;
    }
    position = batch.start + batch.records.size();
    topic.committed[partition] = position;
    trace(() -> "commits " + position);
    return true;
  }

  final Map<String, Long> seen() {
    return Map.copyOf(seen);
  }

  @Override
  public final Map<RowId, StoredRow> rows(Collection<RowId> ids) {
    Map<RowId, StoredRow> rows = new LinkedHashMap<>();
    for (RowId id : ids) {
      ModelStore.Cell cell = get(id.text());
      cell.value()
          .ifPresent(
              value ->
                  rows.put(id, new StoredRow(cell.version(), MirroredRow.of(value.toByteArray()))));
    }
    return rows;
  }

  private ModelStore.Cell get(String partitionKey) {
    boolean linearizable = isLinearizable();
    ModelStore.Cell cell =
        step(
            () -> {
              ModelStore.Cell found = model.rows.get(partitionKey, "", linearizable);
              trace(() -> "reads " + partitionKey + ": " + text(found.value()));
              return found;
            });
    seen.put(partitionKey, cell.version());
    return cell;
  }

  @Override
  public final List<List<String>> referring(List<Referring> questions) {
    boolean linearizable = isLinearizable();
    List<List<String>> answers = new ArrayList<>();
    for (Referring question : questions) {
      String target = question.target().text();
      Map<String, ModelStore.Cell> found =
          step(
              () ->
                  model.rows.scan(
                      target,
                      question.link().prefix(),
                      question.after(),
                      question.descending(),
                      linearizable));
      found.forEach((sortKey, cell) -> seen.put(target + sortKey, cell.version()));
      answers.add(
          found.entrySet().stream()
              .filter(record -> record.getValue().value().isPresent())
              .map(Map.Entry::getKey)
              .limit(question.limit())
              .toList());
    }
    return answers;
  }

  @Override
  public final void write(List<RowWrite> writes) {
    List<RowWrite> left = new ArrayList<>(writes);
    while (!left.isEmpty()) {
      int next = step(() -> model.random.nextInt(left.size()));
      RowWrite write = left.remove(next);
      step(() -> write(write));
    }
  }

  private boolean write(RowWrite write) {
    boolean isRow = write.sortKey().isEmpty();
    Optional<ByteString> value =
        isRow && !model.keeps(ViewRule.OWED_KEYS) ? withoutOwed(write.value()) : write.value();
    trace(() -> "writes " + write.target().text() + write.sortKey() + ": " + text(value));
    Optional<ByteString> before = content(write);
    boolean won =
        model.rows.write(
            write.target().text(),
            write.sortKey(),
            write.version(),
            value,
            model.keeps(isRow ? ViewRule.VERSIONED_ROWS : ViewRule.VERSIONED_REFERENCES));
    if (model.keepsAll()) {
      model.epochs.ifPresent(
          epochs -> epochs.checkWriter(this, write, !before.equals(content(write))));
    }
    return won;
  }

  private Optional<ByteString> content(RowWrite write) {
    Optional<ByteString> value = model.rows.newest(write.target().text(), write.sortKey()).value();
    return write.sortKey().isEmpty() ? withoutOwed(value) : value;
  }

  private static Optional<ByteString> withoutOwed(Optional<ByteString> row) {
    return row.flatMap(value -> MirroredRow.of(value.toByteArray()).row())
        .map(json -> new MirroredRow(Optional.of(json), List.of()).toValue());
  }

  @Override
  public final void send(Affected affected) {
    affected.documents().forEach(id -> step(() -> model.notify(name, id)));
    affected
        .pages()
        .forEach(
            page ->
                step(
                    () -> {
                      trace(() -> "leaves for later: " + page);
                      model.pages.append(page, page);
                      return true;
                    }));
  }

  final void trace(Supplier<String> what) {
    model.trace(() -> name + " " + what.get());
  }

  private static String text(Optional<ByteString> value) {
    return value.map(ByteString::toStringUtf8).orElse("nothing");
  }
}
