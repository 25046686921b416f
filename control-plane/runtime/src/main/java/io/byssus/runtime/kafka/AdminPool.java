package io.byssus.runtime.kafka;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsResult;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.ListTopicsResult;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;

/**
 * Admin clients with equal settings. A client sends one request at a time to each broker, so with
 * one client every busy definition would slow down all others. The pool adds a client when calls
 * queue in all that it has, and keeps it until it is closed. Thread-safe.
 */
final class AdminPool implements AutoCloseable {
  private static final int MAX_CLIENTS = 16;
  private static final int MAX_CALLS_PER_CLIENT = 2;

  // Not zero, which Kafka's client can take for unlimited.
  private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(100);

  private final Supplier<Admin> open;
  private final List<Client> clients = new ArrayList<>();

  private record Client(Admin admin, AtomicInteger calls) {}

  /** One asynchronous call of an admin client. */
  interface Call {
    Object start(Admin admin) throws ReflectiveOperationException;
  }

  /** Opens the first client, and so reports invalid settings now. */
  AdminPool(Supplier<Admin> open) {
    this.open = open;
    add();
  }

  /** Starts a call on a client with few calls in flight, and returns its result object. */
  Object start(Call call) throws ReflectiveOperationException {
    Client client = choose();
    KafkaFuture<?> end = null;
    try {
      Object result = call.start(client.admin);
      end = end(result);
      return result;
    } finally {
      if (end == null) {
        client.calls.decrementAndGet();
      } else {
        end.whenComplete((value, failure) -> client.calls.decrementAndGet());
      }
    }
  }

  private synchronized Client choose() {
    if (clients.isEmpty()) {
      throw new KafkaException("The admin client is closed");
    }
    Client client = clients.stream().min(Comparator.comparingInt(one -> one.calls.get())).get();
    if (client.calls.get() >= MAX_CALLS_PER_CLIENT && clients.size() < MAX_CLIENTS) {
      client = add();
    }
    client.calls.incrementAndGet();
    return client;
  }

  private Client add() {
    var client = new Client(open.get(), new AtomicInteger());
    clients.add(client);
    return client;
  }

  /** Null except for the calls that running definitions repeat. Results have no common type. */
  private static KafkaFuture<?> end(Object result) {
    if (result instanceof ListOffsetsResult offsets) {
      return offsets.all();
    }
    if (result instanceof ListConsumerGroupOffsetsResult committed) {
      return committed.all();
    }
    if (result instanceof DescribeTopicsResult described) {
      return described.allTopicNames();
    }
    return result instanceof ListTopicsResult listed ? listed.listings() : null;
  }

  @Override
  public synchronized void close() {
    clients.forEach(client -> client.admin.close(CLOSE_TIMEOUT));
    clients.clear();
  }
}
