package io.byssus.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.NullValue;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Replaces a value that is unknown, in a captured row, a document or a result: {@code
 * {"byssus_error":{"code":"TOO_LARGE","message":"…"}}}.
 *
 * <p>Every object with the member {@link #FIELD} is an error value. That member can also be only
 * the code, as in the marker of a whole row. Further members, such as key columns, are the parts of
 * the value that are known.
 *
 * @param code the kind of cause, such as {@link #TOO_LARGE}
 * @param message names the cause and the next step. It must not contain the values of a row
 */
public record ErrorValue(String code, String message) {
  /** The member that identifies an error value. */
  public static final String FIELD = "byssus_error";

  /** The value exceeds a size limit. */
  public static final String TOO_LARGE = "TOO_LARGE";

  /** An expression, or the key of a join, failed on a row. */
  public static final String EVALUATION_FAILED = "EVALUATION_FAILED";

  private static final Set<String> MARKER_MEMBERS = Set.of("bytes", "limit", "reason");

  private static final byte[] NAME = ("\"" + FIELD + "\":").getBytes(UTF_8);

  /** By the last byte of a window: how far the search for {@link #NAME} can advance. */
  private static final byte[] SKIP = new byte[256];

  static {
    Arrays.fill(SKIP, (byte) NAME.length);
    for (int i = 0; i < NAME.length - 1; i++) {
      SKIP[NAME[i]] = (byte) (NAME.length - 1 - i);
    }
  }

  /** The JSON object. */
  public String toJson() {
    return "{\"" + FIELD + "\":{\"code\":" + quote(code) + ",\"message\":" + quote(message) + "}}";
  }

  /** The JSON object as new, modifiable maps. */
  public Map<String, Object> toMap() {
    Map<String, Object> error = new LinkedHashMap<>();
    error.put("code", code);
    error.put("message", message);
    Map<String, Object> object = new LinkedHashMap<>();
    object.put(FIELD, error);
    return object;
  }

  /** Whether parsed JSON, whose objects are maps, is an error value. */
  public static boolean is(Object parsed) {
    if (!(parsed instanceof Map<?, ?> object)) {
      return false;
    }
    Object error = object.get(FIELD);
    return error instanceof Map || error instanceof String;
  }

  /** The error value that parsed JSON is; empty for any other value. */
  public static Optional<ErrorValue> of(Object parsed) {
    if (!is(parsed)) {
      return Optional.empty();
    }
    Map<?, ?> object = (Map<?, ?>) parsed;
    if (object.get(FIELD) instanceof Map<?, ?> error) {
      return Optional.of(
          new ErrorValue(String.valueOf(error.get("code")), String.valueOf(error.get("message"))));
    }
    String code = (String) object.get(FIELD);
    return Optional.of(
        code.equals("ROW_TOO_LARGE")
            ? new ErrorValue(TOO_LARGE, "the row or document exceeds its size limit")
            : new ErrorValue(code, "the document could not be computed"));
  }

  /** Whether an error value has a member whose value is known, such as a key column. */
  public static boolean knows(Map<?, ?> error, String member) {
    Object value = error.get(member);
    // A marker has members of its own, and release 5 wrote null for unknown fields.
    return !(error.get(FIELD) instanceof String && MARKER_MEMBERS.contains(member))
        && value != null
        && !(value instanceof NullValue);
  }

  /** Why a member of a parsed object is unknown; empty if it is known or absent. */
  public static Optional<ErrorValue> ofMember(Map<?, ?> object, String member) {
    return of(is(object) && !knows(object, member) ? object : object.get(member));
  }

  /** The first error value in parsed JSON, at any depth. */
  public static Optional<ErrorValue> find(Object parsed) {
    Optional<ErrorValue> found = of(parsed);
    Object parts = parsed instanceof Map<?, ?> object ? object.values() : parsed;
    if (found.isEmpty() && parts instanceof Collection<?> items) {
      for (Object item : items) {
        found = find(item);
        if (found.isPresent()) {
          break;
        }
      }
    }
    return found;
  }

  /** Whether JSON contains an error value at any depth. Does not parse it, and skips most bytes. */
  public static boolean occursIn(ByteString json) {
    int last = NAME.length - 1;
    for (int at = 1; at + NAME.length < json.size(); at += SKIP[json.byteAt(at + last) & 0xff]) {
      if (isMemberAt(json, at)) {
        return true;
      }
    }
    return false;
  }

  /** As {@link #occursIn(ByteString)}. */
  public static boolean occursIn(byte[] json) {
    return occursIn(UnsafeByteOperations.unsafeWrap(json));
  }

  /** The name cannot be part of a string, in which its quotes would be escaped. */
  private static boolean isMemberAt(ByteString json, int at) {
    for (int i = NAME.length - 1; i >= 0; i--) {
      if (json.byteAt(at + i) != NAME[i]) {
        return false;
      }
    }
    byte value = json.byteAt(at + NAME.length);
    return json.byteAt(at - 1) != '\\' && (value == '{' || value == '"');
  }

  private static String quote(String text) {
    var quoted = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      if (next < ' ' || Character.isSurrogate(next)) {
        quoted.append(String.format("\\u%04X", (int) next));
      } else {
        quoted.append(next == '"' || next == '\\' ? "\\" : "").append(next);
      }
    }
    return quoted.append('"').toString();
  }
}
