package io.byssus.changes.postgres;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;

/** How the output text of a type becomes JSON. A domain has the form of its base type. */
enum ValueType {
  /** A JSON number, except for NaN and the infinities. */
  NUMBER,
  BOOLEAN,
  BYTES,
  TIMESTAMP,
  /** The output text as a JSON string. */
  TEXT;

  /** The OIDs of built-in types never change. */
  private static final Map<Long, String> NAMES =
      Map.of(
          16L,
          "bool",
          17L,
          "bytea",
          21L,
          "int2",
          23L,
          "int4",
          700L,
          "float4",
          701L,
          "float8",
          1114L,
          "timestamp",
          1184L,
          "timestamptz");

  static ValueType of(long oid) {
    return ofBuiltIn(NAMES.getOrDefault(oid, ""));
  }

  /** The form of a type in the schema {@code pg_catalog}. */
  static ValueType ofBuiltIn(String name) {
    return switch (name) {
      case "int2", "int4", "float4", "float8" -> NUMBER;
      case "bool" -> BOOLEAN;
      case "bytea" -> BYTES;
      case "timestamp", "timestamptz" -> TIMESTAMP;
      default -> TEXT;
    };
  }

  /** The text of a value in a key. */
  String keyText(String output) {
    return switch (this) {
      case NUMBER, TEXT -> output;
      case BOOLEAN -> output.equals("t") ? "true" : "false";
      case BYTES -> output.substring(2);
      case TIMESTAMP -> iso(output);
    };
  }

  /** The text of a value in a row. */
  String rowText(String output) {
    return this == BYTES
        ? Base64.getEncoder().encodeToString(HexFormat.of().parseHex(output, 2, output.length()))
        : keyText(output);
  }

  /** The input text for the text of a value in a key. */
  String input(String keyText) {
    return this == BYTES ? "\\x" + keyText : keyText;
  }

  /** Writes the result of {@link #keyText} or {@link #rowText}. */
  void write(JsonGenerator json, String text) throws IOException {
    if (this == BOOLEAN || (this == NUMBER && Character.isDigit(text.charAt(text.length() - 1)))) {
      json.writeRawValue(text);
    } else {
      json.writeString(text);
    }
  }

  /** Keeps the suffix " BC" and the infinities. The session's time zone is UTC. */
  private static String iso(String output) {
    int space = output.indexOf(' ');
    return space < 0
        ? output
        : output.substring(0, space) + "T" + output.substring(space + 1).replace("+00", "Z");
  }
}
