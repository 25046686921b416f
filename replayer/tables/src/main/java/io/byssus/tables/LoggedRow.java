package io.byssus.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A row as the database's log has it. A change carries it in the field {@code logged} if its {@code
 * after} was read from the table and may belong to a later commit. See decision 0080.
 *
 * @param row a JSON object; empty if the change deleted the row
 * @param omitted the columns whose values the log lacks
 */
public record LoggedRow(Optional<String> row, Set<String> omitted) {
  /** The start of the field. It directly follows {@code op}, so readers need not search for it. */
  public static final String PREFIX = ",\"logged\":";

  private static final byte[] PREFIX_BYTES = PREFIX.getBytes(UTF_8);
  private static final int PREFIX_START = "{\"op\":\"u\"".length();
  private static final int PREFIX_END = PREFIX_START + PREFIX_BYTES.length;
  private static final String NULL = "null";
  private static final JsonFactory JSON = new JsonFactory();

  public LoggedRow {
    omitted = Set.copyOf(omitted);
  }

  /** The value of the field. */
  public String toJson() {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("row", row.orElse(NULL));
    ArrayNode names = JsonNodeFactory.instance.arrayNode();
    omitted.stream().sorted().forEach(names::add);
    fields.put("omitted", names.toString());
    return object(fields);
  }

  /** Whether a record's value, which may be null, has the field. */
  public static boolean isIn(byte[] value) {
    return value != null
        && value.length >= PREFIX_END
        && Arrays.equals(value, PREFIX_START, PREFIX_END, PREFIX_BYTES, 0, PREFIX_BYTES.length);
  }

  /**
   * Returns a record's value for a reader that stops at {@link Cut cuts}: {@code after} has the
   * logged values. Every such reader must call this, or it sees parts of later commits.
   *
   * <p>The result is the argument itself if that has no {@code logged} field, which takes constant
   * time. It is also the argument if the reader uses an omitted column, because no cut then covers
   * the reader before {@code after} is exact.
   *
   * @param value the value of any record; null for a tombstone
   * @param use the same as the reader passes to {@link Cut#covers}
   */
  public static byte[] overlay(byte[] value, ColumnUse use) {
    if (!isIn(value)) {
      return value;
    }
    try {
      Map<String, String> envelope = fields(value);
      return parse(envelope.remove("logged")).applyTo(envelope, use)
          ? object(envelope).getBytes(UTF_8)
          : value;
    } catch (IOException e) {
      // Left to the reader, which handles all invalid records in one place.
      return value;
    }
  }

  private boolean applyTo(Map<String, String> envelope, ColumnUse use) throws IOException {
    boolean tooLarge = envelope.remove("too_large") != null;
    if (new StaleColumns(false, Set.of(), omitted).holds(use) || (tooLarge && !omitted.isEmpty())) {
      return false;
    }
    String after = envelope.getOrDefault("after", NULL);
    Map<String, String> columns = new LinkedHashMap<>();
    if (!omitted.isEmpty() && !after.equals(NULL)) {
      columns.putAll(fields(after.getBytes(UTF_8)));
    }
    if (row.isPresent()) {
      columns.putAll(fields(row.get().getBytes(UTF_8)));
    }
    envelope.put("op", row.isPresent() ? "\"u\"" : "\"d\"");
    envelope.put("after", row.isPresent() ? object(columns) : NULL);
    return true;
  }

  private static LoggedRow parse(String json) throws IOException {
    Map<String, String> fields = fields(String.valueOf(json).getBytes(UTF_8));
    Set<String> omitted = new TreeSet<>();
    try (JsonParser names = JSON.createParser(fields.getOrDefault("omitted", "[]"))) {
      names.nextToken();
      while (names.nextToken() == JsonToken.VALUE_STRING) {
        omitted.add(names.getText());
      }
    }
    return new LoggedRow(
        Optional.ofNullable(fields.get("row")).filter(text -> !text.equals(NULL)), omitted);
  }

  /** Splits an object into the JSON texts of its values, so that no number loses a digit. */
  private static Map<String, String> fields(byte[] object) throws IOException {
    Map<String, String> fields = new LinkedHashMap<>();
    try (JsonParser parser = JSON.createParser(object)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw new IOException("a JSON object was expected");
      }
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        String name = parser.currentName();
        parser.nextToken();
        int from = (int) parser.currentTokenLocation().getByteOffset();
        parser.skipChildren().finishToken();
        int to = (int) parser.currentLocation().getByteOffset();
        fields.put(name, new String(object, from, to - from, UTF_8));
      }
    }
    return fields;
  }

  private static String object(Map<String, String> fields) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    fields.forEach((name, text) -> json.putRawValue(name, new RawValue(text)));
    return json.toString();
  }
}
