package io.byssus.changes.binlog;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import com.github.shyiko.mysql.binlog.event.Event;
import com.github.shyiko.mysql.binlog.event.EventHeader;
import com.github.shyiko.mysql.binlog.event.EventType;
import com.github.shyiko.mysql.binlog.event.deserialization.EventDeserializer;
import io.debezium.config.Configuration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Identifies binlog files. After a restore or a fail-over, a file of the same name has other
 * content. A stamp is the id of the server that created the file and the time of creation, both
 * from the file's first event. Thread-safe.
 */
final class FileStamps {
  /** The key of the stamp in a stored offset. */
  static final String KEY = "byssus_file_stamp";

  private final Map<String, String> byFile = new ConcurrentHashMap<>();

  /** Records the stamp of each file that a client opens. */
  void follow(BinaryLogClient binlog) {
    binlog.registerEventListener(
        event -> {
          if (event.getHeader().getEventType() == EventType.FORMAT_DESCRIPTION) {
            put(binlog.getBinlogFilename(), of(event));
          }
        });
  }

  void put(String file, String stamp) {
    byFile.put(file, stamp);
  }

  /** Adds the stamp of its file to an offset. Offsets must be passed in order. */
  void stamp(Map<String, Object> offset) {
    if (offset.get("file") instanceof String file && byFile.containsKey(file)) {
      offset.put(KEY, byFile.get(file));
      if (byFile.size() > 1) {
        long number = BinlogPosition.number(file);
        byFile.keySet().removeIf(other -> BinlogPosition.number(other) < number - 1);
      }
    }
  }

  /** Reads the stamp of a file on a connection of its own. */
  static String read(Configuration config, String file) throws SQLException {
    var stamp = new AtomicReference<String>();
    var probe = new BinlogClient(config);
    probe.setEventDeserializer(new EventDeserializer());
    probe.setBlocking(false);
    probe.setKeepAlive(false);
    probe.setConnectTimeout(30_000);
    probe.setBinlogFilename(file);
    probe.registerEventListener(
        event -> {
          if (event.getHeader().getEventType() == EventType.FORMAT_DESCRIPTION) {
            stamp.compareAndSet(null, of(event));
            // On an interrupted thread the library stays connected and reads the later files.
            boolean interrupted = Thread.interrupted();
            try {
              probe.disconnect();
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            } finally {
              if (interrupted) {
                Thread.currentThread().interrupt();
              }
            }
          }
        });
    // The library would swallow a pending interrupt.
    boolean pending = Thread.interrupted();
    try {
      probe.connect();
    } catch (IOException e) {
      throw new SQLException("cannot read binlog file " + file + ": " + e.getMessage(), e);
    } finally {
      if (pending) {
        Thread.currentThread().interrupt();
      }
    }
    if (stamp.get() == null) {
      throw new SQLException("cannot read binlog file " + file + ": the server sent no event");
    }
    return stamp.get();
  }

  /** The id of the server that created the file. */
  static String serverId(String stamp) {
    return stamp.substring(0, stamp.indexOf('@'));
  }

  private static String of(Event description) {
    EventHeader header = description.getHeader();
    return header.getServerId() + "@" + header.getTimestamp() / 1000;
  }
}
