package io.byssus.systemtests.counting;

import static io.byssus.systemtests.counting.Consumer.EVENT_STREAM;
import static io.byssus.systemtests.counting.Consumer.SUBSCRIBER;
import static io.byssus.systemtests.counting.Consumer.WEBHOOK;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.ports.FreePorts;
import io.byssus.runtime.Await;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The consumers of one source, and what they have received. */
final class Consumers implements AutoCloseable {
  /** The consumers that receive changes as they happen. */
  static final List<Consumer> LIVE = List.of(WEBHOOK, SUBSCRIBER, EVENT_STREAM);

  /** Longer than the three minutes for which a webhook waits for a stopped source. */
  static final Duration TIMEOUT = Duration.ofMinutes(5);

  private static final Duration POLL = Duration.ofMillis(200);

  final Receiver receiver;
  final Subscriber subscriber;
  final EventSource events;

  private final Map<Consumer, Inbox> inboxes = new EnumMap<>(Consumer.class);

  Consumers(Site site, String source, FreePorts ports) throws IOException {
    for (Consumer consumer : Consumer.values()) {
      inboxes.put(consumer, new Inbox());
    }
    int http = URI.create(site.cluster().processes().httpUrl("dispatcher-1")).getPort();
    receiver = new Receiver(ports.next(), inbox(WEBHOOK));
    subscriber = new Subscriber(site.client().changes(source), inbox(SUBSCRIBER));
    events = new EventSource(site.forward(ports.next(), http), source, inbox(EVENT_STREAM));
  }

  Inbox inbox(Consumer consumer) {
    return inboxes.get(consumer);
  }

  void disconnectSubscribers() throws InterruptedException {
    subscriber.disconnect();
    events.disconnect();
  }

  void reconnectSubscribers() {
    subscriber.connect();
    events.reconnect();
  }

  /** Waits until each live consumer has received a change that is committed after this call. */
  void awaitFlow(Application application) throws InterruptedException {
    int last = application.journal().size();
    List<Consumer> behind =
        Await.value(
            TIMEOUT,
            POLL,
            () -> LIVE.stream().filter(each -> !inbox(each).hasPassed(last)).toList(),
            List::isEmpty);
    assertEquals(List.of(), behind, "consumers that receive no more changes");
  }

  @Override
  public void close() {
    receiver.close();
    subscriber.close();
    events.close();
  }
}
