package io.byssus.changes.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.changes.postgres.TableDefinition.Column;
import io.byssus.keys.TableName;
import io.byssus.tables.postgres.PostgresType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.connect.errors.ConnectException;

/** Decodes version 1 of the logical replication protocol, which sends committed transactions. */
final class Pgoutput {
  /** From 1970 to 2000, where PostgreSQL's times start. */
  private static final long EPOCH_MILLIS = 946_684_800_000L;

  /**
   * A committed transaction.
   *
   * @param lsn the start of its commit record
   * @param micros the commit time
   */
  record Transaction(long lsn, long micros, int xid) {
    long millis() {
      return EPOCH_MILLIS + micros / 1000;
    }
  }

  /**
   * A table as it was when a change was made.
   *
   * @param identity the columns of the replica identity; all columns if that is FULL
   */
  record Relation(
      long oid, TableName name, boolean fullIdentity, List<Column> columns, Set<String> identity) {}

  enum Kind {
    INSERT,
    UPDATE,
    DELETE,
    TRUNCATE
  }

  /**
   * A change of a row, or the truncation of a table.
   *
   * @param index how many changes precede it in the transaction
   * @param row how many of those concern the same table
   * @param partition the partition's OID if this is its first change on this connection, else 0
   * @param old the previous values of the replica identity; null if they are not in the WAL
   * @param oldIsFull whether {@code old} is known to contain all columns
   * @param values the new values; null unless the change is an insert or an update
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Event(
      Transaction transaction,
      long index,
      int row,
      Kind kind,
      Relation relation,
      long partition,
      String[] old,
      boolean oldIsFull,
      String[] values) {}

  private final Map<Long, Relation> relations = new HashMap<>();
  private final Map<Long, PostgresType> types = new HashMap<>();
  private final Map<Long, Integer> rows = new HashMap<>();

  /** By root and partition, the replica identities of described partitions that are not FULL. */
  private final Map<Long, Map<Long, Set<String>>> partialIdentities = new HashMap<>();

  private Transaction transaction;
  private long index;
  private long described;
  private long end;

  /** The transaction that is being received; null between transactions. */
  Transaction transaction() {
    return transaction;
  }

  /** The end of the last complete transaction's commit record. */
  long end() {
    return end;
  }

  /** Decodes one message. */
  void decode(ByteBuffer message, Consumer<Event> events) {
    char type = (char) message.get();
    switch (type) {
      case 'B' -> {
        transaction = new Transaction(message.getLong(), message.getLong(), message.getInt());
        index = 0;
        rows.clear();
      }
      case 'C' -> {
        // The flags and the start of the commit record come first.
        end = message.getLong(message.position() + 1 + Long.BYTES);
        transaction = null;
      }
      case 'Y' -> {
        long oid = oid(message);
        // The message names the base type of a domain, and omits the schema pg_catalog.
        types.put(
            oid,
            text(message).isEmpty() ? PostgresType.ofBuiltIn(text(message)) : PostgresType.OTHER);
      }
      case 'R' -> relation(message);
      case 'I' -> events.accept(change(Kind.INSERT, message));
      case 'U' -> events.accept(change(Kind.UPDATE, message));
      case 'D' -> events.accept(change(Kind.DELETE, message));
      case 'T' -> {
        int count = message.getInt();
        message.get();
        described = 0;
        for (int i = 0; i < count; i++) {
          events.accept(event(Kind.TRUNCATE, oid(message), null, null));
        }
      }
      // The origin of a transaction that was itself replicated makes no difference.
      case 'O' -> {}
      default -> throw new ConnectException("pgoutput sent a message of unknown type " + type);
    }
  }

  private void relation(ByteBuffer message) {
    long oid = oid(message);
    var name = new TableName(text(message), text(message));
    boolean full = message.get() == 'f';
    List<Column> columns = new ArrayList<>();
    Set<String> identity = new HashSet<>();
    for (int i = message.getShort(); i > 0; i--) {
      boolean isIdentity = (message.get() & 1) != 0;
      String column = text(message);
      long type = oid(message);
      message.getInt();
      columns.add(new Column(column, types.getOrDefault(type, PostgresType.of(type)), false));
      if (isIdentity) {
        identity.add(column);
      }
    }
    relations.put(oid, new Relation(oid, name, full, columns, identity));
    described = oid;
  }

  private Event change(Kind kind, ByteBuffer message) {
    long oid = oid(message);
    String[] old = null;
    String[] values = null;
    while (message.hasRemaining()) {
      if (message.get() == 'N') {
        values = tuple(message);
      } else {
        old = tuple(message);
      }
    }
    return event(kind, oid, old, values);
  }

  private Event event(Kind kind, long oid, String[] old, String[] values) {
    // A partition is described after its root, although its changes refer to the root.
    long partition = described == oid ? 0 : described;
    described = 0;
    if (partition != 0) {
      Relation part = relations.get(partition);
      partialIdentities
          .computeIfAbsent(oid, root -> new HashMap<>())
          .compute(partition, (same, earlier) -> part.fullIdentity ? null : part.identity);
    }
    int row = rows.merge(oid, 1, Integer::sum) - 1;
    Relation relation = relations.get(oid);
    boolean full = old != null && isFull(relation, old);
    return new Event(transaction, index++, row, kind, relation, partition, old, full, values);
  }

  /**
   * A change does not name its partition, and has NULL outside that partition's replica identity.
   * So if some partitions are not FULL, only a value outside their identities shows a full row.
   */
  private boolean isFull(Relation relation, String[] old) {
    Collection<Set<String>> partial =
        partialIdentities.getOrDefault(relation.oid, Map.of()).values();
    return relation.fullIdentity
        && (partial.isEmpty()
            || IntStream.range(0, old.length)
                .filter(i -> old[i] != null)
                .mapToObj(i -> relation.columns.get(i).name())
                .anyMatch(column -> partial.stream().noneMatch(key -> key.contains(column))));
  }

  private static String[] tuple(ByteBuffer message) {
    var values = new String[message.getShort()];
    for (int i = 0; i < values.length; i++) {
      byte form = message.get();
      if (form == 'u') {
        values[i] = RowLayout.UNCHANGED;
      } else if (form == 't') {
        values[i] = text(message, message.getInt());
      }
    }
    return values;
  }

  private static long oid(ByteBuffer message) {
    return Integer.toUnsignedLong(message.getInt());
  }

  private static String text(ByteBuffer message) {
    int length = 0;
    while (message.get(message.position() + length) != 0) {
      length++;
    }
    String text = text(message, length);
    message.get();
    return text;
  }

  private static String text(ByteBuffer message, int length) {
    var bytes = new byte[length];
    message.get(bytes);
    return new String(bytes, UTF_8);
  }
}
