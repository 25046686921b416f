package io.byssus.tables;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.keys.TableName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Asks a change source for a new snapshot, by a record in {@link ChangeTopics#requests}. The
 * record's value is this as JSON: {@code
 * {"database":"shop","table":"orders","partition_keys":["17"]}}.
 *
 * @param table of which; empty: of all
 * @param partitionKeys only rows with these {@code RowKey.partitionKey partition keys}; empty: all
 * @param watermark where it is not empty no row is read, and the table's topic gets a {@link
 *     TableRecord.Watermark} with this text
 */
public record SnapshotRequest(
    Optional<TableName> table, List<String> partitionKeys, String watermark) {
  /** How many partition keys may be named. */
  public static final int MAX_KEYS = 1_000;

  private static final JsonFactory JSON = new JsonFactory();

  public SnapshotRequest {
    partitionKeys = List.copyOf(partitionKeys);
    if (partitionKeys.size() > MAX_KEYS) {
      throw new IllegalArgumentException(
          "partition_keys: " + partitionKeys.size() + " keys were given; the limit is " + MAX_KEYS);
    }
    if (partitionKeys.contains("")) {
      throw new IllegalArgumentException("partition_keys: one of the keys is empty");
    }
    if (table.isEmpty() && !partitionKeys.isEmpty()) {
      throw new IllegalArgumentException("partition_keys: requires a table to be named as well");
    }
    if (!watermark.isEmpty() && (table.isEmpty() || !partitionKeys.isEmpty())) {
      throw new IllegalArgumentException("watermark: requires a table and no partition_keys");
    }
  }

  /** A request for rows. */
  public SnapshotRequest(Optional<TableName> table, List<String> partitionKeys) {
    this(table, partitionKeys, "");
  }

  /** A request for a watermark in a table's topic. */
  public static SnapshotRequest ofWatermark(TableName table, String text) {
    return new SnapshotRequest(Optional.of(table), List.of(), text);
  }

  /** The record's value. */
  public byte[] toJson() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    table.ifPresent(one -> json.put("database", one.database()).put("table", one.table()));
    partitionKeys.forEach(json.putArray("partition_keys")::add);
    if (!watermark.isEmpty()) {
      json.put("watermark", watermark);
    }
    return json.toString().getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Reads a record's value.
   *
   * @throws IllegalArgumentException if it is no such request
   */
  public static SnapshotRequest fromJson(byte[] value) {
    String database = "";
    String table = "";
    String watermark = "";
    if (value == null) {
      throw new IllegalArgumentException("a snapshot request must have a value");
    }
    List<String> keys = new ArrayList<>();
    try (JsonParser json = JSON.createParser(value)) {
      if (json.nextToken() != JsonToken.START_OBJECT) {
        throw new IllegalArgumentException("a snapshot request must be a JSON object");
      }
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        String field = json.currentName();
        json.nextToken();
        switch (field) {
          case "database" -> database = json.getText();
          case "table" -> table = json.getText();
          case "watermark" -> watermark = json.getText();
          case "partition_keys" -> {
            while (json.nextToken() == JsonToken.VALUE_STRING) {
              keys.add(json.getText());
            }
          }
          default -> throw new IllegalArgumentException("field '" + field + "' is unknown");
        }
      }
    } catch (IOException e) {
      throw new IllegalArgumentException("invalid snapshot request: " + e.getMessage(), e);
    }
    return new SnapshotRequest(
        table.isEmpty() ? Optional.empty() : Optional.of(new TableName(database, table)),
        keys,
        watermark);
  }
}
