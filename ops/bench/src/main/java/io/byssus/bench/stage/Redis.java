package io.byssus.bench.stage;

import io.byssus.bench.ceilings.RedisLanes;
import io.byssus.bench.engine.NotInstalledException;
import io.byssus.bench.load.Records;
import io.byssus.databases.RedisProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.List;

/** A Redis server from the {@code PATH}, without persistence, with the records of the benchmark. */
public final class Redis implements AutoCloseable {
  private static final int BATCH = 1_000;
  private static final int LOADERS = 8;

  private final RedisProcess process;

  private Redis(RedisProcess process) {
    this.process = process;
  }

  /**
   * Starts Redis and loads the records.
   *
   * @param folder the server's working directory; created if it is missing
   * @throws NotInstalledException if {@code redis-server} is not on the {@code PATH}
   */
  public static Redis start(Path folder, Records records) throws Exception {
    String executable = Programs.find("redis-server", "Redis");
    List<String> options = List.of("--dir", Files.createDirectories(folder).toString());
    Redis redis = new Redis(RedisProcess.start(executable, port -> options));
    try {
      redis.load(records);
      return redis;
    } catch (Exception e) {
      redis.close();
      throw e;
    }
  }

  /** Connections to it. */
  public RedisLanes connect(int connections) throws IOException {
    return new RedisLanes(process.port(), connections);
  }

  @Override
  public void close() {
    process.close();
  }

  private void load(Records records) throws Exception {
    int batches = (records.count() + BATCH - 1) / BATCH;
    try (RedisLanes lanes = connect(LOADERS)) {
      lanes.send(
          new AbstractList<>() {
            @Override
            public byte[] get(int batch) {
              int first = batch * BATCH;
              return setAll(records, first, Math.min(records.count(), first + BATCH));
            }

            @Override
            public int size() {
              return batches;
            }
          });
    }
  }

  private static byte[] setAll(Records records, int first, int beyond) {
    byte[][] words = new byte[1 + 2 * (beyond - first)][];
    words[0] = RedisLanes.ascii("MSET");
    for (int i = first; i < beyond; i++) {
      words[1 + 2 * (i - first)] = records.key(i);
      words[2 + 2 * (i - first)] = records.value(i);
    }
    return RedisLanes.request(words);
  }
}
