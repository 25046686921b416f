package io.byssus.changes.database;

import io.byssus.keys.TableName;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.StaleColumns;
import io.byssus.tables.origin.DatabaseException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;

/**
 * The committed changes of a database in commit order. Records are {@link RowChange}s, {@link
 * StreamMark}s, {@link TableNotice}s and {@link ColumnNotice}s. If the database has one log, a
 * {@link CommitMark} follows the changes and table notices of each transaction. A record of another
 * source partition only stores state. Without a stored offset, a stream starts at the end of the
 * database's log and names its tables, whose rows are then read by {@link #copy}. The life cycle is
 * that of a Kafka Connect source task. Not thread-safe.
 */
public interface ChangeStream {
  /** The connector setting that names the kind of database; absent for MariaDB and MySQL. */
  String ORIGIN = "byssus.origin";

  /** The connector setting with the cluster's tag; absent for generations before format 4. */
  String CLUSTER_TAG = "byssus.cluster.tag";

  /**
   * A key of every offset before {@link StreamMark#started}, and of no later one. No stream resumes
   * from such an offset.
   */
  String SNAPSHOT = "snapshot";

  /** The pause between attempts to reach a database that is unreachable. */
  Duration RECONNECT_PAUSE = Duration.ofSeconds(1);

  /** The source partition of a stream's records and of its stored offset. */
  static Map<String, String> partition(Map<String, String> config) {
    return Map.of("server", config.get("topic.prefix"));
  }

  /**
   * The key of other state that is stored with the offsets of a stream. It is sorted, because Kafka
   * Connect compares keys as JSON text, and the order of {@code Map.of} differs between JVMs.
   */
  static NavigableMap<String, Object> partition(Map<String, ?> stream, String name, String value) {
    var key = new TreeMap<String, Object>(stream);
    key.put(name, value);
    return key;
  }

  /** The topics that a connector writes. */
  static ChangeTopics topics(Map<String, String> config) {
    return new ChangeTopics(config.get("topic.prefix") + ".");
  }

  /** Supplies the stored offset, if there is one. */
  void initialize(SourceTaskContext context);

  /** Connects and starts reading. */
  void start(Map<String, String> config);

  /** Returns the next records; null or empty if there are none yet. */
  List<SourceRecord> poll() throws InterruptedException;

  /** Disconnects. May be called after a failed start. */
  void stop();

  /** Whether a stream can resume from this offset of a record. */
  boolean isResumable(Map<String, ?> offset);

  /** Called after all records that were returned so far are committed in Kafka. */
  default void committed() {}

  /** Whether the connection was lost and the database is still unreachable. */
  boolean isAway();

  /** Describes what has blocked the stream for some time, with the next step. */
  default Optional<String> waitingFor() {
    return Optional.empty();
  }

  /** What the stream has found that is allowed, but may be unexpected. */
  default List<String> warnings() {
    return List.of();
  }

  /** Whether the table and its definition are known at the position that the stream has read. */
  boolean isKnown(TableName table);

  /**
   * A time before which all changes have been returned, in milliseconds since 1970 UTC. It is empty
   * if the time of the latest change is such a time.
   */
  default OptionalLong capturedUntil() {
    return OptionalLong.empty();
  }

  /** Queries the end of the database's log; empty if the origin has no single log. */
  default Optional<LogEnd> end() throws DatabaseException {
    return Optional.empty();
  }

  /**
   * As {@link #end}, but repeated calls leave an idle database idle. It may precede asynchronous
   * commits.
   */
  default Optional<LogEnd> passiveEnd() throws DatabaseException {
    return end();
  }

  /** Whether changes of a table may have been skipped without a {@link TableNotice} so far. */
  default boolean isSkipping(TableName table) {
    return false;
  }

  /**
   * Whether a table may receive cascades that the stream cannot detect, because the foreign keys on
   * their way are unreadable. Its {@link TableNotice} is queued before this becomes false again.
   */
  default boolean missesCascades(TableName table) {
    return false;
  }

  /** Queries which of some tables have had DDL that no record has reported so far. */
  default Set<TableName> unreportedDdl(Collection<TableName> tables) throws DatabaseException {
    return Set.of();
  }

  /**
   * The columns in which returned rows of a table may be newer than the last {@link CommitMark},
   * even with their {@linkplain RowChange#logged logged values}.
   */
  default StaleColumns ahead(TableName table) {
    return StaleColumns.NONE;
  }

  /** Opens a copy of a table while the stream continues; empty if the table does not exist now. */
  Optional<TableCopy> copy(CopyRequest request) throws DatabaseException;
}
