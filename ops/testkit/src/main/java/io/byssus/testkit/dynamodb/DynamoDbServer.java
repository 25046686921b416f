package io.byssus.testkit.dynamodb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A DynamoDB server on a loopback port. Items and keys are in DynamoDB's JSON, such as {@code
 * {"id":{"N":"1"}}}.
 *
 * <p>Configure a client with the endpoint, the region and both keys, so that it has no reason to
 * look for settings elsewhere.
 */
public interface DynamoDbServer extends AutoCloseable {
  /** The server's region. */
  String REGION = "us-east-1";

  /** The id of the only access key. */
  String ACCESS_KEY = "dummy-key-id";

  /** The secret of {@link #ACCESS_KEY}. */
  String SECRET_KEY = "dummy-secret";

  /** Parses requests and responses. */
  ObjectMapper JSON = new ObjectMapper();

  /** The URL of both APIs. */
  String endpoint();

  /** Executes an operation of DynamoDB's API, and throws if the server returns an error. */
  JsonNode call(String operation, JsonNode request) throws IOException;

  /**
   * Creates a table with a stream of new and old images.
   *
   * @param key the partition key and optionally the sort key, each as {@code NAME:TYPE}
   */
  default void createTable(String table, String... key) throws IOException {
    ObjectNode request = streamRequest(table, "NEW_AND_OLD_IMAGES");
    request.put("BillingMode", "PAY_PER_REQUEST");
    for (int i = 0; i < key.length; i++) {
      String[] parts = key[i].split(":", -1);
      request
          .withArray("KeySchema")
          .addObject()
          .put("AttributeName", parts[0])
          .put("KeyType", i == 0 ? "HASH" : "RANGE");
      request
          .withArray("AttributeDefinitions")
          .addObject()
          .put("AttributeName", parts[0])
          .put("AttributeType", parts[1]);
    }
    call("CreateTable", request);
  }

  /** Deletes a table. */
  default void deleteTable(String table) throws IOException {
    call("DeleteTable", request(table));
  }

  /** Starts a new stream of a view type such as {@code NEW_IMAGE}. */
  default void enableStream(String table, String viewType) throws IOException {
    call("UpdateTable", streamRequest(table, viewType));
  }

  /** Disables a table's stream. */
  default void disableStream(String table) throws IOException {
    ObjectNode request = request(table);
    request.putObject("StreamSpecification").put("StreamEnabled", false);
    call("UpdateTable", request);
  }

  /** Creates or replaces an item. */
  default void put(String table, String item) throws IOException {
    call("PutItem", request(table).set("Item", JSON.readTree(item)));
  }

  /** Deletes an item if it exists. */
  default void delete(String table, String key) throws IOException {
    call("DeleteItem", request(table).set("Key", JSON.readTree(key)));
  }

  /** Returns all items of a table. */
  default List<JsonNode> scan(String table) throws IOException {
    List<JsonNode> items = new ArrayList<>();
    ObjectNode request = request(table).put("ConsistentRead", true);
    while (true) {
      JsonNode page = call("Scan", request);
      page.get("Items").forEach(items::add);
      if (!page.hasNonNull("LastEvaluatedKey")) {
        return items;
      }
      request.set("ExclusiveStartKey", page.get("LastEvaluatedKey"));
    }
  }

  @Override
  void close();

  private static ObjectNode request(String table) {
    return JSON.createObjectNode().put("TableName", table);
  }

  private static ObjectNode streamRequest(String table, String viewType) {
    ObjectNode request = request(table);
    request
        .putObject("StreamSpecification")
        .put("StreamEnabled", true)
        .put("StreamViewType", viewType);
    return request;
  }
}
