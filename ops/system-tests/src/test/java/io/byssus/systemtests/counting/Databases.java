package io.byssus.systemtests.counting;

import io.byssus.systemtests.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Lends each database server to one run at a time, because some actions affect the whole server.
 * Thread-safe.
 */
final class Databases implements AutoCloseable {
  private final Path parent;
  private final Map<Engine, Queue<Database>> idle = new EnumMap<>(Engine.class);
  private final Map<Database, Path> running = new ConcurrentHashMap<>();

  Databases(Path parent) {
    this.parent = parent;
    for (Engine engine : Engine.values()) {
      idle.put(engine, new ConcurrentLinkedQueue<>());
    }
  }

  Database borrow(Engine engine, boolean withStandby) throws IOException, SQLException {
    Database database = withStandby ? null : idle.get(engine).poll();
    if (database == null) {
      Path directory = Files.createTempDirectory(parent, engine.setting() + "-");
      database = engine.start(directory, withStandby);
      running.put(database, directory);
    }
    return database;
  }

  /** Takes back the server of a run that has passed. */
  void release(Engine engine, Database database) throws IOException {
    if (idle.get(engine).size() < 2) {
      idle.get(engine).add(database);
    } else {
      database.close();
      Directories.delete(running.remove(database));
    }
  }

  @Override
  public void close() {
    running.keySet().forEach(Database::close);
  }
}
