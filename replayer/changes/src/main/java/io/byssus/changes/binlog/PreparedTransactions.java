package io.byssus.changes.binlog;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.byssus.changes.database.ChangeStream;
import io.debezium.relational.TableId;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/**
 * The XA transactions between their PREPARE and their end. Their events are held only by the task
 * that read them. The names of their tables are stored with the offsets, so that a later task can
 * read those tables again if the transaction commits.
 */
final class PreparedTransactions implements AutoCloseable {
  private static final String FIELD = "transactions";
  private static final String ANY_TABLE = "*";
  private static final ObjectMapper JSON = new ObjectMapper();

  private final ChangeOutput out;
  private final Map<String, Object> key;
  private final Map<String, List<String>> tables = new TreeMap<>();
  private final Map<String, TransactionBuffer> held = new HashMap<>();

  PreparedTransactions(ChangeOutput out, OffsetStorageReader offsets) throws IOException {
    this.out = out;
    key = ChangeStream.partition(out.partition(), "xa", "prepared");
    Map<String, Object> stored = offsets.offset(key);
    if (stored != null && stored.get(FIELD) instanceof String text) {
      tables.putAll(JSON.readValue(text, new TypeReference<Map<String, List<String>>>() {}));
    }
  }

  /** Takes ownership of a transaction's events; called before the offset passes its PREPARE. */
  void add(String xid, TransactionBuffer events) throws IOException, InterruptedException {
    long inMemory = held.values().stream().mapToLong(TransactionBuffer::memoryBytes).sum();
    TransactionBuffer replaced = held.put(xid, events);
    if (replaced != null) {
      replaced.close();
    }
    if (inMemory + events.memoryBytes() > TransactionBuffer.MAX_MEMORY_BYTES) {
      events.spill();
    }
    tables.put(
        xid,
        events.hasStatements()
            ? List.of(ANY_TABLE)
            : events.tables().stream().map(TableId::toString).toList());
    store();
  }

  /** The events of a transaction, if this task has read them. */
  Optional<TransactionBuffer> events(String xid) {
    return Optional.ofNullable(held.get(xid));
  }

  /** Whether any task has seen the transaction's PREPARE. */
  boolean contains(String xid) {
    return tables.containsKey(xid);
  }

  /** The tables that a transaction may have changed. */
  Predicate<TableId> tables(String xid) {
    List<String> names = tables.getOrDefault(xid, List.of(ANY_TABLE));
    return id -> names.contains(ANY_TABLE) || names.contains(id.toString());
  }

  /** Forgets a transaction; called after the offset has passed its end. */
  void remove(String xid) throws IOException, InterruptedException {
    TransactionBuffer events = held.remove(xid);
    if (events != null) {
      events.close();
    }
    if (tables.remove(xid) != null) {
      out.heartbeat();
      store();
    }
  }

  /**
   * Forgets the transactions of earlier tasks, and marks their tables as suspect. Call it before
   * any event is read, if a release up to format 2 has moved the offset: that release ignores these
   * entries and XA COMMIT, so it may have passed a commit whose rows no task has emitted.
   */
  void discard(TableTracker tracker) throws IOException, InterruptedException {
    if (tables.isEmpty()) {
      return;
    }
    for (String xid : tables.keySet()) {
      tracker.suspect(
          tables(xid),
          "XA transaction "
              + xid
              + " may have committed while an earlier Byssus release ran capture, so its rows may"
              + " be missing");
    }
    tables.clear();
    store();
  }

  private void store() throws IOException, InterruptedException {
    out.store(key, Map.of(FIELD, JSON.writeValueAsString(tables)));
  }

  @Override
  public void close() throws IOException {
    for (TransactionBuffer events : held.values()) {
      events.close();
    }
  }
}
