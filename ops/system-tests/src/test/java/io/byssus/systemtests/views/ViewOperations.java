package io.byssus.systemtests.views;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.byssus.client.ByssusClient;
import io.byssus.client.ChangeSubscription;
import io.byssus.client.InvalidRequestException;
import io.byssus.client.Key;
import io.byssus.client.changes.ChangeKind;
import io.byssus.client.changes.ChangeOptions;
import io.byssus.client.changes.DatabaseChange;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationState;
import io.byssus.keys.RowKey;
import io.byssus.systemtests.TestCluster;
import io.byssus.views.spec.ViewNames;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** What users do with a view at rest, beside reading it. */
final class ViewOperations {
  private ViewOperations() {}

  static void check(TestCluster cluster, ByssusClient client, Orders database) throws Exception {
    requireFresh(client);
    Map<String, JsonNode> orders = database.documents("orders");
    requireRepaired(cluster, client, orders);
    requireExplained(client, orders.keySet().iterator().next());
    requireRefused(client);
    assertEquals(orders, ViewsRun.documents(client, "orders"));
  }

  /** Waits for the verifications that ran while rows changed and processes were killed. */
  static void requireNoDifferenceFound(ByssusClient client) {
    for (OperationDescription started : client.operations().list()) {
      OperationDescription ended = client.operations().await(started.id(), now -> {});
      assertEquals(OperationState.SUCCEEDED, ended.state(), ended::error);
      assertTrue(ended.result().endsWith(" 0 differ"), ended::result);
    }
  }

  /** One document is spoilt, one is removed, and one has no row. */
  private static void requireRepaired(
      TestCluster cluster, ByssusClient client, Map<String, JsonNode> orders) throws Exception {
    var names = new ViewNames("test", "orders", ViewsRun.serving(client, "orders").number());
    String topic = names.topics().topic(names.documents());
    List<String> ids = List.copyOf(orders.keySet());
    var text = new StringSerializer();
    try (var producer =
        new KafkaProducer<>(Map.of("bootstrap.servers", cluster.kafka()), text, text)) {
      for (var wrong : Map.of(ids.get(0), "{}", ids.get(1), "null", "0", "{}").entrySet()) {
        int partition =
            new RowKey(wrong.getKey(), "").partition(producer.partitionsFor(topic).size());
        producer
            .send(
                new ProducerRecord<>(
                    topic,
                    partition,
                    "{\"id\":\"" + wrong.getKey() + "\"}",
                    "{\"after\":" + wrong.getValue() + "}"))
            .get();
      }
    }
    ViewsRun.awaitFresh(client, "orders");
    OperationDescription repair = operate(client, "verify", Map.of("repair", "true"));
    assertTrue(
        repair.result().startsWith((orders.size() + 1) + " documents compared, 3 differ"),
        repair::result);
    assertEquals(0, repair.progress().problems(), repair::result);
  }

  private static void requireRefused(ByssusClient client) {
    GenerationDescription good = ViewsRun.serving(client, "orders");
    client.definitions().apply(good.yaml().replace("l.product.name", "l.product.nam"));
    ViewsRun.await(
        "a misspelt column is refused",
        () ->
            client.definitions().get("View", "orders").current().orElseThrow().parts().stream()
                .anyMatch(
                    part ->
                        part.refused()
                            && part.error().contains("no column nam; did you mean name?")));
    assertEquals(good.number(), ViewsRun.serving(client, "orders").number());
  }

  /** A change that a subscriber has seen is in a document that is read as of that change. */
  private static void requireFresh(ByssusClient client) {
    ChangeOptions orders = ChangeOptions.fromBeginning().tables("shop.orders");
    try (ChangeSubscription changes = client.changes("shop").subscribe(orders)) {
      DatabaseChange change =
          changes.next().changes().stream()
              .filter(each -> each.kind() == ChangeKind.WRITTEN)
              .findFirst()
              .orElseThrow();
      String id = change.key().replaceAll("[^0-9]", "");
      client.views().get("orders", Key.of(id), "shop", change);
      assertThrows(
          InvalidRequestException.class,
          () -> client.views().await("orders", "shoop", List.of(change)));
    }
  }

  private static void requireExplained(ByssusClient client, String id) {
    String explained = operate(client, "explain", Map.of("partition_key", id)).result();
    assertTrue(explained.contains("shop.orders " + id + " (offset "), explained);
    assertTrue(explained.contains("document: {\"revision\":"), explained);
  }

  private static OperationDescription operate(
      ByssusClient client, String kind, Map<String, String> arguments) {
    long id = client.operations().start(kind, "View", "orders", arguments).id();
    OperationDescription ended = client.operations().await(id, now -> {});
    assertEquals(OperationState.SUCCEEDED, ended.state(), ended::error);
    return ended;
  }
}
