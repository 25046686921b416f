package io.byssus.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.byssus.client.ByssusClient;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StoredRecord;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.PartDescription;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.runtime.Await;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Has views built, and compares each of their documents with the database's own answer. */
final class DocumentsStep {
  static final List<String> VIEWS = List.of("films", "customers");

  private static final Duration POLL = Duration.ofMillis(200);

  /** Nothing changes any more: what has not arrived by then never will. */
  private static final Duration ARRIVAL = Duration.ofSeconds(30);

  private static final JsonMapper JSON = new JsonMapper();

  private final DemoScreen screen;
  private final ByssusClient client;
  private final EmbeddedMariaDb database;

  DocumentsStep(DemoScreen screen, ByssusClient client, EmbeddedMariaDb database) {
    this.screen = screen;
    this.client = client;
    this.database = database;
  }

  /** The change source and the views, as YAML. */
  static String definitions(EmbeddedMariaDb database) {
    return text("views.yaml").formatted(database.port(), EmbeddedMariaDb.CAPTURE_USER);
  }

  /** Applies the definitions; returns when the documents are served. */
  void apply() throws InterruptedException {
    String yaml = definitions(database);
    yaml.lines().filter(line -> !line.isBlank()).forEach(screen::line);
    long begin = System.nanoTime();
    client.definitions().apply(yaml);
    for (String view : VIEWS) {
      Await.Poll<DefinitionDescription, RuntimeException> built =
          () -> client.definitions().get("View", view);
      if (!Await.until(Patience.STILL, POLL, () -> built.get().serving().isPresent())) {
        throw new CheckFailed(
            "timed out waiting for the view "
                + view
                + " to become readable: "
                + errors(built.get().generations()));
      }
    }
    screen.measured(
        "applying the YAML file, until both views are readable", System.nanoTime() - begin);
  }

  /** The errors that the parts of these generations report. */
  static String errors(List<GenerationDescription> generations) {
    return generations.stream()
        .flatMap(generation -> generation.parts().stream())
        .map(PartDescription::error)
        .filter(error -> !error.isEmpty())
        .collect(Collectors.joining("; "));
  }

  /** Compares every document. The last changes may be on their way still. */
  void compare(String what) throws SQLException, InterruptedException {
    long documents = 0;
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      statement.execute("USE sakila");
      statement.execute("SET group_concat_max_len = 1000000");
      for (String view : VIEWS) {
        Map<String, JsonNode> rows = answer(statement, view);
        Map<String, JsonNode> found =
            Await.value(ARRIVAL, POLL, () -> documents(view), rows::equals);
        if (!found.equals(rows)) {
          throw new CheckFailed(view + ": " + difference(rows, found));
        }
        screen.line(
            String.format(
                "%,d documents of view %s match the SQL result, for example %s",
                rows.size(), view, rows.get("1")));
        documents += rows.size();
      }
    }
    screen.checked(what, documents);
  }

  private static Map<String, JsonNode> answer(Statement statement, String view)
      throws SQLException {
    Map<String, JsonNode> answer = new TreeMap<>();
    try (ResultSet rows = statement.executeQuery(text(view + ".sql"))) {
      while (rows.next()) {
        answer.put(rows.getString(1), json(rows.getString(2).getBytes(StandardCharsets.UTF_8)));
      }
    }
    return answer;
  }

  private Map<String, JsonNode> documents(String view) {
    Map<String, JsonNode> documents = new TreeMap<>();
    try (ScanAllCursor all = client.namespace(view).scanAll(ScanAll.defaults())) {
      for (StoredRecord record : all) {
        documents.put(record.key().partitionKeyUtf8(), json(record.value()));
      }
    }
    return documents;
  }

  private static String difference(Map<String, JsonNode> rows, Map<String, JsonNode> documents) {
    for (Map.Entry<String, JsonNode> row : rows.entrySet()) {
      JsonNode document = documents.get(row.getKey());
      if (!row.getValue().equals(document)) {
        return "document "
            + row.getKey()
            + " is "
            + document
            + ", but the SQL query returns "
            + row.getValue();
      }
    }
    return "the view has "
        + documents.size()
        + " documents, but the SQL query returns "
        + rows.size();
  }

  private static JsonNode json(byte[] text) {
    try {
      return JSON.readTree(text);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "a document is not valid JSON: " + new String(text, StandardCharsets.UTF_8), e);
    }
  }

  private static String text(String name) {
    try (InputStream file =
        DocumentsStep.class.getResourceAsStream("/io/byssus/demo/views/" + name)) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(name + " cannot be read", e);
    }
  }
}
