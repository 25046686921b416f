package io.byssus.bench.cases;

import io.byssus.bench.ceilings.RedisLanes;
import io.byssus.bench.engine.Contender;
import io.byssus.bench.engine.Running;
import io.byssus.bench.load.Records;
import io.byssus.bench.stage.Redis;
import io.byssus.bench.stage.Stage;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/** Redis as a peer, with the same records and 64 requests in flight. */
final class RedisRequests {
  private static final long SEED = 20_261_122;

  private RedisRequests() {}

  /** One request on each of 64 connections. */
  static Contender get(Stage stage) {
    return peer("Redis GET", stage, 1, 1, gets(stage)).with(References.REDIS_GET);
  }

  /** 64 requests on one connection, as the SDK sends its reads. */
  static Contender pipelinedGet(Stage stage) {
    return peer("Redis GET, 64 pipelined", stage, Loads.IN_FLIGHT, 1, gets(stage));
  }

  private static Supplier<byte[]> gets(Stage stage) {
    SplittableRandom random = new SplittableRandom(SEED);
    byte[] get = RedisLanes.ascii("GET");
    return () -> RedisLanes.request(get, stage.records().anyKey(random));
  }

  static Contender multiGet(Stage stage, int keys) {
    SplittableRandom random = new SplittableRandom(SEED);
    return peer("Redis MGET", stage, 1, keys, () -> mget(stage.records(), random, keys))
        .with(References.REDIS_MGET);
  }

  /** Another value than the record had, so that it is written. */
  static Contender set(Stage stage) {
    SplittableRandom random = new SplittableRandom(SEED);
    byte[] set = RedisLanes.ascii("SET");
    return peer(
            "Redis SET",
            stage,
            1,
            1,
            () ->
                RedisLanes.request(
                    set, stage.records().anyKey(random), stage.records().value(random.nextLong())))
        .with(References.REDIS_SET);
  }

  private static byte[] mget(Records records, SplittableRandom random, int keys) {
    byte[][] words = new byte[1 + keys][];
    words[0] = RedisLanes.ascii("MGET");
    for (int i = 1; i <= keys; i++) {
      words[i] = records.anyKey(random);
    }
    return RedisLanes.request(words);
  }

  private static Contender peer(
      String name, Stage stage, int pipeline, int perRequest, Supplier<byte[]> requests) {
    return new Contender(name, () -> start(stage, pipeline, perRequest, requests))
        .omitting(Omissions.REDIS);
  }

  private static Running start(Stage stage, int pipeline, int perRequest, Supplier<byte[]> requests)
      throws Exception {
    Redis redis = Redis.start(stage.newFolder("redis"), stage.records());
    try {
      RedisLanes lanes = redis.connect(Loads.IN_FLIGHT / pipeline);
      return Running.of(
          length -> lanes.run(length, pipeline, requests) * perRequest,
          () -> {
            try (redis) {
              lanes.close();
            }
          });
    } catch (Exception e) {
      redis.close();
      throw e;
    }
  }
}
