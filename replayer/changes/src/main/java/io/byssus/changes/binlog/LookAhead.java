package io.byssus.changes.binlog;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import com.github.shyiko.mysql.binlog.event.Event;
import com.github.shyiko.mysql.binlog.event.EventHeaderV4;
import com.github.shyiko.mysql.binlog.event.EventType;
import com.google.common.collect.Lists;
import io.byssus.runtime.Await;
import io.debezium.DebeziumException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the DDL that the reader has not reached yet, on a second binlog connection. Each part of
 * the binlog is scanned once, and rows are not decoded.
 */
final class LookAhead {
  private static final Logger log = LoggerFactory.getLogger(LookAhead.class);

  /** The reader waits meanwhile, and the server drops a reader that waits for a minute. */
  private static final Duration SCAN_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration SYNC_PAUSE = Duration.ofMillis(20);
  private static final int MAX_STATEMENTS = 10_000;

  private final Supplier<BinaryLogClient> clients;
  private final NavigableMap<BinlogPosition, List<LoggedStatement>> found = new TreeMap<>();
  private BinlogPosition scanned;

  /**
   * Creates a scanner that has seen nothing.
   *
   * @param clients creates unconnected clients that use {@link RawEvent#deserializer}
   */
  LookAhead(Supplier<BinaryLogClient> clients) {
    this.clients = clients;
  }

  /**
   * Returns the DDL after the reader's position and up to another, the latest first.
   *
   * @return empty if the scan failed or reached a limit
   */
  Optional<List<LoggedStatement>> between(BinlogPosition reader, BinlogPosition end)
      throws InterruptedException {
    if (reader.compareTo(end) >= 0) {
      return Optional.of(List.of());
    }
    found.headMap(reader, true).clear();
    if (scanned == null || scanned.compareTo(reader) < 0) {
      scanned = reader;
    }
    long deadline = System.nanoTime() + SCAN_TIMEOUT.toNanos();
    BooleanSupplier ended =
        () ->
            scanned.compareTo(end) >= 0
                || found.size() >= MAX_STATEMENTS
                || System.nanoTime() - deadline > 0;
    try {
      // MySQL reports the end of a transaction at once, but sends it only after syncing the binlog.
      Await.until(Await.FOREVER, SYNC_PAUSE, () -> ended.getAsBoolean() || scan(ended));
    } catch (IOException | DebeziumException e) {
      log.warn("Failed to scan the binlog after {} for DDL", scanned, e);
    }
    return scanned.compareTo(end) < 0
        ? Optional.empty()
        : Optional.of(
            Lists.reverse(
                found.headMap(end, true).values().stream().flatMap(List::stream).toList()));
  }

  /** Reads events until the scan has ended, and returns false if the server has no more yet. */
  private boolean scan(BooleanSupplier ended) throws IOException {
    var failure = new AtomicReference<Exception>();
    BinaryLogClient client = clients.get();
    // Such a client has no server id, so that it does not displace the reader.
    client.setBlocking(false);
    client.setBinlogFilename(scanned.file());
    client.setBinlogPosition(scanned.offset());
    client.registerLifecycleListener(
        new BinaryLogClient.AbstractLifecycleListener() {
          @Override
          public void onEventDeserializationFailure(BinaryLogClient failed, Exception e) {
            failure.set(e);
            disconnect(failed);
          }

          @Override
          public void onCommunicationFailure(BinaryLogClient failed, Exception e) {
            failure.set(e);
          }
        });
    client.registerEventListener(
        event -> {
          note(client.getBinlogFilename(), event);
          if (ended.getAsBoolean()) {
            disconnect(client);
          }
        });
    client.connect();
    if (failure.get() != null) {
      throw new IOException(failure.get());
    }
    return ended.getAsBoolean();
  }

  private void note(String file, Event event) {
    EventHeaderV4 header = event.getHeader();
    var position = new BinlogPosition(file, header.getNextPosition());
    // Events within a transaction may have no position.
    boolean placed = position.offset() > 0;
    if (placed && position.compareTo(scanned) <= 0) {
      return;
    }
    if (header.getEventType() == EventType.QUERY) {
      var statement = LoggedStatement.of(RawEvent.of(event, 0));
      if (statement.kind() == LoggedStatement.Kind.DEFINE
          || statement.kind() == LoggedStatement.Kind.DROP) {
        found
            .computeIfAbsent(
                placed ? position : new BinlogPosition(file, scanned.offset() + 1),
                p -> new ArrayList<>())
            .add(statement);
      }
    }
    scanned = placed ? position : scanned;
  }

  private static void disconnect(BinaryLogClient client) {
    try {
      client.disconnect();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
