package io.byssus.systemtests.commits;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** What a plain Kafka consumer finds in the result topics of a {@link WalletGraph}. */
final class ResultRecords {
  /** The result, the headers and the fields of the key and of the envelope of each record. */
  final Set<String> kinds = new TreeSet<>();

  /** Records with a value that no commit had, or only a commit before their predecessor's. */
  final List<String> wrong = new ArrayList<>();

  private final Map<List<?>, Integer> seen = new HashMap<>();
  private int rows;

  ResultRecords(PlainConsumer consumer, WalletGraph graph) {
    for (WalletResult result : WalletResult.values()) {
      consumer.read(topic -> result.isIn(topic, graph.name), record -> add(graph, result, record));
    }
  }

  private void add(WalletGraph graph, WalletResult result, ConsumerRecord<String, String> record) {
    JsonNode key = WalletResult.json(record.key());
    JsonNode value = WalletResult.json(record.value() == null ? "" : record.value());
    List<String> headers = new ArrayList<>();
    record.headers().forEach(header -> headers.add(header.key()));
    kinds.add("%s %s %s %s".formatted(result, headers, fields(key), fields(value)));
    if (value.isMissingNode() || value.has("op")) {
      rows++;
      int wallet = key.elements().next().asInt();
      List<?> row = List.of(record.topic(), wallet);
      int since = seen.getOrDefault(row, 0);
      int at = result.find(value.path("after"), graph.wallets.history(wallet), since);
      if (at < 0) {
        wrong.add("%s has '%s' for wallet %d".formatted(record.topic(), value, wallet));
      }
      seen.put(row, Math.max(at, since));
    }
  }

  private static Set<String> fields(JsonNode node) {
    Set<String> names = new TreeSet<>();
    node.fieldNames().forEachRemaining(names::add);
    return names;
  }

  @Override
  public String toString() {
    return "%d of %d records were wrong".formatted(wrong.size(), rows);
  }
}
