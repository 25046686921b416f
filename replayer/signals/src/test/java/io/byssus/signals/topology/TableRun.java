package io.byssus.signals.topology;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.signals.epochs.Draft;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One definition, and the tables that its results come to. */
final class TableRun implements AutoCloseable {
  static final long BEGIN_MS = 1_700_000_000_000L;

  final ChainRun chain;
  private final String topic;
  private final boolean gated;
  private final List<Map<String, String>> tables =
      List.of(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
  private long nowMs = BEGIN_MS;

  TableRun(String kind, String spec, Path state, int budget, boolean gated) {
    String yaml =
        "{apiVersion: byssus/v1, kind: %s, metadata: {name: test}, spec: {%s}}"
            .formatted(kind, spec);
    this.chain = new ChainRun(yaml, state, budget, gated);
    this.topic = spec.contains("Aggregate/up") ? "Aggregate.up" : "shop.rows";
    this.gated = gated;
  }

  /** Writes a row, or deletes it if {@code row} is null. */
  void write(int id, String row) {
    String json = row == null ? null : row.replace('\'', '"');
    nowMs += 1_000;
    chain
        .trial("test")
        .add(
            topic,
            topic.equals("shop.rows")
                ? TableLog.change(row == null ? "d" : "u", id, json, nowMs)
                : TableLog.result(id, json, nowMs));
  }

  /** Writes the record with which capture replaced a whole row up to release 5. */
  void writeTooLarge(int id, int bytes) {
    byte[] value = ("{\"op\":\"u\",\"after\":null,\"too_large\":" + bytes + "}").getBytes(UTF_8);
    nowMs += 1_000;
    chain.trial("test").add(topic, TableLog.record(TableLog.key(id), value, nowMs));
  }

  /** The values of a table by partition key, with ERROR for each error value. */
  Map<String, String> table(int number) {
    TopologyTrial trial = chain.trial("test");
    trial.reach(gated ? Long.MIN_VALUE : nowMs + 100);
    if (gated) {
      trial
          .drafts()
          .forEach(
              one ->
                  apply(
                      Draft.table(one.headers()), TableRecordReader.read(one.key(), one.value())));
    } else {
      trial.changes(number).forEach(change -> apply(number, change.record()));
    }
    return tables.get(number);
  }

  private void apply(int table, TableRecord record) {
    if (record instanceof TableRecord.Written row) {
      tables
          .get(table)
          .put(
              row.key().partitionKey(),
              row.row()
                  .toStringUtf8()
                  .replaceAll("\\{\"byssus_error\":\\{[^}]*}}", "ERROR")
                  .replaceAll("\"(end|until)\":\"[^\"]*\",?|\"open\":\\w+,|\"", "")
                  .replace(",}", "}"));
    } else {
      tables.get(table).remove(((TableRecord.Deleted) record).key().partitionKey());
    }
  }

  void markFailures(boolean marks) {
    chain.trial("test").markFailures(marks);
  }

  List<String> problems() {
    return chain.trial("test").problems();
  }

  @Override
  public void close() {
    chain.close();
  }
}
