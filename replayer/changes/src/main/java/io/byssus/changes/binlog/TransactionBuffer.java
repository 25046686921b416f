package io.byssus.changes.binlog;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.debezium.relational.TableId;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Holds the events of a transaction until its outcome is known. Beyond {@link #MAX_MEMORY_BYTES}
 * they move to a temporary file, which the operating system removes when it is closed.
 */
final class TransactionBuffer implements AutoCloseable {
  static final int MAX_MEMORY_BYTES = 4 << 20;

  /** The binlog does not show released savepoints, so the oldest ones are forgotten. */
  private static final int MAX_SAVEPOINTS = 50_000;

  private static final int EVENT_OVERHEAD_BYTES = 80;

  /** Receives events in their order. */
  interface Reader {
    void accept(RawEvent event) throws InterruptedException;
  }

  private final List<RawEvent> events = new ArrayList<>();
  private final Set<TableId> tables = new HashSet<>();
  private final Map<String, Integer> savepoints = new LinkedHashMap<>();
  private final RangeSet<Integer> rolledBack = TreeRangeSet.create();
  private long memoryBytes;
  private FileChannel file;
  private int spilled;
  private boolean hasStatements;

  void add(RawEvent event) throws IOException {
    events.add(event);
    hasStatements |= RawEvent.isStatement(event.type());
    memoryBytes += event.body().length + EVENT_OVERHEAD_BYTES;
    if (memoryBytes > MAX_MEMORY_BYTES) {
      spill();
    }
  }

  /** The tables that have a table map in the transaction; the caller adds them. */
  Set<TableId> tables() {
    return tables;
  }

  boolean hasStatements() {
    return hasStatements;
  }

  boolean hasRollback() {
    return !rolledBack.isEmpty();
  }

  long memoryBytes() {
    return memoryBytes;
  }

  void savepoint(String name, int index) {
    savepoints.remove(name);
    savepoints.put(name, index);
    if (savepoints.size() > MAX_SAVEPOINTS) {
      savepoints.remove(savepoints.keySet().iterator().next());
    }
  }

  /**
   * Discards the rows between a savepoint and an event.
   *
   * @return false if the savepoint is unknown; nothing is discarded then
   */
  boolean rollBackTo(String savepoint, int index) {
    Integer from = savepoints.get(savepoint);
    if (from != null) {
      rolledBack.add(Range.closed(from, index));
    }
    return from != null;
  }

  /** Discards all rows. Statements stay: they may have changed tables without transactions. */
  void rollBack() {
    rolledBack.add(Range.all());
  }

  /** Moves the events from memory to the file. */
  void spill() throws IOException {
    if (file == null) {
      file =
          FileChannel.open(
              Files.createTempFile("byssus-transaction-", null),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
    }
    var out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
    for (RawEvent event : events) {
      event.write(out);
    }
    out.flush();
    spilled += events.size();
    events.clear();
    memoryBytes = 0;
  }

  /** Passes on all events except the rows that were rolled back. */
  void read(Reader reader) throws IOException, InterruptedException {
    if (file != null) {
      var in =
          new DataInputStream(new BufferedInputStream(Channels.newInputStream(file.position(0))));
      for (int i = 0; i < spilled; i++) {
        pass(RawEvent.read(in), reader);
      }
    }
    for (RawEvent event : events) {
      pass(event, reader);
    }
  }

  private void pass(RawEvent event, Reader reader) throws InterruptedException {
    if (rolledBack.isEmpty()
        || !RawEvent.isRows(event.type())
        || !rolledBack.contains(event.index())) {
      reader.accept(event);
    }
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
