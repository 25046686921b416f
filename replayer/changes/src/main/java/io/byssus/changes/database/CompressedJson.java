package io.byssus.changes.database;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Base64;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.connect.errors.ConnectException;

/** Stores state about all tables as a Kafka Connect offset, which must fit in one record. */
public final class CompressedJson {
  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  private CompressedJson() {}

  /** Returns an offset with one field. */
  public static Map<String, ?> offset(String field, Record state) {
    var bytes = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(bytes)) {
      JSON.writeValue(out, state);
    } catch (IOException e) {
      throw new ConnectException("failed to encode the Kafka Connect offset field " + field, e);
    }
    return Map.of(field, Base64.getEncoder().encodeToString(bytes.toByteArray()));
  }

  /** Reads an {@link #offset}. */
  public static <T> T read(Map<String, ?> offset, String field, Class<T> type) {
    byte[] bytes = Base64.getDecoder().decode((String) offset.get(field));
    try (var in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
      return JSON.readValue(in, type);
    } catch (IOException e) {
      throw new ConnectException(
          "the change source's saved Kafka Connect offset has an unreadable field: " + field, e);
    }
  }
}
