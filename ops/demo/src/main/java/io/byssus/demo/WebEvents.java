package io.byssus.demo;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The requests of a web server's day as events of several servers, some with the log of what came
 * before: these are few, and have nine tenths of all bytes.
 */
final class WebEvents {
  private static final JsonMapper JSON = new JsonMapper();
  private static final DateTimeFormatter HOUR =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH").withZone(ZoneOffset.UTC);

  private static final int SERVERS = 4;

  /** Every so many requests one carries the log of as many lines before it. */
  private static final int BETWEEN_LOGS = 25;

  private static final int LOGGED = 900;

  private final List<WebRequest> requests;

  /**
   * One event.
   *
   * @param hour in which it happened
   * @param large whether it carries a log
   */
  @SuppressWarnings("ArrayRecordComponent") // Events are only sent, never compared.
  record Event(String hour, boolean large, byte[] json) {}

  /**
   * All events of a day.
   *
   * @param last when the last one happened, milliseconds
   */
  WebEvents(long last) throws IOException {
    this.requests = WebRequest.all(last);
  }

  int count() {
    return requests.size() * SERVERS;
  }

  Event event(int number) {
    WebRequest request = requests.get(number / SERVERS);
    ObjectNode json = JSON.createObjectNode();
    json.put("id", "server-" + number % SERVERS + "/" + request.id());
    json.put("time", request.time()).put("host", request.host()).put("url", request.url());
    json.put("status", request.status()).put("bytes", request.bytes());
    boolean large = number % BETWEEN_LOGS == 0;
    if (large) {
      json.put("log", log(number / SERVERS));
    }
    return new Event(
        HOUR.format(Instant.ofEpochMilli(request.time())),
        large,
        json.toString().getBytes(StandardCharsets.UTF_8));
  }

  private String log(int until) {
    List<String> lines = new ArrayList<>();
    for (int i = Math.max(0, until - LOGGED); i < until; i++) {
      WebRequest request = requests.get(i);
      lines.add(request.time() + " " + request.host() + " " + request.url());
    }
    return String.join("\n", lines);
  }

  /** How many events each hour has. */
  Map<String, Long> hours() {
    Map<String, Long> hours = new TreeMap<>();
    for (WebRequest request : requests) {
      hours.merge(HOUR.format(Instant.ofEpochMilli(request.time())), (long) SERVERS, Long::sum);
    }
    return hours;
  }
}
