package io.byssus.systemtests.mergequeue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.client.ByssusClient;
import io.byssus.client.MergeQueueClient;
import io.byssus.client.mergequeue.QueueStatus;
import io.byssus.client.mergequeue.QueuedChange;
import io.byssus.mergequeue.github.PullRequestBridge;
import io.byssus.mergequeue.github.PullRequestBridge.Timing;
import io.byssus.runtime.config.HostPort;
import io.byssus.systemtests.mergequeue.FakeRepository.Delivery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** A queue, a stand-in for GitHub, and a bridge between them that can be restarted. */
final class BridgedQueue implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(10);
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  /** Only webhooks cause work, apart from the poll at the start. */
  static final Timing WEBHOOKS =
      new Timing(Duration.ofDays(1), Duration.ofDays(1), RETRY_DELAY, WRITE_INTERVAL);

  static final Timing POLLING =
      new Timing(Duration.ofMillis(200), Duration.ofMillis(300), RETRY_DELAY, WRITE_INTERVAL);

  final FakeGitHub github = new FakeGitHub(WRITE_INTERVAL);
  final FakeRepository repository = github.repository;
  final List<String> log = new CopyOnWriteArrayList<>();
  final MergeQueueClient queue;
  final Path tokenFile;
  private final ByssusClient client;
  private final String configuredName = repository.name;
  private PullRequestBridge bridge;
  private int port;

  BridgedQueue(ByssusClient client, String name, String definition, Path folder)
      throws IOException {
    this.client = client;
    client.definitions().apply(definition);
    queue = client.mergeQueue(name);
    tokenFile = Files.writeString(folder.resolve(name + ".token"), github.token + "\n");
  }

  void start(Timing timing, String... trustedLabellers) throws IOException {
    stop();
    bridge =
        new PullRequestBridge(
            client,
            new PullRequestBridge.Settings(
                queue.name(),
                configuredName,
                "Merge",
                List.of(trustedLabellers),
                github.api(),
                tokenFile,
                FakeGitHub.SECRET,
                timing),
            log::add);
    port = bridge.start(new HostPort("127.0.0.1", 0));
  }

  void stop() {
    if (bridge != null) {
      bridge.close();
      bridge = null;
    }
  }

  int deliver(String secret, Delivery delivery) throws Exception {
    return github.deliver(port, secret, delivery);
  }

  void deliver(Delivery... deliveries) throws Exception {
    for (Delivery delivery : deliveries) {
      assertEquals(200, deliver(FakeGitHub.SECRET, delivery));
    }
  }

  /** The commit of each waiting pull request. */
  Map<Integer, String> waiting() {
    return queue.status().waiting().stream()
        .collect(Collectors.toMap(BridgedQueue::pullRequest, QueuedChange::commit));
  }

  /** All changes, waiting or ended. */
  List<QueuedChange> changes() {
    QueueStatus status = queue.status();
    return Stream.concat(status.waiting().stream(), status.ended().stream()).toList();
  }

  static int pullRequest(QueuedChange change) {
    return Integer.parseInt(change.source().substring(change.source().indexOf('#') + 1));
  }

  void awaitWaiting(Integer... numbers) {
    await()
        .untilAsserted(
            () ->
                assertEquals(
                    List.of(numbers),
                    waiting().keySet().stream().sorted().toList(),
                    log::toString));
  }

  void awaitWrite(String path, String text) {
    await().alias(path + " " + text).until(() -> writes(path, text) > 0);
  }

  void awaitLog(String text) {
    await().alias(text).until(() -> log.stream().anyMatch(line -> line.contains(text)));
  }

  long writes(String path, String text) {
    return github.writes.stream().filter(w -> w.contains(path) && w.contains(text)).count();
  }

  static ConditionFactory await() {
    return Awaitility.await().pollInterval(Duration.ofMillis(30)).atMost(TIMEOUT);
  }

  @Override
  public void close() {
    stop();
    github.close();
    assertEquals(List.of(), github.violations);
  }
}
