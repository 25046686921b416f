package io.byssus.bench.flink;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.time.Instant;
import org.apache.flink.api.common.serialization.AbstractDeserializationSchema;

/** An event or a listing of the benchmark. */
public final class Event {
  public String user;
  public long time;
  public long id;
  public int status;
  public String url;
  public long bytes;
  public long listing;
  public String city;

  /** The sort key of its result. It also identifies a repeated event. */
  String at() {
    return Row.time(time) + "/" + id;
  }

  /** Parses the whole event, as Byssus does. */
  static final class Json extends AbstractDeserializationSchema<Event> {
    private static final JsonMapper JSON = new JsonMapper();

    @Override
    public Event deserialize(byte[] message) throws IOException {
      JsonNode node = JSON.readTree(message);
      JsonNode time = node.path("time");
      Event event = new Event();
      event.user = node.path("user").asText();
      event.time = time.isNumber() ? time.asLong() : Instant.parse(time.asText()).toEpochMilli();
      event.id = node.path("id").asLong();
      event.status = node.path("status").asInt();
      event.url = node.path("url").asText();
      event.bytes = node.path("bytes").asLong();
      event.listing = node.path("listing").asLong();
      event.city = node.path("city").textValue();
      return event;
    }
  }
}
