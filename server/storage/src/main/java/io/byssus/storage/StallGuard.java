package io.byssus.storage;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Fails the writes and flushes that wait for background work which cannot succeed. After a
 * compaction has filled the disk, RocksDB blocks them instead of failing them, so their replica
 * would neither halt nor close, and would keep an apply thread from other replicas. Thread-safe.
 */
final class StallGuard {
  static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(3).toNanos();

  /** A call of a database that can block. */
  interface Blocking {
    void run() throws RocksDBException;
  }

  private static final class Call {
    private final RocksDB db;
    private final long beginNanos = System.nanoTime();
    private boolean ended;
    private boolean aborted;

    Call(RocksDB db) {
      this.db = db;
    }

    synchronized void abortIfStalled() throws RocksDBException {
      if (!ended
          && System.nanoTime() - beginNanos > TIMEOUT_NANOS
          && db.getLongProperty("rocksdb.background-errors") > 0) {
        aborted = true;
        db.cancelAllBackgroundWork(false);
      }
    }

    /** Returns whether the call was aborted. The database may be closed afterwards. */
    synchronized boolean end() {
      ended = true;
      return aborted;
    }
  }

  private final Set<Call> calls = ConcurrentHashMap.newKeySet();

  /** Runs a call. If that is aborted, the database can be read, but must be opened again. */
  void run(RocksDB db, Blocking blocking) throws RocksDBException {
    Call call = new Call(db);
    calls.add(call);
    try {
      blocking.run();
    } catch (RocksDBException e) {
      if (!call.end()) {
        throw e;
      }
    } finally {
      call.end();
      calls.remove(call);
    }
    if (call.end()) {
      throw new RocksDBException("its flushes or compactions fail; the disk is probably full");
    }
  }

  /** Aborts the calls that have stalled. */
  void check() throws RocksDBException {
    for (Call call : calls) {
      call.abortIfStalled();
    }
  }
}
