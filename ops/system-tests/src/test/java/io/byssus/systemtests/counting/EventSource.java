package io.byssus.systemtests.counting;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.byssus.runtime.Await;
import io.byssus.testkit.proxy.FaultProxy;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Follows a source's server-sent events from {@code start=latest}, and reconnects with the last id.
 * Like npm's {@code eventsource}, it takes an id only from an event with data.
 */
final class EventSource implements AutoCloseable {
  private static final Duration RETRY = Duration.ofMillis(500);
  private static final ObjectMapper JSON = new ObjectMapper();

  private final FaultProxy network;
  private final URI uri;
  private final Inbox inbox;
  private final Thread reader;
  private String lastId = "";
  private volatile boolean begun;

  /**
   * Does not connect yet.
   *
   * @param network leads to a dispatcher's HTTP port; is closed with this
   */
  EventSource(FaultProxy network, String source, Inbox inbox) {
    this.network = network;
    this.uri =
        URI.create(
            "http://127.0.0.1:%d/v1/changes/%s?start=latest".formatted(network.port(), source));
    this.inbox = inbox;
    this.reader = new Thread(this::follow, "events-" + source);
  }

  void start() {
    reader.start();
  }

  /** Whether the dispatcher has sent a position. */
  boolean hasBegun() {
    return begun;
  }

  void disconnect() {
    network.cut();
  }

  void reconnect() {
    network.heal();
  }

  private void follow() {
    try {
      while (true) {
        read();
        Await.pause(RETRY);
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    } catch (JsonProcessingException | RuntimeException e) {
      inbox.addViolation("the event stream failed: " + e);
    }
  }

  private void read() throws JsonProcessingException {
    try {
      var connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
      connection.setRequestProperty("Accept", "text/event-stream");
      if (!lastId.isEmpty()) {
        connection.setRequestProperty("Last-Event-ID", lastId);
      }
      if (connection.getResponseCode() != 200) {
        throw new IllegalStateException("clients stop at status " + connection.getResponseCode());
      }
      try (var lines =
          new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8))) {
        Map<String, String> fields = new HashMap<>();
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          if (line.isEmpty()) {
            dispatch(fields);
            fields.clear();
          } else {
            String[] field = line.split(": ?", 2);
            fields.put(field[0], field.length > 1 ? field[1] : "");
          }
        }
      }
    } catch (JsonProcessingException e) {
      throw e;
    } catch (IOException broken) {
      // The caller reconnects. A change that this loses is missing in the count.
    }
  }

  private void dispatch(Map<String, String> event) throws JsonProcessingException {
    if (event.containsKey("data")) {
      lastId = event.getOrDefault("id", lastId);
      if (event.getOrDefault("event", "message").equals("message")) {
        for (JsonNode change : JSON.readTree(event.get("data")).required("changes")) {
          if (!change.required("kind").asText().equals("SNAPSHOT_ENDED")
              && !change.required("snapshot").asBoolean()
              && !change.required("replayed").asBoolean()) {
            inbox.add(RowState.of(change.path("key"), change.path("after")));
          }
        }
      }
    }
    if (event.containsKey("id")) {
      begun = true;
    }
  }

  @Override
  public void close() {
    reader.interrupt();
    network.close();
  }
}
