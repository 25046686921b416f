package io.byssus.cli.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.text.Table;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** In which form a command answers. */
public final class Output {
  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  /** Whether programs are to read the answer. */
  public boolean json() {
    return json;
  }

  /** Prints a JSON value on one line. */
  public static void print(Streams streams, JsonNode value) {
    streams.out().println(value);
  }

  /** Prints a result as JSON on one line, or as text. */
  public void print(Streams streams, JsonNode value, String text) {
    streams.out().println(json ? value.toString() : text);
  }

  /** Prints rows as a JSON array on one line. */
  public static <T> void printAll(Streams streams, List<T> rows, Function<T, ObjectNode> toJson) {
    ArrayNode array = JsonNodeFactory.instance.arrayNode();
    rows.forEach(row -> array.add(toJson.apply(row)));
    print(streams, array);
  }

  /** Prints rows as a JSON array on one line, or as a table. */
  public <T> void print(
      Streams streams, List<T> rows, Function<T, ObjectNode> toJson, Table table, String ifEmpty) {
    if (json) {
      printAll(streams, rows, toJson);
    } else if (rows.isEmpty()) {
      streams.err().println(ifEmpty);
    } else {
      table.lines().forEach(streams.out()::println);
    }
  }
}
