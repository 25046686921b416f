package io.byssus.demo;

import io.byssus.client.ByssusClient;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;

/**
 * The demo of signals: the requests of a real web server's day are replayed while a replayer is
 * killed, and every result is compared with a plain computation. It either runs to its end or
 * throws what was not so.
 */
public final class SignalsDemo {
  /** How many steps it has. */
  public static final int STEPS = 4;

  private static final int SERVERS = 2;
  private static final int REPLAYERS = 2;

  private static final String DEFINITIONS =
      """
      apiVersion: byssus/v1
      kind: Signal
      metadata: {name: pages}
      spec:
        topic: requests
        user: event.host
        id: event.id
        where: event.status == 200 && (event.url.endsWith('.html') || event.url.endsWith('/'))
        value: event.url
      ---
      apiVersion: byssus/v1
      kind: Signal
      metadata: {name: pictures}
      spec:
        topic: requests
        user: event.host
        id: event.id
        where: event.status == 200 && (event.url.endsWith('.html') || event.url.endsWith('/'))
        join:
          topic: requests
          by: event.host
          id: event.id
          where: event.url.endsWith('.gif') || event.url.endsWith('.jpg')
          to: event.host
          within: 5s
        value: "{'page': event.url, 'pictures': size(joined)}"
      ---
      apiVersion: byssus/v1
      kind: Segment
      metadata: {name: film-fans}
      spec:
        topic: requests
        user: event.host
        id: event.id
        enter: event.url.endsWith('.mpg')
        lasts: 6h
      ---
      apiVersion: byssus/v1
      kind: Session
      metadata: {name: visits}
      spec:
        topic: requests
        user: event.host
        id: event.id
        gap: 30m
        values:
          - {name: pages, compute: distinct, of: event.url}
          - {name: bytes, compute: sum, of: event.bytes}
      """;

  private SignalsDemo() {}

  /**
   * Runs it. All processes have ended and all files are removed when this returns, and also when
   * the JVM is asked to end before.
   *
   * @param main the main class that runs the roles
   * @param temporary the directory for temporary files
   * @throws CheckFailed where something that the demo shows is not so
   */
  static void run(DemoScreen screen, String main, Path temporary)
      throws IOException, InterruptedException {
    new DemoCluster(screen, main, temporary)
        .run(
            usual -> DemoCluster.withReplayers(usual, SERVERS, REPLAYERS),
            (cluster, folder) -> steps(screen, cluster));
  }

  private static void steps(DemoScreen screen, ClusterProcesses cluster)
      throws IOException, InterruptedException {
    screen.step("Start a cluster with 2 replayers");
    new StartStep(screen).start(cluster, SERVERS);
    try (ByssusClient client = Patience.client(cluster.addresses(NodeRole.DISPATCHER))) {
      List<WebRequest> requests = WebRequest.all(Clock.systemUTC().millis());
      RequestsStep replay =
          new RequestsStep(screen, String.join(",", cluster.addresses(NodeRole.KAFKA)));
      replay.createTopic();

      screen.step("Apply one YAML file that defines two signals, a user segment and user sessions");
      client.definitions().apply(DEFINITIONS);

      screen.step("Send a day of web server requests to Kafka, and kill a replayer meanwhile");
      replay.run(cluster, requests);

      screen.step("Compare every result with an independent computation");
      new ResultsStep(screen, client, new PlainVisitors(requests)).run();
    }
  }
}
