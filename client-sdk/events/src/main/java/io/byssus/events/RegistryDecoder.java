package io.byssus.events;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.NullSerializer;
import com.google.protobuf.NullValue;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Decodes records in the wire format of a Schema Registry: a zero byte, a schema id of four bytes,
 * and Avro, Protobuf or JSON. A record without the zero byte is taken as plain JSON. Each schema is
 * fetched once. Thread-safe.
 *
 * <p>Its methods throw {@link IllegalArgumentException} if the record can never be decoded, and
 * {@link RegistryUnavailableException} if the call must be repeated later.
 */
public final class RegistryDecoder {
  private static final int HEADER_BYTES = 5;
  private static final int MAX_CACHED_SCHEMAS = 1_000;
  private static final long REFUSAL_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** How long a registry's replica may lack a schema that a producer has already registered. */
  private static final Duration REPLICA_LAG = Duration.ofSeconds(30);

  private static final ObjectMapper JSON =
      new ObjectMapper()
          .enable(JsonGenerator.Feature.WRITE_BIGDECIMAL_AS_PLAIN)
          .registerModule(
              new SimpleModule().addSerializer(NullValue.class, NullSerializer.instance));

  private final RegistryClient client;
  private final Map<Integer, PayloadReader> readers = new ConcurrentHashMap<>();
  private final Map<Integer, Long> missingSinceNanos = new ConcurrentHashMap<>();

  /** Reads what follows the header. */
  @FunctionalInterface
  private interface PayloadReader {
    Object read(byte[] payload, Function<byte[], ?> json, boolean exactDecimals);
  }

  /** Caches a missing or invalid schema briefly, so that bad records cause few requests. */
  private record Refusal(String reason, long untilNanos) implements PayloadReader {
    @Override
    public Object read(byte[] payload, Function<byte[], ?> json, boolean exactDecimals) {
      throw new IllegalArgumentException(reason);
    }
  }

  /** Does not connect yet. */
  public RegistryDecoder(RegistryConfig config) {
    this(config.url(), config.user(), config::password);
  }

  /** As with a {@link RegistryConfig}, but gets the password for each request. */
  public RegistryDecoder(String url, String user, Supplier<String> password) {
    this.client = new RegistryClient(url, user, password);
  }

  /** Whether a key or value has the header. JSON text in UTF-8 never starts with a zero byte. */
  public static boolean isFramed(byte[] record) {
    return record.length >= HEADER_BYTES && record[0] == 0;
  }

  /**
   * Decodes a record into maps, lists, {@code String}, {@code Long}, {@code BigInteger}, {@code
   * Double}, {@code Boolean} and {@link NullValue}. Times are ISO 8601 text, bytes are Base64.
   *
   * @param json parses a record that is JSON
   * @param exactDecimals whether a decimal with a fraction is a {@code BigDecimal}
   */
  public Object decode(byte[] record, Function<byte[], ?> json, boolean exactDecimals) {
    if (!isFramed(record)) {
      return json.apply(record);
    }
    byte[] payload = Arrays.copyOfRange(record, HEADER_BYTES, record.length);
    return reader(schemaId(record), false).read(payload, json, exactDecimals);
  }

  /** Decodes a record into JSON text, with all digits of decimals. JSON is not checked. */
  public String toJson(byte[] record) {
    Object value = decode(record, Function.identity(), true);
    try {
      return value instanceof byte[] json
          ? new String(json, StandardCharsets.UTF_8)
          : JSON.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(
          "it cannot be written as JSON: " + e.getOriginalMessage(), e);
    }
  }

  /**
   * Fetches the schema of a record, so that decoding it makes no request.
   *
   * @param ageMs how long ago the record was written; negative if the producer's clock is ahead
   * @return false if the registry lacks the schema of a recent record and may still receive it. The
   *     caller should try again later; the result is true after 30 seconds at most
   * @throws RegistryUnavailableException and nothing else; a bad record fails when it is decoded
   */
  public boolean prefetch(byte[] record, long ageMs) {
    boolean recent = ageMs < REPLICA_LAG.toMillis() && ageMs > -REPLICA_LAG.toMillis();
    return isCached(record) || reader(schemaId(record), recent) != null;
  }

  /** Whether decoding a record makes no request. */
  public boolean isCached(byte[] record) {
    return record == null || !isFramed(record) || cached(schemaId(record)) != null;
  }

  private static int schemaId(byte[] record) {
    return ByteBuffer.wrap(record).getInt(1);
  }

  private PayloadReader cached(int id) {
    PayloadReader reader = readers.get(id);
    boolean expired =
        reader instanceof Refusal refusal && System.nanoTime() - refusal.untilNanos() > 0;
    return expired ? null : reader;
  }

  /** Returns null only if {@code mayWait} is set and the schema may still arrive. */
  private PayloadReader reader(int id, boolean mayWait) {
    PayloadReader reader = cached(id);
    if (reader == null) {
      try {
        reader = compile(id, client.fetch(id));
      } catch (IllegalArgumentException e) {
        if (mayWait && e instanceof RegistryClient.SchemaNotFoundException && mayArrive(id)) {
          return null;
        }
        reader = new Refusal(e.getMessage(), System.nanoTime() + REFUSAL_NANOS);
      }
      if (readers.size() >= MAX_CACHED_SCHEMAS) {
        readers.clear();
      }
      readers.put(id, reader);
    }
    return reader;
  }

  private boolean mayArrive(int id) {
    if (missingSinceNanos.size() >= MAX_CACHED_SCHEMAS) {
      missingSinceNanos.clear();
    }
    long now = System.nanoTime();
    return now - missingSinceNanos.computeIfAbsent(id, first -> now) < REPLICA_LAG.toNanos();
  }

  private PayloadReader compile(int id, RegistryClient.Schema schema) {
    return switch (schema.type()) {
      case "JSON" -> (payload, json, exactDecimals) -> json.apply(payload);
      case "AVRO" -> {
        var avro = new AvroSchema(id, schema);
        yield (payload, json, exactDecimals) -> avro.read(payload, exactDecimals);
      }
      case "PROTOBUF" -> {
        var protobuf = new ProtobufSchema(id, schema);
        yield (payload, json, exactDecimals) -> protobuf.read(payload, exactDecimals);
      }
      default ->
          throw new IllegalArgumentException(
              "schema " + id + " has the type " + schema.type() + ", not AVRO, PROTOBUF or JSON");
    };
  }
}
