package io.byssus.changes.binlog;

import com.github.shyiko.mysql.binlog.event.Event;
import com.github.shyiko.mysql.binlog.event.EventType;
import io.debezium.relational.TableId;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Releases the events of each transaction once it has committed. The binlog also contains rows that
 * were rolled back: those of XA transactions, and of transactions that created a temporary table or
 * wrote to a table without transactions.
 */
final class Transactions implements AutoCloseable {
  private final TableTracker tracker;
  private final PreparedTransactions prepared;
  private final ChangeOutput out;
  private final RowEvents rows;
  private final Set<Long> relevantTables = new HashSet<>();
  private TransactionBuffer open;
  private boolean standalone;
  private boolean unknownSavepoint;
  private int index;
  private String xid = "";
  private long skipEvents;
  private int skipRows;

  /**
   * Starts between transactions.
   *
   * @param skipEvents how many events of the first transaction an earlier task has emitted
   * @param skipRows how many rows of the event after those it has emitted
   */
  Transactions(
      TableTracker tracker,
      PreparedTransactions prepared,
      ChangeOutput out,
      long skipEvents,
      int skipRows) {
    this.tracker = tracker;
    this.prepared = prepared;
    this.out = out;
    this.skipEvents = skipEvents;
    this.skipRows = skipRows;
    rows = new RowEvents(tracker, out);
  }

  boolean isOpen() {
    return open != null;
  }

  /** Discards a transaction that has not ended, as the server does after a crash. */
  void abandon() throws IOException {
    if (open != null) {
      open.close();
      open = null;
    }
  }

  /** Acts on the server's report that it failed to log some changes. */
  void incident() throws InterruptedException {
    tracker.suspect(
        id -> true,
        "the database logged an incident event after "
            + out.where()
            + ", which means that its binlog lacks changes");
  }

  /**
   * Starts a transaction after its GTID event.
   *
   * @param standalone whether it is one statement without a COMMIT
   */
  void begin(boolean standalone) throws IOException {
    abandon();
    this.standalone = standalone;
    open = new TransactionBuffer();
    unknownSavepoint = false;
    index = 1;
    relevantTables.clear();
    rows.trim();
  }

  /** Takes the next event of the open transaction. */
  void add(Event next) throws IOException, InterruptedException {
    if (next.getHeader().getEventType() == EventType.HEARTBEAT) {
      // It is not in the binlog, so a later task would count the events differently.
      return;
    }
    RawEvent event = RawEvent.of(next, index++);
    EventType type = event.type();
    if (RawEvent.isRows(type)) {
      if (relevantTables.contains(event.tableNumber())) {
        open.add(event);
      }
    } else if (type == EventType.TABLE_MAP) {
      var table = rows.map(event);
      if (table.isPresent()) {
        relevantTables.add(event.tableNumber());
        open.tables().add(table.get());
        open.add(event);
      }
    } else if (type == EventType.XID) {
      commit(event);
    } else if (RawEvent.isStatement(type)) {
      statement(event);
    } else if (type == EventType.XA_PREPARE) {
      prepare(event);
    }
  }

  private void statement(RawEvent event) throws IOException, InterruptedException {
    var statement = LoggedStatement.of(event);
    switch (statement.kind()) {
      case BEGIN -> standalone = false;
      case COMMIT -> commit(event);
      case ROLLBACK -> {
        open.rollBack();
        commit(event);
      }
      case SAVEPOINT -> open.savepoint(statement.name(), event.index());
      case ROLLBACK_TO -> unknownSavepoint |= !open.rollBackTo(statement.name(), event.index());
      case XA_END -> xid = statement.name();
      case XA_COMMIT -> endPrepared(statement.name(), true, event);
      case XA_ROLLBACK -> endPrepared(statement.name(), false, event);
      default -> {
        if (statement.kind() != LoggedStatement.Kind.HARMLESS) {
          open.add(event);
        }
        if (standalone) {
          commit(event);
        }
      }
    }
  }

  private void commit(RawEvent last) throws IOException, InterruptedException {
    if (unknownSavepoint) {
      // It is not known which rows were rolled back, so none is emitted.
      open.rollBack();
    }
    open.read(
        event -> {
          if (event.type() == EventType.TABLE_MAP) {
            rows.map(event);
          } else if (event.index() >= skipEvents) {
            out.at(event);
            release(event, event.index() == skipEvents ? skipRows : 0, last);
          }
        });
    if (open.hasRollback()) {
      out.at(last);
      tracker.suspect(
          id -> open.tables().contains(id) && (unknownSavepoint || !canRollBack(id)),
          "capture cannot determine which changes to this table the transaction at "
              + out.where()
              + " rolled back");
    }
    open.close();
    end(last);
  }

  private boolean canRollBack(TableId table) {
    return tracker.newest(table).map(d -> d.engine().equals("INNODB")).orElse(false);
  }

  private void release(RawEvent event, int skippedRows, RawEvent last) throws InterruptedException {
    if (RawEvent.isRows(event.type())) {
      rows.rows(event, skippedRows);
    } else {
      var statement = LoggedStatement.of(event);
      ColumnStatements.report(statement, !standalone, tracker, out);
      tracker.apply(statement, out.position(last.end()));
    }
  }

  private void prepare(RawEvent event) throws IOException, InterruptedException {
    boolean onePhase = event.body()[0] != 0;
    if (onePhase) {
      commit(event);
      return;
    }
    // Without an entry, the end of the transaction makes all tables suspect.
    if (unknownSavepoint) {
      open.close();
    } else {
      prepared.add(xid, open);
    }
    end(event);
  }

  private void endPrepared(String name, boolean commits, RawEvent last)
      throws IOException, InterruptedException {
    out.at(last);
    Optional<TransactionBuffer> events = prepared.events(name);
    if (commits && events.isPresent()) {
      events
          .get()
          .read(
              event -> {
                if (event.type() == EventType.TABLE_MAP) {
                  rows.map(event);
                } else {
                  release(event, RowEvents.UNCOUNTED, last);
                }
              });
    } else if (commits || !prepared.contains(name)) {
      // Releases up to format 2 emitted rows at PREPARE, so an unknown rollback matters too.
      tracker.suspect(
          prepared.tables(name),
          "XA transaction %s ended at %s and was prepared before this capture task started, so the rows that it changed may be missing or wrong"
              .formatted(name, out.where()));
    }
    open.close();
    end(last);
    prepared.remove(name);
  }

  private void end(RawEvent last) throws InterruptedException {
    open = null;
    skipEvents = 0;
    skipRows = 0;
    out.commit(last);
  }

  @Override
  public void close() throws IOException {
    abandon();
  }
}
