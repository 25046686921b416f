package io.byssus.testkit.dynamodb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.testkit.Seed;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * The part of DynamoDB and DynamoDB Streams that change capture uses, in this process. As AWS
 * documents it, shards close and split, pages can be empty, iterators expire after 15 minutes and
 * records are trimmed after 24 hours. Tests can advance the server's clock. Thread-safe.
 */
public final class FakeDynamoDb implements DynamoDbServer {
  /**
   * How the server treats requests that arrive over HTTP.
   *
   * @param tick how far each request advances the clock, in addition to real time
   * @param maxPage the maximum number of items, records, shards or table names in a response
   * @param maxEmptyPages how many consecutive empty pages may precede a shard's next records
   * @param maxDelay how long a new record or shard may remain invisible
   * @param failurePercent how many requests are throttled, fail or lose their connection
   */
  public record Behavior(
      Duration tick, int maxPage, int maxEmptyPages, Duration maxDelay, int failurePercent) {
    /** Real time, large pages and no failures. */
    public static final Behavior PLAIN = new Behavior(Duration.ZERO, 1_000, 0, Duration.ZERO, 0);
  }

  private static final List<String> FAILURES =
      List.of(
          "ProvisionedThroughputExceededException",
          "ThrottlingException",
          "LimitExceededException",
          "InternalServerError");

  private final TreeMap<String, FakeTable> tables = new TreeMap<>();
  private final Map<String, FakeStream> streams = new HashMap<>();
  private final Map<String, String> errors = new HashMap<>();
  private final Map<String, Integer> requests = new HashMap<>();
  private final Deque<Long> recentListings = new ArrayDeque<>();
  private final RandomGenerator random;
  private final HttpEndpoint endpoint;
  private Behavior behavior = Behavior.PLAIN;
  private int omittedPercent;
  private int peakListingRate;
  private long skipped;
  private long now;

  private FakeDynamoDb(Seed seed) throws IOException {
    random = seed.random();
    endpoint = new HttpEndpoint(this::handle);
  }

  /** Starts a server with {@link Behavior#PLAIN}, and disables metadata look-ups in this JVM. */
  public static FakeDynamoDb start() throws IOException {
    return start(new Seed(0));
  }

  /** Like {@link #start()}, with a seed for the server's random choices. */
  public static FakeDynamoDb start(Seed seed) throws IOException {
    System.setProperty("aws.disableEc2Metadata", "true");
    return new FakeDynamoDb(seed);
  }

  @Override
  public String endpoint() {
    return endpoint.url();
  }

  /** Changes the server's behavior. */
  public synchronized void behave(Behavior behavior) {
    this.behavior = behavior;
  }

  /** Advances the server's clock. */
  public synchronized void advance(Duration time) {
    skipped += time.toMillis();
  }

  /** Closes a random shard of a table's stream, and divides its keys between two children. */
  public synchronized void split(String table) throws IOException {
    table(table).stream.split(true, now(), behavior);
  }

  /** Closes a random shard of a table's stream, and opens one child. */
  public synchronized void rollOver(String table) throws IOException {
    table(table).stream.split(false, now(), behavior);
  }

  /** Writes an item, or deletes it if {@code item} is null, without a stream record. */
  public synchronized void writeUnlogged(String table, String key, String item) throws IOException {
    FakeStream stream = table(table).stream;
    table(table).stream = null;
    table(table).write(JSON.readTree(key), item == null ? null : JSON.readTree(item), 0, behavior);
    table(table).stream = stream;
  }

  /** Deletes an existing item as the table's time to live does. */
  public synchronized void expire(String table, String key) throws IOException {
    delete(table, key);
    table(table).stream.markExpired();
  }

  /** Omits each shard from each listing with this probability. */
  public synchronized void omitShards(int percent) {
    omittedPercent = percent;
  }

  /** The highest number of DescribeStream requests within one second of the server's clock. */
  public synchronized int peakListingRate() {
    return peakListingRate;
  }

  /** Makes all HTTP requests of an operation fail with an error code; null ends that. */
  public synchronized void fail(String operation, String errorCode) {
    errors.put(operation, errorCode);
  }

  /** The number of HTTP requests of an operation so far. */
  public synchronized int requests(String operation) {
    return requests.getOrDefault(operation, 0);
  }

  private long now() {
    now = Math.max(now, Clock.systemUTC().millis() + skipped);
    return now;
  }

  private synchronized HttpEndpoint.Response handle(Map<String, String> headers, byte[] body)
      throws IOException {
    String operation = headers.get("x-amz-target").split("\\.", -1)[1];
    requests.merge(operation, 1, Integer::sum);
    advance(behavior.tick);
    if (operation.equals("DescribeStream")) {
      recentListings.add(now());
      recentListings.removeIf(time -> time <= now - 1_000);
      peakListingRate = Math.max(peakListingRate, recentListings.size());
    }
    int status = 200;
    JsonNode response;
    try {
      if (!headers.get("authorization").contains("Credential=" + ACCESS_KEY + "/")) {
        throw new ServiceError("UnrecognizedClientException");
      } else if (errors.get(operation) != null) {
        throw new ServiceError(errors.get(operation));
      } else if (random.nextInt(100) < behavior.failurePercent) {
        int failure = random.nextInt(FAILURES.size() + 1);
        throw failure < FAILURES.size()
            ? new ServiceError(FAILURES.get(failure))
            : new IOException("the connection is dropped");
      }
      response = call(operation, JSON.readTree(body));
    } catch (ServiceError e) {
      status = e.getMessage().equals("InternalServerError") ? 500 : 400;
      response =
          JSON.createObjectNode()
              .put("__type", "com.amazonaws.dynamodb.v20120810#" + e.getMessage())
              .put("message", operation + " failed");
    }
    return new HttpEndpoint.Response(
        status, Instant.ofEpochMilli(now()), JSON.writeValueAsBytes(response));
  }

  @Override
  public synchronized JsonNode call(String operation, JsonNode request) throws IOException {
    String name = request.path("TableName").asText();
    return switch (operation) {
      case "ListTables" -> listTables(request.path("ExclusiveStartTableName").asText());
      case "DescribeTable" -> table(name).describe();
      case "Scan", "Query" -> table(name).read(request, behavior);
      case "BatchGetItem" -> batchGet(request.get("RequestItems").properties().iterator().next());
      case "DescribeStream" ->
          stream(request.get("StreamArn").asText())
              .describe(request, now(), behavior, omittedPercent);
      case "GetShardIterator" -> stream(request.get("StreamArn").asText()).iterator(request, now());
      case "GetRecords" -> {
        String[] iterator = request.get("ShardIterator").asText().split("\\|", -1);
        yield stream(iterator[0]).records(iterator, now(), behavior);
      }
      default -> {
        write(operation, name, request);
        yield JSON.createObjectNode();
      }
    };
  }

  private void write(String operation, String name, JsonNode request) throws ServiceError {
    switch (operation) {
      case "PutItem" ->
          table(name).write(request.get("Item"), request.get("Item"), now(), behavior);
      case "DeleteItem" -> table(name).write(request.get("Key"), null, now(), behavior);
      case "CreateTable" -> {
        if (tables.putIfAbsent(name, new FakeTable(request)) != null) {
          throw new ServiceError("ResourceInUseException");
        }
        setStream(name, request);
      }
      case "UpdateTable" -> setStream(name, request);
      case "DeleteTable" -> {
        setStream(name, request);
        tables.remove(name);
      }
      default -> throw new ServiceError("UnknownOperationException");
    }
  }

  /** A disabled stream stays readable, also after its table was deleted. */
  private void setStream(String name, JsonNode request) throws ServiceError {
    FakeTable table = table(name);
    if (table.stream != null) {
      table.stream.disable(now());
      table.stream = null;
    }
    JsonNode wanted = request.path("StreamSpecification");
    if (wanted.path("StreamEnabled").asBoolean()) {
      String arn =
          "arn:aws:dynamodb:%s:000000000000:table/%s/stream/%d"
              .formatted(REGION, name, streams.size());
      table.stream = new FakeStream(arn, wanted.get("StreamViewType").asText(), random);
      streams.put(arn, table.stream);
    }
  }

  private JsonNode listTables(String after) {
    ObjectNode response = JSON.createObjectNode();
    ArrayNode names = response.putArray("TableNames");
    for (String name : tables.tailMap(after, false).keySet()) {
      if (names.add(name).size() == behavior.maxPage) {
        response.put("LastEvaluatedTableName", name);
        break;
      }
    }
    return response;
  }

  private JsonNode batchGet(Map.Entry<String, JsonNode> request) throws ServiceError {
    JsonNode keys = request.getValue().get("Keys");
    if (keys.isEmpty() || keys.size() > 100 || !request.getValue().has("ConsistentRead")) {
      throw ServiceError.invalid();
    }
    ObjectNode response = JSON.createObjectNode();
    ArrayNode found = response.putObject("Responses").putArray(request.getKey());
    ObjectNode unprocessed = response.putObject("UnprocessedKeys");
    for (JsonNode key : keys) {
      JsonNode item = table(request.getKey()).get(key);
      if (found.size() == behavior.maxPage) {
        ObjectNode rest = unprocessed.withObjectProperty(request.getKey());
        rest.put("ConsistentRead", true).withArray("Keys").add(key);
      } else if (item != null) {
        found.add(item);
      }
    }
    return response;
  }

  private FakeTable table(String name) throws ServiceError {
    if (!tables.containsKey(name)) {
      throw ServiceError.notFound();
    }
    return tables.get(name);
  }

  private FakeStream stream(String arn) throws ServiceError {
    if (!streams.containsKey(arn)) {
      throw ServiceError.notFound();
    }
    return streams.get(arn);
  }

  @Override
  public void close() {
    endpoint.close();
  }
}
