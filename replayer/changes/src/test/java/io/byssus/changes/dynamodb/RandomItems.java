package io.byssus.changes.dynamodb;

import static io.byssus.testkit.dynamodb.DynamoDbServer.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Generates values together with the form that the manual promises for them. It starts from that
 * form and derives the input, so it shares no conversion with {@link ItemFormat}.
 */
final class RandomItems {
  /** A value in DynamoDB's JSON, and as a row must show it. */
  record Value(JsonNode typed, JsonNode expected) {}

  private static final List<String> TEXTS =
      List.of("", " ", "***", "1.50", "Grüße 😀", "a\"b\\c", "two\nlines", "日本", "~/");
  private static final List<String> NAMES = List.of("A", "a", "a.b", "byssus", "z z", "é");

  private final Random random;
  private final boolean binary;

  RandomItems(Random random, boolean binary) {
    this.binary = binary;
    this.random = random;
  }

  static Value scalar(String type, String typed, String expected) {
    return new Value(JSON.createObjectNode().put(type, typed), new TextNode(expected));
  }

  /** Random attributes. */
  Map<String, Value> attributes(int depth) {
    Map<String, Value> attributes = new TreeMap<>();
    for (int n = random.nextInt(4); n > 0; n--) {
      attributes.put(NAMES.get(random.nextInt(NAMES.size())), value(depth));
    }
    return attributes;
  }

  /** A map whose input has a random order. The attributes must be sorted. */
  Value map(Map<String, Value> attributes) {
    ObjectNode expected = JSON.createObjectNode();
    attributes.forEach((name, value) -> expected.set(name, value.expected));
    ObjectNode typed = JSON.createObjectNode();
    shuffled(List.copyOf(attributes.keySet())).forEach(n -> typed.set(n, attributes.get(n).typed));
    return new Value(JSON.createObjectNode().set("M", typed), expected);
  }

  Value value(int depth) {
    return switch (random.nextInt(depth < 3 ? 11 : 9)) {
      case 0 -> {
        String text = TEXTS.get(random.nextInt(TEXTS.size()));
        yield scalar("S", text, text);
      }
      case 1, 2 -> number();
      case 3 -> {
        byte[] bytes = new byte[1 + random.nextInt(5)];
        random.nextBytes(bytes);
        String text = Base64.getEncoder().encodeToString(bytes);
        yield scalar(binary ? "B" : "S", text, text);
      }
      case 4 -> {
        boolean flag = random.nextBoolean();
        yield new Value(JSON.createObjectNode().put("BOOL", flag), BooleanNode.valueOf(flag));
      }
      case 5 -> new Value(JSON.createObjectNode().put("NULL", true), NullNode.instance);
      case 6 -> set("SS", "10", "9", "B", "a", "é");
      case 7 -> set("NS", "-10", "-9.5", "0", "9", "10", "9007199254740993");
      case 8 -> set(binary ? "BS" : "SS", "/w==", "AA==", "AAE=", "YQ==");
      case 9 -> map(attributes(depth + 1));
      default -> list(depth);
    };
  }

  /** Up to 38 significant digits, over DynamoDB's whole range of exponents. */
  private Value number() {
    var digits = new StringBuilder().append(1 + random.nextInt(9));
    for (int n = random.nextInt(38); n > 0; n--) {
      digits.append(n == 1 ? 1 + random.nextInt(9) : random.nextInt(10));
    }
    int point = random.nextBoolean() ? random.nextInt(-128, 127) : random.nextInt(-2, 40);
    String plain;
    if (point <= 0) {
      plain = "0." + "0".repeat(-point) + digits;
    } else if (point >= digits.length()) {
      plain = digits + "0".repeat(point - digits.length());
    } else {
      plain = digits.substring(0, point) + "." + digits.substring(point);
    }
    String sign = random.nextBoolean() ? "-" : "";
    String padded = plain.contains(".") && digits.length() < 38 ? plain + "0" : plain;
    String input = random.nextBoolean() ? padded : digits + "E" + (point - digits.length());
    return scalar("N", sign + input, sign + plain);
  }

  private Value set(String type, String... ascending) {
    List<String> members = new ArrayList<>(List.of(ascending));
    members.remove(random.nextInt(members.size()));
    JsonNode typed = JSON.createObjectNode().set(type, JSON.valueToTree(shuffled(members)));
    return new Value(typed, JSON.valueToTree(members));
  }

  private Value list(int depth) {
    ObjectNode typed = JSON.createObjectNode();
    ArrayNode elements = typed.putArray("L");
    ArrayNode expected = JSON.createArrayNode();
    for (int n = random.nextInt(4); n > 0; n--) {
      Value element = value(depth + 1);
      elements.add(element.typed);
      expected.add(element.expected);
    }
    return new Value(typed, expected);
  }

  private List<String> shuffled(List<String> texts) {
    List<String> copy = new ArrayList<>(texts);
    Collections.shuffle(copy, random);
    return copy;
  }
}
