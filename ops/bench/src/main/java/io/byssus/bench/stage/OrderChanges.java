package io.byssus.bench.stage;

import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.keys.RowKey;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.Cut;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Changes of orders, and the documents that they must lead to. They are written into their topics
 * as a change source writes them: a database and its capture would set the pace. For one thread at
 * a time.
 */
public final class OrderChanges implements AutoCloseable {
  /** What the tables' names end with. */
  static final List<String> TABLES = List.of("orders", "customers", "items", "products");

  private static final int ITEMS = 3;
  private static final int PRODUCTS = 10_000;
  private static final int LAST = 200;

  /** Capture writes a cut for each poll, which has at most about this many changes. */
  private static final int CHANGES_PER_CUT = 8_192;

  private static final int READ_AT_ONCE = 1_000;
  private static final String NOTE = "n".repeat(80);

  private final KafkaProducer<byte[], byte[]> producer;
  private final AtomicReference<Exception> failure = new AtomicReference<>();
  private final String topics;
  private final boolean captured;
  private final Shape shape;
  private final Namespace documents;

  /** How often each order was changed; all else follows from it. */
  private final int[] revisions;

  private int renamings;
  private long changes;
  private Optional<String> cuts = Optional.empty();
  private final Map<TopicPartition, Long> ends = new ConcurrentHashMap<>();
  private long uncut;

  /**
   * How large the tables are.
   *
   * @param toMany whether each order has three items, each with a product
   * @param transactional whether a view of them has {@code atomicity: transaction}
   */
  public record Shape(int orders, int customers, boolean toMany, boolean transactional) {
    /** Tables for a view with {@code atomicity: row}. */
    public Shape(int orders, int customers, boolean toMany) {
      this(orders, customers, toMany, false);
    }
  }

  /**
   * @param topics what the tables' topics begin with
   * @param captured whether rows lie where a change source puts them; else where Kafka does
   */
  OrderChanges(String kafka, String topics, boolean captured, Shape shape, Namespace documents) {
    this.producer =
        new KafkaClients(kafka)
            .producer("bench-orders", Map.of("linger.ms", 20, "batch.size", 1 << 17));
    this.topics = topics;
    this.captured = captured;
    this.shape = shape;
    this.documents = documents;
    this.revisions = new int[shape.orders];
  }

  /** Also writes cuts to a topic, as capture does for {@code atomicity: transaction}. */
  void writeCuts(String topic) {
    cuts = Optional.of(topic);
  }

  /** Writes every row; returns when all documents can be read. */
  void load() throws InterruptedException, TimeoutException {
    writeCustomers();
    if (shape.toMany) {
      IntStream.range(0, PRODUCTS)
          .forEach(id -> write("products", id, "\"name\":\"product " + id + "\""));
      IntStream.range(0, ITEMS * shape.orders).forEach(this::writeItem);
    }
    IntStream.range(0, shape.orders).forEach(this::writeOrder);
    awaitAll();
  }

  /**
   * Changes the next orders: a tenth get another customer, a third of those with items only another
   * product.
   */
  public void change(int count) {
    for (int i = 0; i < count; i++) {
      int order = (int) (changes++ % shape.orders);
      revisions[order]++;
      if (changesByItem(order)) {
        writeItem(ITEMS * order);
      } else {
        writeOrder(order);
      }
    }
    cut();
  }

  /** Renames every customer; returns when the last orders show it. */
  public void renameCustomers() throws InterruptedException, TimeoutException {
    renamings++;
    writeCustomers();
    await(IntStream.range(shape.orders - LAST, shape.orders));
  }

  /** Waits for the last changes, of which some are in every partition. */
  public void awaitLast() throws InterruptedException, TimeoutException {
    awaitChanged(LAST);
  }

  /** Waits until the documents of so many of the last changes are what they must be. */
  public void awaitChanged(int count) throws InterruptedException, TimeoutException {
    for (long from = changes - count; from < changes; from += READ_AT_ONCE) {
      await(
          LongStream.range(from, Math.min(changes, from + READ_AT_ONCE))
              .mapToInt(change -> (int) (change % shape.orders)));
    }
  }

  /** Waits until every document is what it must be. */
  public void awaitAll() throws InterruptedException, TimeoutException {
    for (int from = 0; from < shape.orders; from += READ_AT_ONCE) {
      await(IntStream.range(from, Math.min(shape.orders, from + READ_AT_ONCE)));
    }
  }

  /** Those of some orders that have a document. Thread-safe. */
  public List<Long> readable(List<Long> orders) {
    List<Key> keys = orders.stream().map(id -> Key.of(id.toString())).toList();
    return keys.isEmpty()
        ? List.of()
        : documents.multiGet(keys, ReplayerCluster.EVENTUAL).records().keySet().stream()
            .map(key -> Long.valueOf(key.partitionKeyUtf8()))
            .toList();
  }

  private void await(IntStream orders) throws InterruptedException, TimeoutException {
    cut();
    producer.flush();
    if (failure.get() != null) {
      throw new IllegalStateException(
          "failed to write the benchmark's row changes to Kafka", failure.get());
    }
    Map<Key, String> open = new HashMap<>();
    orders.forEach(order -> open.put(Key.of(Integer.toString(order)), document(order)));
    ReplayerCluster.await(
        () -> {
          documents
              .multiGet(List.copyOf(open.keySet()), ReplayerCluster.EVENTUAL)
              .records()
              .forEach((key, record) -> open.remove(key, record.valueUtf8()));
          return open.isEmpty();
        },
        "the view's documents to reflect the benchmark's row changes");
  }

  private String document(int order) {
    String products =
        IntStream.range(ITEMS * order, ITEMS * order + ITEMS)
            .mapToObj(item -> "\"product " + product(item) + "\"")
            .collect(Collectors.joining(",", ",\"products\":[", "]"));
    return "{"
        + note(order)
        + ",\"customer\":"
        + name(customer(order))
        + (shape.toMany ? products : "")
        + "}";
  }

  private boolean changesByItem(int order) {
    return shape.toMany && order % 3 == 0;
  }

  private int revision(int order) {
    return changesByItem(order) ? 0 : revisions[order];
  }

  private String note(int order) {
    return "\"note\":\"" + NOTE + revision(order) + "\"";
  }

  private int customer(int order) {
    return (order + (order % 10 == 0 ? revision(order) : 0)) % shape.customers;
  }

  private String name(int customer) {
    return "\"customer " + customer + "." + renamings + "\"";
  }

  private int product(int item) {
    int order = item / ITEMS;
    return (item + (item % ITEMS == 0 && changesByItem(order) ? revisions[order] : 0)) % PRODUCTS;
  }

  private void writeCustomers() {
    IntStream.range(0, shape.customers)
        .forEach(id -> write("customers", id, "\"name\":" + name(id)));
  }

  private void writeOrder(int order) {
    write("orders", order, "\"customer_id\":" + customer(order) + "," + note(order));
  }

  private void writeItem(int item) {
    write("items", item, "\"order_id\":" + item / ITEMS + ",\"product_id\":" + product(item));
  }

  private void write(String table, int id, String columns) {
    Integer partition =
        captured ? new RowKey(Integer.toString(id), "").partition(EventTopic.PARTITIONS) : null;
    String key = "{\"id\":" + id + "}";
    String change = "{\"op\":\"u\",\"after\":{\"id\":" + id + "," + columns + "}}";
    producer.send(
        new ProducerRecord<>(
            topics + table,
            partition,
            key.getBytes(StandardCharsets.UTF_8),
            change.getBytes(StandardCharsets.UTF_8)),
        this::written);
    if (++uncut >= CHANGES_PER_CUT) {
      cut();
    }
  }

  private void written(RecordMetadata record, Exception failed) {
    failure.compareAndSet(null, failed);
    if (failed == null && cuts.isPresent()) {
      ends.put(new TopicPartition(record.topic(), record.partition()), record.offset() + 1);
    }
  }

  private void cut() {
    if (cuts.isEmpty() || uncut == 0) {
      return;
    }
    uncut = 0;
    producer.flush();
    Map<String, List<Long>> offsets = new HashMap<>();
    for (String table : TABLES) {
      offsets.put(
          topics + table,
          Topics.partitions(topics + table, EventTopic.PARTITIONS).stream()
              .map(p -> ends.getOrDefault(p, 0L))
              .toList());
    }
    producer.send(new ProducerRecord<>(cuts.get(), new Cut(offsets).toJson()), this::written);
  }

  @Override
  public void close() {
    producer.close();
  }
}
