package io.byssus.changes.binlog;

import com.github.luben.zstd.ZstdInputStream;
import com.github.shyiko.mysql.binlog.event.Event;
import com.github.shyiko.mysql.binlog.event.EventHeaderV4;
import com.github.shyiko.mysql.binlog.event.EventType;
import com.github.shyiko.mysql.binlog.event.FormatDescriptionEventData;
import com.github.shyiko.mysql.binlog.event.GtidEventData;
import com.github.shyiko.mysql.binlog.event.MariadbGtidEventData;
import com.github.shyiko.mysql.binlog.event.TransactionPayloadEventData;
import com.github.shyiko.mysql.binlog.event.deserialization.ChecksumType;
import com.github.shyiko.mysql.binlog.event.deserialization.EventDeserializer;
import com.github.shyiko.mysql.binlog.event.deserialization.NullEventDataDeserializer;
import com.github.shyiko.mysql.binlog.io.ByteArrayInputStream;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.function.Consumer;

/**
 * Gives MySQL's binlog the structure of MariaDB's, so that one reader serves both. Every
 * transaction or single statement starts with one {@code MARIADB_GTID} event, which replaces
 * MySQL's GTID event and its {@code BEGIN} or {@code XA START}. Compressed transactions are
 * unpacked. Not thread-safe.
 */
final class MySqlEvents {
  /** The start of a transaction, with MariaDB's flags. */
  static final class Begin extends MariadbGtidEventData {
    private static final long serialVersionUID = 1;

    private final String gtid;

    private Begin(String gtid, int flags) {
      this.gtid = gtid;
      setFlags(flags);
    }

    /** Null if the transaction has no GTID, or one with a tag. */
    String gtid() {
      return gtid;
    }
  }

  private static final int PREPARED_XA = 64;
  private static final int COMPLETED_XA = 128;
  private static final int COMPRESSION_FIELD = 2;
  private static final int ZSTD = 0;

  private final Consumer<Event> next;
  private EventDeserializer events;
  private ChecksumType checksum = ChecksumType.NONE;
  private Event gtid;

  MySqlEvents(Consumer<Event> next) {
    this.next = next;
  }

  /** Sets the deserializer of the connection, which also reads compressed events. */
  void readWith(EventDeserializer events) {
    this.events = events;
    // The library's deserializer would unpack a whole transaction into memory.
    events.setEventDataDeserializer(EventType.TRANSACTION_PAYLOAD, MySqlEvents::payload);
    // Positions contain no GTIDs with tags.
    events.setEventDataDeserializer(EventType.GTID_TAGGED, new NullEventDataDeserializer());
    events.setEventDataDeserializer(EventType.PREVIOUS_GTIDS, new NullEventDataDeserializer());
  }

  void accept(Event event) throws IOException {
    switch (event.getHeader().getEventType()) {
      case GTID, ANONYMOUS_GTID, GTID_TAGGED -> gtid = event;
      case TRANSACTION_PAYLOAD -> unpack(event);
      case FORMAT_DESCRIPTION -> {
        checksum = event.<FormatDescriptionEventData>getData().getChecksumType();
        next.accept(event);
      }
      default -> {
        if (gtid == null || !begin(event)) {
          next.accept(event);
        }
      }
    }
  }

  /** Emits the start of a transaction; returns whether that replaces its first event. */
  private boolean begin(Event first) {
    String sql =
        first.getHeader().getEventType() == EventType.QUERY
            ? LoggedStatement.of(RawEvent.of(first, 0)).text()
            : "";
    boolean replaced = sql.equals("BEGIN") || sql.startsWith("XA START");
    int flags;
    if (sql.startsWith("XA ")) {
      flags = replaced ? PREPARED_XA : COMPLETED_XA | MariadbGtidEventData.FL_STANDALONE;
    } else if (sql.endsWith(" START TRANSACTION")) {
      // CREATE TABLE ... SELECT, followed by its rows.
      flags = MariadbGtidEventData.FL_DDL;
    } else {
      flags = replaced ? 0 : MariadbGtidEventData.FL_DDL | MariadbGtidEventData.FL_STANDALONE;
    }
    EventHeaderV4 header = gtid.getHeader();
    header.setEventType(EventType.MARIADB_GTID);
    String id =
        gtid.getData() instanceof GtidEventData data ? data.getMySqlGtid().toString() : null;
    gtid = null;
    next.accept(new Event(header, new Begin(id, flags)));
    return replaced;
  }

  /** Fields of type, length and value up to type 0, then the compressed events. */
  private static TransactionPayloadEventData payload(ByteArrayInputStream in) throws IOException {
    var data = new TransactionPayloadEventData();
    for (int field = in.readPackedInteger(); field != 0; field = in.readPackedInteger()) {
      byte[] value = in.read(in.readPackedInteger());
      if (field == COMPRESSION_FIELD) {
        data.setCompressionType(new ByteArrayInputStream(value).readPackedInteger());
      }
    }
    data.setPayload(in.read(in.available()));
    data.setUncompressedEvents(new ArrayList<>());
    return data;
  }

  // Inner events have no checksum, and the deprecated setter is the only way to set that.
  @SuppressWarnings("deprecation")
  private void unpack(Event payload) throws IOException {
    TransactionPayloadEventData data = payload.getData();
    InputStream stored = new java.io.ByteArrayInputStream(data.getPayload());
    events.setChecksumType(ChecksumType.NONE);
    try (var in =
        new ByteArrayInputStream(
            data.getCompressionType() == ZSTD
                ? new BufferedInputStream(new ZstdInputStream(stored))
                : stored)) {
      while (in.peek() != -1) {
        Event event = events.nextEvent(in);
        var header = new InnerHeader(event.getHeader(), payload.getHeader(), in.peek() == -1);
        accept(new Event(header, event.getData()));
      }
    } finally {
      events.setChecksumType(checksum);
    }
  }

  /** All events of a payload start at its position; only the last one has an end. */
  private static final class InnerHeader extends EventHeaderV4 {
    private static final long serialVersionUID = 1;

    private final long position;

    InnerHeader(EventHeaderV4 own, EventHeaderV4 payload, boolean last) {
      position = payload.getPosition();
      setTimestamp(own.getTimestamp());
      setEventType(own.getEventType());
      setServerId(own.getServerId());
      setFlags(own.getFlags());
      setEventLength(last ? payload.getEventLength() : own.getEventLength());
      setNextPosition(last ? payload.getNextPosition() : 0);
    }

    @Override
    public long getPosition() {
      return position;
    }
  }
}
