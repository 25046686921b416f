package io.byssus.changes.dynamodb;

import static io.byssus.testkit.dynamodb.DynamoDbServer.JSON;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.byssus.changes.dynamodb.RandomItems.Value;
import io.byssus.testkit.dynamodb.DynamoDbServer;
import io.byssus.testkit.dynamodb.MotoServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** Writes random items to a table, and keeps every state that each of its rows has had. */
final class RandomTable {
  private static final int PARTITION_KEYS = 12;

  final String name;
  private final DynamoDbServer server;
  private final Random random;
  private final RandomItems items;
  private final String keyTypes;

  /** By the JSON of keys. Null is an absent row. */
  private final Map<String, List<String>> history = new HashMap<>();

  private final Map<String, Integer> shown = new HashMap<>();
  private String[] key;
  private int writes;

  RandomTable(DynamoDbServer server, String name, Random random) {
    this.server = server;
    this.name = name;
    this.random = random;
    // Moto 5.1 encodes binary values twice in its stream records.
    boolean binary = !(server instanceof MotoServer);
    items = new RandomItems(random, binary);
    keyTypes = binary ? "SNB" : "SN";
  }

  /** Creates the table with a random primary key. */
  void create() throws IOException {
    key = new String[1 + random.nextInt(2)];
    for (int i = 0; i < key.length; i++) {
      key[i] = (i == 0 ? "pk:" : "key2:") + keyTypes.charAt(random.nextInt(keyTypes.length()));
    }
    server.createTable(name, key);
  }

  void drop() throws IOException {
    server.deleteTable(name);
    history.values().forEach(states -> states.add(null));
  }

  /** The text of a random partition key. */
  String partitionKey() {
    return text(key[0], random.nextInt(PARTITION_KEYS));
  }

  /** Texts of different types differ, because mirrors identify a row by them alone. */
  private static String text(String attribute, int number) {
    return switch (attribute.charAt(attribute.length() - 1)) {
      case 'S' -> "k/é" + number;
      case 'N' -> (number % 2 == 0 ? "-" : "") + "1234567890123456789012345678901234." + number + 1;
      default -> "ff%02x".formatted(number);
    };
  }

  /** Puts or deletes a random item. */
  void write() throws IOException {
    Map<String, Value> attributes = new TreeMap<>();
    ObjectNode topicKey = JSON.createObjectNode();
    for (int i = 0; i < key.length; i++) {
      String[] parts = key[i].split(":", -1);
      String text = text(key[i], random.nextInt(i == 0 ? PARTITION_KEYS : 3));
      String value =
          parts[1].equals("B")
              ? Base64.getEncoder().encodeToString(HexFormat.of().parseHex(text))
              : text;
      attributes.put(parts[0], RandomItems.scalar(parts[1], value, value));
      topicKey.put(parts[0], text);
    }
    List<String> states = states(topicKey.toString());
    if (states.get(states.size() - 1) != null && random.nextInt(3) == 0) {
      server.delete(name, items.map(attributes).typed().get("M").toString());
      states.add(null);
      return;
    }
    attributes.putAll(items.attributes(0));
    attributes.put("write", RandomItems.scalar("N", "" + ++writes, "" + writes));
    Value secret = items.value(0);
    attributes.put(
        "secret",
        secret.expected().isNull() ? secret : new Value(secret.typed(), new TextNode("***")));
    attributes.put("photo", items.value(0));
    Value item = items.map(attributes);
    server.put(name, item.typed().get("M").toString());
    states.add(((ObjectNode) item.expected()).without("photo").toString());
  }

  private List<String> states(String key) {
    return history.computeIfAbsent(key, same -> new ArrayList<>(Arrays.asList((String) null)));
  }

  /** Fails if a mirror shows a state that the row never had, or one before the last it showed. */
  void see(String key, String row) {
    List<String> states = states(key);
    int from = shown.getOrDefault(key, 0);
    int later = states.subList(from, states.size()).indexOf(row);
    assertTrue(
        later >= 0,
        () -> "%s %s shows %s after state %d of %s".formatted(name, key, row, from, states));
    shown.put(key, from + later);
  }

  /** The current rows by their keys. */
  Map<String, String> rows() {
    Map<String, String> rows = new TreeMap<>();
    history.forEach((key, states) -> rows.compute(key, (k, v) -> states.get(states.size() - 1)));
    return rows;
  }

  /** The states that each key has had after its first, absent one. */
  Map<String, List<String>> changes() {
    Map<String, List<String>> changes = new TreeMap<>();
    history.forEach((key, states) -> changes.put(key, states.subList(1, states.size())));
    return changes;
  }
}
