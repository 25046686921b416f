package io.byssus.signals.events;

import io.byssus.expressions.JsonValues;
import io.byssus.parquet.ParquetFile;
import io.byssus.parquet.ParquetValue;
import io.byssus.parquet.UnreadableParquetException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.time.temporal.Temporal;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/**
 * Reads each row of a Parquet file as an event. Timestamps are text in UTC, bytes and UUIDs are
 * base64, and null columns are absent.
 */
final class ParquetEvents implements HistoryFile {
  private final String path;
  private final ParquetFile file;

  ParquetEvents(String path, SeekableByteChannel content) throws IOException {
    this.path = path;
    try {
      this.file = ParquetFile.open(content);
    } catch (UnreadableParquetException e) {
      throw named(e);
    }
  }

  @Override
  public byte[] next() throws IOException {
    try {
      return file.next().map(row -> JsonValues.write(value(row))).orElse(null);
    } catch (UnreadableParquetException e) {
      throw named(e);
    }
  }

  private IOException named(UnreadableParquetException e) {
    return new IOException(path + " " + e.getMessage(), e);
  }

  private static Object value(Object value) {
    return switch (value) {
      case Map<?, ?> struct -> {
        Map<String, Object> fields = object(struct);
        fields.values().removeIf(Objects::isNull);
        yield fields;
      }
      case ParquetValue.Entries map -> object(map.entries());
      case List<?> list -> list.stream().map(ParquetEvents::value).toList();
      case ParquetValue.Json json -> json.text();
      case ParquetValue.Undecoded bad ->
          bad.stored() instanceof byte[] text
              ? new String(text, StandardCharsets.UTF_8)
              : value(bad.stored());
      case Float number -> Double.parseDouble(number.toString());
      case LocalDateTime local -> local.toInstant(ZoneOffset.UTC).toString();
      case OffsetTime time -> time.toLocalTime().toString();
      case UUID id -> {
        ByteBuffer bytes = ByteBuffer.allocate(2 * Long.BYTES);
        bytes.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
        yield value(bytes.array());
      }
      case byte[] bytes -> Base64.getEncoder().encodeToString(bytes);
      case Temporal other -> other.toString();
      case null, default -> value;
    };
  }

  private static Map<String, Object> object(Map<?, ?> entries) {
    Map<String, Object> object = new LinkedHashMap<>();
    entries.forEach((key, value) -> object.put(String.valueOf(value(key)), value(value)));
    return object;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
