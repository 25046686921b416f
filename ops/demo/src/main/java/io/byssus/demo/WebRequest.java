package io.byssus.demo;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.zip.GZIPInputStream;

/**
 * A request to a web server, as README.md beside the file describes it.
 *
 * @param id its place in the file
 * @param host who asked
 * @param time when, milliseconds since 1970 UTC
 * @param url the path
 * @param status the answer's
 * @param bytes how large the answer was
 */
record WebRequest(int id, String host, long time, String url, int status, long bytes) {
  private static final JsonMapper JSON = new JsonMapper();
  private static final String FILE = "/io/byssus/demo/requests/requests.tsv.gz";

  /**
   * All of them by time, as if the last had come at a moment of today.
   *
   * @param last that moment
   */
  static List<WebRequest> all(long last) throws IOException {
    List<WebRequest> requests = new ArrayList<>();
    try (var lines =
        new BufferedReader(
            new InputStreamReader(
                new GZIPInputStream(WebRequest.class.getResourceAsStream(FILE)),
                StandardCharsets.ISO_8859_1))) {
      lines.readLine();
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        String[] columns = line.split("\t", -1);
        requests.add(
            new WebRequest(
                requests.size(),
                columns[0],
                Long.parseLong(columns[2]) * 1_000,
                columns[4],
                Integer.parseInt(columns[5]),
                columns[6].matches("\\d+") ? Long.parseLong(columns[6]) : 0));
      }
    }
    requests.sort(Comparator.comparingLong(WebRequest::time));
    long shift = last - requests.get(requests.size() - 1).time();
    return requests.stream().map(request -> request.later(shift)).toList();
  }

  private WebRequest later(long millis) {
    return new WebRequest(id, host, time + millis, url, status, bytes);
  }

  byte[] toJson() {
    var event = JSON.createObjectNode();
    event.put("id", id).put("host", host).put("time", time);
    event.put("url", url).put("status", status).put("bytes", bytes);
    return event.toString().getBytes(StandardCharsets.UTF_8);
  }

  boolean isPage() {
    return status == 200 && (url.endsWith(".html") || url.endsWith("/"));
  }

  boolean isPicture() {
    return url.endsWith(".gif") || url.endsWith(".jpg");
  }

  boolean isFilm() {
    return url.endsWith(".mpg");
  }
}
