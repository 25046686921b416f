package io.byssus.systemtests.clients;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.ReadOptions;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients in Python, Go and curl write and read while the dispatchers are killed in turn. */
final class ClientRoundsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  @TempDir private Path folder;

  @Test
  @Tag("slow")
  void noWriteIsMissedOrCountedTwice() throws Exception {
    run(100, 2);
  }

  @Test
  @Tag("faults")
  void theSameHoldsForTenThousandRounds() throws Exception {
    run(10_000, 30);
  }

  private void run(int rounds, int kills) throws Exception {
    ClientTools.writeProtos(folder);
    ClientTools.run(
        folder,
        """
        cp "$ROOT"/ops/system-tests/src/test/clients/rounds.* "$ROOT/client-sdk/python/tests/rounds.py" .
        buf generate protos --template '{"version": "v2", "plugins": [
          {"local": "protoc-gen-go", "out": "src"}, {"local": "protoc-gen-go-grpc", "out": "src"}]}'
        GO111MODULE=off GOPATH=$PWD:/usr/share/gocode go build rounds.go
        """);
    TestCluster.with(
        "client-rounds",
        4,
        config ->
            config
                .withNodes(1, 2, 2)
                .withReplayers(1)
                .withHttp()
                .withEmbeddedExcept(NodeRole.DISPATCHER),
        cluster -> {
          ExecutorService threads = Executors.newCachedThreadPool();
          try (ByssusClient client = cluster.client().build()) {
            ClientSteps.capture(client, "rounds", "");
            Path killing = Files.createFile(folder.resolve("killing"));
            List<Future<String>> clients = start(cluster.processes(), rounds, threads);
            for (int kill = 0; kill < kills; kill++) {
              awaitProgress(client, clients);
              String dispatcher = "dispatcher-" + (1 + kill % 2);
              cluster.processes().process(dispatcher).kill();
              cluster.processes().start(dispatcher);
              cluster.processes().awaitServing(dispatcher, TIMEOUT);
            }
            awaitProgress(client, clients);
            Files.delete(killing);
            for (Future<String> each : clients) {
              System.out.println(each.get());
            }
            counts(client).forEach(count -> assertTrue(count >= rounds));
          } finally {
            threads.shutdownNow();
          }
        });
  }

  private List<Future<String>> start(ClusterProcesses nodes, int rounds, ExecutorService threads) {
    String grpc = rounds + " " + String.join(" ", nodes.addresses(NodeRole.DISPATCHER));
    String http =
        rounds + " " + nodes.httpUrl("dispatcher-1") + " " + nodes.httpUrl("dispatcher-2");
    return Stream.of(
            "byssus-python rounds.py " + grpc, "./rounds " + grpc, "bash rounds.sh " + http)
        .map(script -> threads.submit(() -> ClientTools.run(folder, script)))
        .toList();
  }

  private static void awaitProgress(ByssusClient client, List<Future<String>> clients) {
    List<Long> before = counts(client);
    Awaitility.await("each client makes progress")
        .atMost(TIMEOUT)
        .until(
            () -> {
              List<Long> now = counts(client);
              return clients.stream().anyMatch(Future::isDone)
                  || IntStream.range(0, now.size()).allMatch(i -> now.get(i) > before.get(i) + 10);
            });
  }

  private static List<Long> counts(ByssusClient client) {
    var latest =
        ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE).withDeadline(TIMEOUT);
    return Stream.of("python", "go", "curl")
        .map(name -> client.namespace("rounds").get(Key.of(name), latest))
        .map(found -> found.map(record -> Long.parseLong(record.valueUtf8())).orElse(0L))
        .toList();
  }
}
