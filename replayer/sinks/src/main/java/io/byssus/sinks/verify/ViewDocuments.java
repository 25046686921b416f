package io.byssus.sinks.verify;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.ReadOptions;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.Session;
import io.byssus.client.StoredRecord;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.engine.verify.ChangeWindow;
import io.byssus.engine.verify.UnchangedRows;
import io.byssus.expressions.JsonValues;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.DocumentNotifications;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableRecordReader;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.SourceRows;
import io.byssus.tables.flow.TableFlow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The stored documents of a view, as the original with which one of its sinks is compared.
 *
 * <p>The view's namespace and the sink consume the same topic. Once both have passed an offset,
 * they must agree on each document that has no later record.
 */
final class ViewDocuments implements SourceRows, ChangeWindow {
  private static final String CLIENT_ID = "byssus-verification";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(30);
  private static final Duration REPAIR_TIMEOUT = Duration.ofMinutes(2);
  private static final int KEYS_PER_CALL = 32;

  private final ChangeTopics topics;
  private final String documents;
  private final String viewGroup;
  private final String sinkGroup;
  private final KafkaClients kafka;
  private final Namespace namespace;
  private final TopicReader reader;
  private final ScanAllCursor scan;
  private final List<String> keyNames = new ArrayList<>();
  private Map<TopicPartition, Long> offsets = Map.of();
  private UnchangedRows unchanged = new UnchangedRows(Set.of());

  /** Requires a generation of the view that has served. */
  ViewDocuments(TableGeneration view, String sinkGroup, ReplayerContext context) {
    this.sinkGroup = sinkGroup;
    topics = TableInput.topics(context.clusterName(), view.definition(), view.number());
    documents = topics.topic(TableInput.derived(view.definition()).table());
    kafka = context.kafka();
    try (Topics all = kafka.topics(context.clusterName())) {
      viewGroup =
          TableFlow.family(view.definition())
              .flow(view, FlowContext.of(context, all))
              .serving()
              .getFirst()
              .group();
    }
    String name = view.stored().getNamespacesMap().get(view.definition().name());
    if (name == null) {
      throw new IllegalStateException(
          view.definition() + " is still being built; see 'byssus describe'");
    }
    namespace = context.client().namespace(name);
    scan =
        namespace.scanAll(
            ScanAll.defaults().withParallelism(1),
            ReadOptions.defaults().withConsistency(Consistency.SESSION).withSession(new Session()));
    reader = new TopicReader(kafka, CLIENT_ID);
  }

  @Override
  public boolean open(TableName table) {
    return true;
  }

  @Override
  public void after(Optional<RowKey> last, int max, Consumer<SourceRows.Row> rows) {
    for (int i = 0; i < max && scan.hasNext(); i++) {
      rows.accept(row(scan.next()));
    }
  }

  @Override
  public void withKeys(Collection<RowKey> keys, Consumer<SourceRows.Row> rows) {
    var latest = ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);
    for (List<RowKey> some : Iterables.partition(keys, KEYS_PER_CALL)) {
      namespace
          .multiGet(
              some.stream().map(key -> Key.of(key.partitionKey(), key.sortKey())).toList(), latest)
          .records()
          .values()
          .forEach(record -> rows.accept(row(record)));
    }
  }

  @Override
  public Set<RowKey> present(Collection<RowKey> keys) {
    Set<RowKey> present = new HashSet<>();
    withKeys(keys, row -> present.add(row.key()));
    return present;
  }

  private static SourceRows.Row row(StoredRecord record) {
    return new SourceRows.Row(
        new RowKey(record.key().partitionKeyUtf8(), record.key().sortKeyUtf8()),
        ByteString.copyFrom(record.value()));
  }

  /** The fields of the keys in the view's topic; none if it has no document. */
  @Override
  public List<String> keyNames() {
    if (keyNames.isEmpty()) {
      reader.scan(
          Map.of(),
          ends(),
          record -> {
            if (!ControlRecords.isKey(record.key())) {
              keyNames.addAll(JsonValues.readObject(record.key()).keySet());
            }
            return keyNames.isEmpty();
          });
    }
    return keyNames;
  }

  @Override
  public void begin(Set<RowKey> rows) throws InterruptedException {
    unchanged = new UnchangedRows(rows);
    offsets = ends();
    awaitGroup(viewGroup, "the view");
  }

  @Override
  public boolean awaitMirror(TableCheck table) throws InterruptedException {
    awaitGroup(sinkGroup, "the sink");
    return true;
  }

  @Override
  public Set<RowKey> end() {
    Map<TopicPartition, Long> ends = ends();
    reader.read(
        offsets,
        ends,
        record -> unchanged.see(TableRecordReader.read(record.key(), record.value())));
    offsets = ends;
    return unchanged.left();
  }

  /**
   * Has the view write documents, or their deletions, again. The caller compares them afterwards.
   */
  void writeAgain(Set<RowKey> rows) throws InterruptedException {
    begin(rows);
    try (var producer = kafka.producer(CLIENT_ID, REPAIR_TIMEOUT, Map.of())) {
      rows.stream()
          .map(
              row ->
                  producer.send(
                      new ProducerRecord<>(
                          DocumentNotifications.topic(topics),
                          row.partition(offsets.size()),
                          key(row),
                          DocumentNotifications.forced())))
          .toList()
          .forEach(sent -> Topics.get(sent, "queue documents for recomputation"));
    }
    Await.until(REPAIR_TIMEOUT, POLL_INTERVAL, () -> end().isEmpty());
  }

  private byte[] key(RowKey row) {
    List<String> values =
        row.columns(row.sortKey().isEmpty() ? keyNames().size() : Math.max(2, keyNames().size()));
    Map<String, String> fields = new LinkedHashMap<>();
    for (int i = 0; i < values.size(); i++) {
      fields.put(i < keyNames.size() ? keyNames.get(i) : "" + i, values.get(i));
    }
    return JsonValues.write(fields);
  }

  private Map<TopicPartition, Long> ends() {
    return reader.ends(reader.partitions(documents));
  }

  private void awaitGroup(String group, String name) throws InterruptedException {
    if (!Await.until(CATCH_UP_TIMEOUT, POLL_INTERVAL, () -> reader.hasPassed(group, offsets))) {
      throw new IllegalStateException(
          name
              + " has not caught up in "
              + CATCH_UP_TIMEOUT.toMinutes()
              + " minutes; 'byssus describe' shows its status");
    }
  }

  @Override
  public void close() {
    scan.close();
    reader.close();
  }
}
