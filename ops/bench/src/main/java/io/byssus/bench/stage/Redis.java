package io.byssus.bench.stage;

import com.google.common.collect.Lists;
import io.byssus.bench.ceilings.RedisLanes;
import io.byssus.bench.engine.NotInstalledException;
import io.byssus.bench.load.Records;
import io.byssus.databases.RedisProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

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
    List<Integer> firsts =
        IntStream.iterate(0, i -> i < records.count(), i -> i + BATCH).boxed().toList();
    try (RedisLanes lanes = connect(LOADERS)) {
      // Encodes each request only when it is sent.
      lanes.send(Lists.transform(firsts, first -> setAll(records, first)));
    }
  }

  private static byte[] setAll(Records records, int first) {
    int beyond = Math.min(records.count(), first + BATCH);
    byte[][] words = new byte[1 + 2 * (beyond - first)][];
    words[0] = RedisLanes.ascii("MSET");
    for (int i = first; i < beyond; i++) {
      words[1 + 2 * (i - first)] = records.key(i);
      words[2 + 2 * (i - first)] = records.value(i);
    }
    return RedisLanes.request(words);
  }
}
