package io.byssus.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import io.byssus.model.ErrorValue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** Makes an oversized row or document fit, by replacing its largest values with error values. */
public final class LargeValues {
  /** It names no size, because capture does not read the whole of a very large value. */
  public static final ErrorValue ERROR =
      new ErrorValue(
          ErrorValue.TOO_LARGE, "omitted, because the row or document exceeds its size limit");

  private static final byte[] ERROR_JSON = ERROR.toJson().getBytes(UTF_8);

  /** Reads and writes rows whose size is their only limit, so that none can stop its reader. */
  public static final JsonFactory UNLIMITED_JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(Integer.MAX_VALUE)
                  .maxNumberLength(Integer.MAX_VALUE)
                  .maxNameLength(Integer.MAX_VALUE)
                  .build())
          .streamWriteConstraints(
              StreamWriteConstraints.builder().maxNestingDepth(Integer.MAX_VALUE).build())
          .build();

  /** The offsets of a member's value. */
  private record Span(int start, int end) {
    int saving() {
      return end - start - ERROR_JSON.length;
    }
  }

  private LargeValues() {}

  /**
   * Replaces the largest members of a JSON object until it has at most {@code maxBytes}. The other
   * members keep their bytes and their order.
   *
   * @param key the members that are never replaced
   * @return the argument itself if it fits, or if it consists of too many small values to fit
   */
  public static byte[] fit(byte[] object, int maxBytes, Collection<String> key) {
    if (object.length <= maxBytes) {
      return object;
    }
    List<Span> spans = values(object, key);
    spans.sort(Comparator.comparingInt(Span::saving).reversed());
    int bytes = object.length;
    int count = 0;
    while (bytes > maxBytes && count < spans.size() && spans.get(count).saving() > 0) {
      bytes -= spans.get(count++).saving();
    }
    if (bytes > maxBytes) {
      return object;
    }
    List<Span> replaced = spans.subList(0, count);
    replaced.sort(Comparator.comparingInt(Span::start));
    var result = new ByteArrayOutputStream(bytes);
    int copied = 0;
    for (Span span : replaced) {
      result.write(object, copied, span.start - copied);
      result.writeBytes(ERROR_JSON);
      copied = span.end;
    }
    result.write(object, copied, object.length - copied);
    return result.toByteArray();
  }

  /** A value ends at the next comma or brace, so that no large string is decoded. */
  private static List<Span> values(byte[] object, Collection<String> key) {
    List<Span> spans = new ArrayList<>();
    try (JsonParser parser = UNLIMITED_JSON.createParser(object)) {
      parser.nextToken();
      JsonToken next = parser.nextToken();
      while (next == JsonToken.FIELD_NAME) {
        String name = parser.currentName();
        parser.nextToken();
        int start = (int) parser.currentTokenLocation().getByteOffset();
        next = parser.skipChildren().nextToken();
        int end = (int) parser.currentTokenLocation().getByteOffset();
        while (object[end] != (next == JsonToken.FIELD_NAME ? ',' : '}')) {
          end--;
        }
        if (!key.contains(name)) {
          spans.add(new Span(start, end));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("a row is not a JSON object", e);
    }
    return spans;
  }
}
