package io.byssus.changes.source;

import com.google.common.collect.Sets;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.model.Formats;
import io.byssus.tables.CaptureJson;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.Cut;
import io.byssus.tables.MissingColumns;
import io.byssus.tables.Probe;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.StaleColumns;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.SourceRecord;

/** Makes the records of the tables' topics. For one thread. */
final class TopicRecords {
  /**
   * A position that is committed with a record.
   *
   * @param source whose, in Kafka Connect's words a partition of the source
   * @param offset where it is to go on
   */
  record Position(Map<String, ?> source, Map<String, ?> offset) {}

  private final TableTopics topics;
  private final Function<TableName, Set<String>> missing;
  private final IntSupplier format;
  private Position reported;

  /**
   * @param missing returns the columns that a table had earlier, and no longer has
   * @param format returns the cluster format, which can rise while a task runs
   */
  TopicRecords(TableTopics topics, Function<TableName, Set<String>> missing, IntSupplier format) {
    this.format = format;
    this.missing = missing;
    this.topics = topics;
  }

  /**
   * Adds a row's change, and for a delete the tombstone that lets compaction end the key. A row
   * that still exists in the log gets its tombstone with the logged deletion.
   *
   * @return how many bytes the change has
   */
  int row(Change change, Position position, List<SourceRecord> records) {
    return row(change, Set.of(), position, records);
  }

  /** The same for a row that lacks columns which no notice has reported as missing yet. */
  int row(Change change, Set<String> lacking, Position position, List<SourceRecord> records) {
    TableName table = change.source().table();
    RowKey rowKey = change.row().key();
    String topic = topics.topic(table);
    int partition = rowKey.partition(topics.partitions());
    byte[] json = change.row().keyJson();
    boolean shrinks = change.isOversized() && format.getAsInt() >= Formats.LARGE_VALUES;
    byte[] value = (shrinks ? change.withoutLargeValues() : change).json();
    Set<String> absent = Sets.union(missing.apply(table), lacking);
    records.add(marked(record(topic, partition, json, value, position), absent));
    if (change.row().columns() == null && change.source().logged() == null) {
      records.add(marked(record(topic, partition, json, null, position), absent));
    }
    return value.length;
  }

  /** Adds a record of no table, for its position. */
  void position(Position position, List<SourceRecord> records) {
    records.add(record(topics.positions(), 0, null, new byte[0], position));
  }

  /** As {@link #position}, unless the stream has not moved since its last heartbeat or commit. */
  void heartbeat(Position position, List<SourceRecord> records) {
    if (!position.equals(reported)) {
      reported = position;
      position(position, records);
    }
  }

  /** As {@link #position}, but moves the last record to the position if it is the stream's. */
  void advance(Position position, List<SourceRecord> records) {
    reported = position;
    int last = records.size() - 1;
    if (last >= 0 && records.get(last).sourcePartition().equals(position.source())) {
      records.set(last, copy(records.get(last), position));
    } else {
      position(position, records);
    }
  }

  boolean hasTopic(TableName table) {
    return topics.tables().contains(table);
  }

  /** Adds a cut. */
  void cut(Cut cut, Position position, List<SourceRecord> records) {
    records.add(record(topics.cuts(), 0, null, cut.toJson(), position));
  }

  /** Adds the response to a probe. */
  void respond(Probe.Response response, Position position, List<SourceRecord> records) {
    records.add(record(topics.positions(), 0, null, CaptureJson.write(response), position));
  }

  /**
   * Adds to every partition that the table cannot be read. Its rows stay.
   *
   * @param abandonsSnapshot whether readers may be waiting for the end of a snapshot
   */
  void interrupted(
      TableName table, boolean abandonsSnapshot, Position position, List<SourceRecord> records) {
    if (hasTopic(table)) {
      watermark(table, ControlRecords.INTERRUPTED, position, records);
      if (abandonsSnapshot) {
        var begin = Collections.nCopies(topics.partitions(), 0L);
        endOfSnapshot(table, begin, List.of(), "", position, records);
      }
    }
  }

  /** Adds to every partition that the table was emptied. */
  void truncated(
      TableName table, long commitMillis, Position position, List<SourceRecord> records) {
    // A table that is left out must not get a topic: sinks would wait for its snapshot.
    if (topics.tables().contains(table)) {
      byte[] value = ControlRecords.truncated(commitMillis);
      records.addAll(sweep(table, ControlRecords.truncated(), p -> value, position));
    }
  }

  /**
   * Adds to every partition that a snapshot has ended.
   *
   * @param begin where each partition ended when it began
   * @param schemaDigest empty if the snapshot was abandoned
   */
  void endOfSnapshot(
      TableName table,
      List<Long> begin,
      List<String> partitionKeys,
      String schemaDigest,
      Position position,
      List<SourceRecord> records) {
    records.addAll(
        sweep(
            table,
            ControlRecords.endOfSnapshotKey(partitionKeys),
            p -> ControlRecords.endOfSnapshot(begin.get(p), partitionKeys, schemaDigest),
            position));
  }

  /** As {@link #endOfSnapshot}, for a snapshot of a whole table that only some columns needed. */
  void endOfMigration(
      TableName table,
      List<Long> begin,
      StaleColumns stale,
      String schemaDigest,
      Position position,
      List<SourceRecord> records) {
    List<String> columns = stale.names().stream().sorted().toList();
    records.addAll(
        sweep(
            table,
            ControlRecords.endOfSnapshotKey(List.of()),
            p -> ControlRecords.endOfMigration(begin.get(p), columns, schemaDigest),
            position));
  }

  /** Adds to every partition that everything before a request stands before it. */
  void watermark(TableName table, String text, Position position, List<SourceRecord> records) {
    byte[] value = ControlRecords.watermark(text);
    records.addAll(everywhere(table, ControlRecords.watermarkKey(), p -> value, position));
  }

  /** Adds the watermark of a request, if any, for a table that is left out or gone. */
  void watermarkOfUncaptured(
      TableName table, SnapshotRequest request, Position position, List<SourceRecord> records) {
    if (!request.watermark().isEmpty() && hasTopic(table)) {
      watermark(table, request.watermark(), position, records);
    }
  }

  /**
   * Adds the last record once more, with another position: a record commits one alone, and saying
   * twice that a snapshot has ended changes nothing.
   */
  static void commit(Position position, List<SourceRecord> records) {
    records.add(copy(records.get(records.size() - 1), position));
  }

  /** Adds fields to the last offset of a source partition, which is the one that is committed. */
  static void extend(Map<String, ?> source, Map<String, ?> fields, List<SourceRecord> records) {
    for (int i = records.size() - 1; i >= 0 && !fields.isEmpty(); i--) {
      SourceRecord last = records.get(i);
      if (last.sourcePartition().equals(source)) {
        Map<String, Object> offset = new HashMap<>(last.sourceOffset());
        offset.putAll(fields);
        records.set(i, copy(last, new Position(source, offset)));
        return;
      }
    }
  }

  /** Counts the changes of rows among some records. */
  static long changes(List<SourceRecord> records) {
    return records.stream()
        .filter(r -> ControlRecords.isChange((byte[]) r.key(), (byte[]) r.value()))
        .count();
  }

  private static SourceRecord copy(SourceRecord r, Position position) {
    SourceRecord copy =
        record(r.topic(), r.kafkaPartition(), (byte[]) r.key(), (byte[]) r.value(), position);
    r.headers().forEach(copy.headers()::add);
    return copy;
  }

  /** Adds a request for a snapshot of a table, with a key of {@link RequestReader}. */
  void request(TableName table, String key, Position position, List<SourceRecord> records) {
    request(new SnapshotRequest(Optional.of(table), List.of()), key, position, records);
  }

  /** Adds a request for the rows of a cascade or for a postponed watermark. */
  void cascade(SnapshotRequest request, Position position, List<SourceRecord> records) {
    request(request, RequestReader.CASCADE, position, records);
  }

  /** Adds any request, for this source itself. */
  void request(SnapshotRequest request, String key, Position position, List<SourceRecord> records) {
    byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
    records.add(record(topics.requests(), 0, bytes, request.toJson(), position));
  }

  /** A control record that removes rows, which a reader that has skipped rows must skip too. */
  private List<SourceRecord> sweep(
      TableName table, byte[] key, IntFunction<byte[]> value, Position position) {
    List<SourceRecord> records = everywhere(table, key, value, position);
    records.forEach(record -> marked(record, missing.apply(table)));
    return records;
  }

  private static SourceRecord marked(SourceRecord record, Set<String> missing) {
    if (!missing.isEmpty()) {
      record.headers().addString(MissingColumns.HEADER, MissingColumns.text(missing));
    }
    return record;
  }

  private List<SourceRecord> everywhere(
      TableName table, byte[] key, IntFunction<byte[]> value, Position position) {
    String topic = topics.topic(table);
    List<SourceRecord> records = new ArrayList<>();
    for (int p = 0; p < topics.partitions(); p++) {
      records.add(record(topic, p, key, value.apply(p), position));
    }
    return records;
  }

  private static SourceRecord record(
      String topic, int partition, byte[] key, byte[] value, Position position) {
    return new SourceRecord(
        position.source,
        position.offset,
        topic,
        partition,
        Schema.OPTIONAL_BYTES_SCHEMA,
        key,
        Schema.OPTIONAL_BYTES_SCHEMA,
        value);
  }
}
