package io.byssus.tables;

import io.byssus.tables.origin.Catalog;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Requests collation weights from the databases of change sources. Thread-safe; keeps one
 * connection for each source.
 */
public final class SourceWeights implements AutoCloseable {
  /** The server ends a session that is idle for twice as long. */
  private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final SourceDatabases databases;
  private final Map<String, Server> servers = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /** Connects to a database only when its weights are first requested. */
  public SourceWeights(SourceDatabases databases) {
    this.databases = databases;
  }

  /**
   * Returns the {@link Catalog#weights} of texts.
   *
   * @throws IllegalStateException if the database does not respond
   */
  public Map<String, List<String>> of(String source, String collation, Set<String> texts) {
    return servers.computeIfAbsent(source, Server::new).weights(collation, texts);
  }

  @Override
  public void close() {
    closed = true;
    // A server that is in use may be waiting for its database; it disconnects when that ends.
    servers.values().stream().filter(server -> !server.busy).forEach(Server::disconnect);
  }

  private final class Server {
    private final String source;
    private Catalog catalog;
    private long usedAt;
    private volatile boolean busy;

    Server(String source) {
      this.source = source;
    }

    synchronized Map<String, List<String>> weights(String collation, Set<String> texts) {
      busy = true;
      try {
        if (System.nanoTime() - usedAt > MAX_IDLE_NANOS) {
          disconnect();
        }
        usedAt = System.nanoTime();
        if (catalog == null) {
          catalog = databases.specs().apply(source).origin().catalog(databases.secrets());
        }
        return catalog.weights(collation, texts);
      } catch (IOException e) {
        disconnect();
        throw new IllegalStateException(
            "the database of ChangeSource %s did not return the sort keys (WEIGHT_STRING) that a join on collation %s needs; the view retries: %s"
                .formatted(source, collation, e.getMessage()),
            e);
      } finally {
        busy = false;
        if (closed) {
          disconnect();
        }
      }
    }

    synchronized void disconnect() {
      if (catalog != null) {
        catalog.close();
      }
      catalog = null;
    }
  }
}
