package io.byssus.testkit.dynamodb;

import static io.byssus.testkit.dynamodb.DynamoDbServer.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.testkit.dynamodb.FakeDynamoDb.Behavior;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A stream whose open shards divide the hash range of partition keys. Times are milliseconds on the
 * server's clock. Not thread-safe.
 */
final class FakeStream {
  private static final long RETENTION = Duration.ofHours(24).toMillis();
  private static final long ITERATOR_LIFETIME = Duration.ofMinutes(15).toMillis();
  private static final int HASHES = 1 << 16;

  private record Entry(ObjectNode json, long time, long visible) {}

  private static final class Shard {
    final List<Entry> entries = new ArrayList<>();
    String id;
    Shard parent;
    int from;
    int to;
    long listed;
    long closed = Long.MAX_VALUE;
  }

  final String arn;
  final String viewType;
  private final TreeMap<String, Shard> shards = new TreeMap<>();
  private final RandomGenerator random;
  private boolean enabled = true;
  private ObjectNode newest;

  FakeStream(String arn, String viewType, RandomGenerator random) {
    this.arn = arn;
    this.viewType = viewType;
    this.random = random;
    open(null, 0, HASHES, 0);
  }

  private void open(Shard parent, int from, int to, long listed) {
    var shard = new Shard();
    // AWS does not promise that a listing has parents before their children.
    shard.id = "shardId-%020d-%08x".formatted(random.nextInt(1_000_000), shards.size());
    shard.parent = parent;
    shard.from = from;
    shard.to = to;
    shard.listed = parent == null ? listed : Math.max(listed, parent.listed);
    shards.put(shard.id, shard);
  }

  private List<Shard> openShards() {
    return shards.values().stream().filter(shard -> shard.closed == Long.MAX_VALUE).toList();
  }

  /** Closes a random shard and opens one child, or two that share its range. */
  void split(boolean inTwo, long now, Behavior behavior) {
    List<Shard> open = openShards();
    Shard parent = open.get(random.nextInt(open.size()));
    parent.closed = now;
    int middle = inTwo ? (parent.from + parent.to + 1) / 2 : parent.to;
    open(parent, parent.from, middle, now + delay(behavior));
    if (middle < parent.to) {
      open(parent, middle, parent.to, now + delay(behavior));
    }
  }

  private long delay(Behavior behavior) {
    return random.nextLong(behavior.maxDelay().toMillis() + 1);
  }

  void disable(long now) {
    enabled = false;
    openShards().forEach(shard -> shard.closed = now);
  }

  void append(int hash, JsonNode key, JsonNode old, JsonNode item, long now, Behavior behavior) {
    int slot = Math.floorMod(hash, HASHES);
    Shard shard =
        openShards().stream().filter(s -> s.from <= slot && slot < s.to).findAny().orElseThrow();
    ObjectNode json = JSON.createObjectNode();
    json.put("eventName", old == null ? "INSERT" : item == null ? "REMOVE" : "MODIFY");
    ObjectNode change = json.putObject("dynamodb");
    change.put("ApproximateCreationDateTime", now / 1000).set("Keys", key);
    change.put("SequenceNumber", sequence(shard.entries.size()));
    if (item != null && viewType.contains("NEW")) {
      change.set("NewImage", item);
    }
    if (old != null && viewType.contains("OLD")) {
      change.set("OldImage", old);
    }
    newest = json;
    shard.entries.add(new Entry(json, now, now + delay(behavior)));
  }

  /** Marks the newest record as a deletion by the table's time to live. */
  void markExpired() {
    newest
        .putObject("userIdentity")
        .put("Type", "Service")
        .put("PrincipalId", "dynamodb.amazonaws.com");
  }

  private static String sequence(int index) {
    return "1%024d".formatted(index);
  }

  JsonNode describe(JsonNode request, long now, Behavior behavior, int omittedPercent) {
    ObjectNode response = JSON.createObjectNode();
    ObjectNode description = response.putObject("StreamDescription");
    description.put("StreamArn", arn).put("StreamStatus", enabled ? "ENABLED" : "DISABLED");
    ArrayNode page = description.putArray("Shards");
    String after = request.path("ExclusiveStartShardId").asText();
    for (Shard shard : shards.tailMap(after, false).values()) {
      if (shard.listed > now
          || isExpired(shard, now)
          || (omittedPercent > 0 && random.nextInt(100) < omittedPercent)) {
        continue;
      }
      ObjectNode json = page.addObject().put("ShardId", shard.id);
      if (shard.parent != null) {
        json.put("ParentShardId", shard.parent.id);
      }
      ObjectNode range = json.putObject("SequenceNumberRange");
      range.put("StartingSequenceNumber", sequence(0));
      if (shard.closed <= now) {
        range.put("EndingSequenceNumber", sequence(shard.entries.size()));
      }
      if (page.size() == Math.min(100, behavior.maxPage())) {
        description.put("LastEvaluatedShardId", shard.id);
        break;
      }
    }
    return response;
  }

  private static boolean isExpired(Shard shard, long now) {
    return shard.closed < now - RETENTION;
  }

  private static boolean isTrimmed(Shard shard, int index, long now) {
    return index < shard.entries.size() && shard.entries.get(index).time < now - RETENTION;
  }

  private Shard shard(String id, long now) throws ServiceError {
    Shard shard = shards.get(id);
    if (shard == null || isExpired(shard, now)) {
      throw ServiceError.notFound();
    }
    return shard;
  }

  JsonNode iterator(JsonNode request, long now) throws ServiceError {
    Shard shard = shard(request.get("ShardId").asText(), now);
    int index = 0;
    switch (request.get("ShardIteratorType").asText()) {
      case "TRIM_HORIZON" -> {
        while (isTrimmed(shard, index, now)) {
          index++;
        }
      }
      case "AFTER_SEQUENCE_NUMBER" -> {
        index = Integer.parseInt(request.get("SequenceNumber").asText().substring(1)) + 1;
        if (isTrimmed(shard, index - 1, now)) {
          throw new ServiceError("TrimmedDataAccessException");
        }
      }
      default -> throw ServiceError.invalid();
    }
    return JSON.createObjectNode().put("ShardIterator", iterator(shard, index, now, 0));
  }

  private String iterator(Shard shard, int index, long now, int emptyPages) {
    return "%s|%s|%d|%d|%d".formatted(arn, shard.id, index, now, emptyPages);
  }

  /** Serves GetRecords for an iterator that was split at its bars. */
  JsonNode records(String[] iterator, long now, Behavior behavior) throws ServiceError {
    if (now - Long.parseLong(iterator[3]) > ITERATOR_LIFETIME) {
      throw new ServiceError("ExpiredIteratorException");
    }
    Shard shard = shard(iterator[1], now);
    int index = Integer.parseInt(iterator[2]);
    if (isTrimmed(shard, index, now)) {
      throw new ServiceError("TrimmedDataAccessException");
    }
    int emptyPages = Integer.parseInt(iterator[4]);
    boolean empty = emptyPages < behavior.maxEmptyPages() && random.nextInt(4) > 0;
    ObjectNode response = JSON.createObjectNode();
    ArrayNode page = response.putArray("Records");
    while (!empty
        && page.size() < Math.min(1_000, behavior.maxPage())
        && index < shard.entries.size()
        && shard.entries.get(index).visible <= now) {
      page.add(shard.entries.get(index++).json);
    }
    if (shard.closed > now || index < shard.entries.size()) {
      response.put(
          "NextShardIterator", iterator(shard, index, now, page.isEmpty() ? emptyPages + 1 : 0));
    }
    return response;
  }
}
