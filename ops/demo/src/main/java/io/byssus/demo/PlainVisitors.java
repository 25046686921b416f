package io.byssus.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the definitions of the demo come to, computed from the same requests by plain loops: each
 * table by user and sort key, with a space between.
 */
final class PlainVisitors {
  private static final long GAP = Duration.ofMinutes(30).toMillis();
  private static final long LASTS = Duration.ofHours(6).toMillis();
  private static final long WITHIN = Duration.ofSeconds(5).toMillis();
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);

  private final Map<String, List<WebRequest>> visitors = new TreeMap<>();

  PlainVisitors(List<WebRequest> requests) {
    requests.stream()
        .sorted(
            Comparator.comparingLong(WebRequest::time)
                .thenComparing(request -> String.valueOf(request.id())))
        .forEach(
            request ->
                visitors.computeIfAbsent(request.host(), h -> new ArrayList<>()).add(request));
  }

  /** The visitor with the most pages, and them: the latest first. */
  Map.Entry<String, List<String>> mostEager(int count) {
    String host =
        visitors.entrySet().stream()
            .max(
                Comparator.comparingLong(
                    entry -> entry.getValue().stream().filter(WebRequest::isPage).count()))
            .orElseThrow()
            .getKey();
    List<WebRequest> pages = visitors.get(host).stream().filter(WebRequest::isPage).toList();
    List<String> latest = pages.reversed().stream().limit(count).map(WebRequest::url).toList();
    return Map.entry(host, latest);
  }

  Map<String, JsonNode> pages() {
    Map<String, JsonNode> rows = new HashMap<>();
    visitors.forEach(
        (host, requests) ->
            requests.stream()
                .filter(WebRequest::isPage)
                .forEach(page -> rows.put(key(host, page), object().put("value", page.url()))));
    return rows;
  }

  /** Pages with the number of pictures that the same host asked for at about that time. */
  Map<String, JsonNode> pictures() {
    Map<String, JsonNode> rows = new HashMap<>();
    visitors.forEach(
        (host, requests) -> {
          for (WebRequest page : requests) {
            long pictures =
                requests.stream()
                    .filter(WebRequest::isPicture)
                    .filter(picture -> Math.abs(picture.time() - page.time()) <= WITHIN)
                    .count();
            if (page.isPage() && pictures > 0) {
              rows.put(key(host, page), object().put("page", page.url()).put("pictures", pictures));
            }
          }
        });
    return rows;
  }

  /** All sessions; each is over at a time. */
  Map<String, JsonNode> visits(long now) {
    Map<String, JsonNode> rows = new HashMap<>();
    visitors.forEach(
        (host, requests) -> {
          int first = 0;
          for (int i = 0; i < requests.size(); i++) {
            long end = requests.get(i).time();
            if (i + 1 == requests.size() || requests.get(i + 1).time() - end > GAP) {
              List<WebRequest> visit = requests.subList(first, i + 1);
              rows.put(
                  host + " " + time(visit.get(0).time()),
                  object()
                      .put("end", time(end))
                      .put("open", end + GAP >= now)
                      .put("count", (long) visit.size())
                      .put("pages", visit.stream().map(WebRequest::url).distinct().count())
                      .put("bytes", visit.stream().mapToLong(WebRequest::bytes).sum()));
              first = i + 1;
            }
          }
        });
    return rows;
  }

  /** Who has downloaded films, from when until when. */
  Map<String, JsonNode> fans() {
    Map<String, JsonNode> rows = new HashMap<>();
    visitors.forEach(
        (host, requests) -> {
          long start = 0;
          long end = 0;
          for (WebRequest film : requests) {
            if (film.isFilm()) {
              start = film.time() < end ? start : film.time();
              end = film.time() + LASTS;
              rows.put(host + " " + time(start), object().put("end", time(end)));
            }
          }
        });
    return rows;
  }

  /** Who does so now. */
  Map<String, JsonNode> members(long now) {
    Map<String, JsonNode> rows = new HashMap<>();
    fans()
        .forEach(
            (key, interval) -> {
              String end = interval.get("end").textValue();
              if (Instant.parse(end).toEpochMilli() > now) {
                String[] parts = key.split(" ", 2);
                rows.put(parts[0] + " ", object().put("since", parts[1]).put("until", end));
              }
            });
    return rows;
  }

  private static String key(String host, WebRequest request) {
    return host + " " + time(request.time()) + "/" + request.id();
  }

  private static String time(long millis) {
    return TIME.format(Instant.ofEpochMilli(millis));
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
