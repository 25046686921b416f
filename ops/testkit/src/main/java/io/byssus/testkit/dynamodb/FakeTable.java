package io.byssus.testkit.dynamodb;

import static io.byssus.testkit.dynamodb.DynamoDbServer.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.testkit.dynamodb.FakeDynamoDb.Behavior;
import java.math.BigDecimal;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The items of a table, in the order of their partition keys' hashes. Not thread-safe. */
final class FakeTable {
  private final JsonNode definition;
  private final NavigableMap<String, JsonNode> items = new TreeMap<>();

  /** Null while the stream is disabled. */
  FakeStream stream;

  FakeTable(JsonNode definition) {
    this.definition = definition;
  }

  JsonNode describe() {
    ObjectNode table = JSON.createObjectNode().put("TableStatus", "ACTIVE");
    for (String field : new String[] {"TableName", "KeySchema", "AttributeDefinitions"}) {
      table.set(field, definition.get(field));
    }
    if (stream != null) {
      table.put("LatestStreamArn", stream.arn);
      table
          .putObject("StreamSpecification")
          .put("StreamEnabled", true)
          .put("StreamViewType", stream.viewType);
    }
    return JSON.createObjectNode().set("Table", table);
  }

  JsonNode get(JsonNode key) throws ServiceError {
    return items.get(place(key));
  }

  /** Writes an item, or deletes it if {@code item} is null. No change, no stream record. */
  void write(JsonNode key, JsonNode item, long now, Behavior behavior) throws ServiceError {
    String place = place(key);
    JsonNode old = item == null ? items.remove(place) : items.put(place, item);
    if (stream != null && (item == null ? old != null : !item.equals(old))) {
      int hash = Integer.parseUnsignedInt(place.substring(0, 8), 16);
      stream.append(hash, key(key), old, item, now, behavior);
    }
  }

  /** Serves Scan, and Query with a condition on the partition key alone. */
  JsonNode read(JsonNode request, Behavior behavior) throws ServiceError {
    if (!request.path("ConsistentRead").asBoolean()) {
      throw ServiceError.invalid();
    }
    String prefix = "";
    if (request.has("KeyConditionExpression")) {
      prefix = prefix(text(0, request.get("ExpressionAttributeValues").elements().next()));
    }
    String after =
        request.has("ExclusiveStartKey") ? place(request.get("ExclusiveStartKey")) : null;
    int limit = Math.min(behavior.maxPage(), request.path("Limit").asInt(Integer.MAX_VALUE));
    ObjectNode response = JSON.createObjectNode();
    ArrayNode page = response.putArray("Items");
    for (Map.Entry<String, JsonNode> entry :
        items.tailMap(after == null ? prefix : after, after == null).entrySet()) {
      if (!entry.getKey().startsWith(prefix)) {
        break;
      }
      if (page.add(entry.getValue()).size() == limit) {
        response.set("LastEvaluatedKey", key(entry.getValue()));
        break;
      }
    }
    return response;
  }

  private JsonNode key(JsonNode item) {
    ObjectNode key = JSON.createObjectNode();
    for (int i = 0; i < definition.get("KeySchema").size(); i++) {
      key.set(name(i), item.get(name(i)));
    }
    return key;
  }

  private String name(int part) {
    return definition.get("KeySchema").get(part).get("AttributeName").asText();
  }

  private String place(JsonNode item) throws ServiceError {
    String prefix = prefix(text(0, item.path(name(0))));
    return definition.get("KeySchema").size() == 1 ? prefix : prefix + text(1, item.path(name(1)));
  }

  private static String prefix(String partitionKey) {
    int hash = Integer.reverse(partitionKey.hashCode() * 0x9E3779B9);
    return "%08x%d:%s".formatted(hash, partitionKey.length(), partitionKey);
  }

  private String text(int part, JsonNode value) throws ServiceError {
    String type = definition.get("AttributeDefinitions").get(part).get("AttributeType").asText();
    String text = value.path(type).asText();
    if (text.isEmpty()) {
      throw ServiceError.invalid();
    }
    try {
      return type.equals("N") ? new BigDecimal(text).stripTrailingZeros().toString() : text;
    } catch (NumberFormatException e) {
      throw ServiceError.invalid();
    }
  }
}
