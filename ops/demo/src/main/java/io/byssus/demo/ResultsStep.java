package io.byssus.demo;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StoredRecord;
import io.byssus.client.definitions.PartDescription;
import io.byssus.client.signals.MemberPage;
import io.byssus.runtime.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;

/** Compares all results with a plain computation, and shows some. */
final class ResultsStep {
  private static final Duration POLL = Duration.ofMillis(500);
  private static final int SHOWN = 5;
  private static final JsonMapper JSON = new JsonMapper();

  private final DemoScreen screen;
  private final ByssusClient client;
  private final PlainVisitors plain;
  private final Clock clock = Clock.systemUTC();

  ResultsStep(DemoScreen screen, ByssusClient client, PlainVisitors plain) {
    this.screen = screen;
    this.client = client;
    this.plain = plain;
  }

  void run() throws InterruptedException {
    long begin = System.nanoTime();
    compare("pages", "page views in the signal 'pages'", now -> plain.pages());
    compare("pictures", "page views joined with their image requests", now -> plain.pictures());
    compare("visits", "sessions", plain::visits);
    compare(
        "film-fans",
        "past and current memberships of the segment 'film-fans'",
        now -> plain.fans());
    compare("film-fans-members", "current members of the segment 'film-fans'", plain::members);
    screen.measured("waiting until all results were correct", System.nanoTime() - begin);
    show();
  }

  private void show() {
    Map.Entry<String, List<String>> eager = plain.mostEager(SHOWN);
    List<String> pages =
        client.signals().latest("pages", eager.getKey(), SHOWN).stream()
            .map(signal -> read(signal.value()).get("value").textValue())
            .toList();
    if (!pages.equals(eager.getValue())) {
      throw new CheckFailed(
          "the latest page views of visitor "
              + eager.getKey()
              + " should be "
              + eager.getValue()
              + ", but Byssus returned "
              + pages);
    }
    screen.line("latest page views of visitor " + eager.getKey() + ":");
    pages.forEach(page -> screen.line("  " + page));
    client
        .signals()
        .session("visits", eager.getKey())
        .ifPresent(visit -> screen.line("latest session of this visitor: " + visit.value()));
    MemberPage members = client.signals().members("film-fans", "");
    screen.line(
        members.members().size()
            + " visitors are in the segment film-fans (they downloaded a film), for example:");
    members.members().stream()
        .limit(SHOWN)
        .forEach(member -> screen.line("  " + member.user() + " since " + member.since()));
  }

  /** The last results may be on their way still, so that what differs is looked at again. */
  private void compare(String name, String what, LongFunction<Map<String, JsonNode>> expected)
      throws InterruptedException {
    long end = System.nanoTime() + Patience.STILL.toNanos();
    String before = "";
    while (true) {
      String different;
      try {
        Map<String, JsonNode> found = records(name);
        Map<String, JsonNode> wanted = expected.apply(clock.millis());
        if (found.equals(wanted)) {
          screen.checked(what, found.size());
          return;
        }
        different = difference(found, wanted);
      } catch (ByssusClientException e) {
        // It is served once it is complete.
        different = e.getMessage();
      }
      String now = different + progress();
      if (!now.equals(before)) {
        before = now;
        end = System.nanoTime() + Patience.STILL.toNanos();
      }
      if (System.nanoTime() - end > 0) {
        throw new CheckFailed(name + " differs from the expected result: " + different);
      }
      Await.pause(POLL);
    }
  }

  /** How many records everything has processed. */
  private long progress() {
    return client.definitions().list().stream()
        .map(each -> client.definitions().get(each.kind(), each.name()))
        .flatMap(definition -> definition.generations().stream())
        .flatMap(generation -> generation.parts().stream())
        .mapToLong(PartDescription::records)
        .sum();
  }

  private static String difference(Map<String, JsonNode> found, Map<String, JsonNode> wanted) {
    for (Map.Entry<String, JsonNode> row : wanted.entrySet()) {
      JsonNode is = found.get(row.getKey());
      if (!row.getValue().equals(is)) {
        return row + " was expected, but the record is " + is;
      }
    }
    Map<String, JsonNode> more = new HashMap<>(found);
    more.keySet().removeAll(wanted.keySet());
    return "there are "
        + more.size()
        + " unexpected records, such as "
        + more.entrySet().iterator().next();
  }

  private Map<String, JsonNode> records(String name) {
    Map<String, JsonNode> records = new HashMap<>();
    try (ScanAllCursor all = client.namespace(name).scanAll(ScanAll.defaults())) {
      for (StoredRecord record : all) {
        records.put(
            record.key().partitionKeyUtf8() + " " + record.key().sortKeyUtf8(),
            read(record.valueUtf8()));
      }
    }
    return records;
  }

  private static JsonNode read(String json) {
    try {
      // Numbers as plain texts have them: a long each.
      return JSON.readerFor(JsonNode.class)
          .with(DeserializationFeature.USE_LONG_FOR_INTS)
          .readValue(json);
    } catch (IOException e) {
      throw new UncheckedIOException("a result is not JSON: " + json, e);
    }
  }
}
