package io.byssus.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All writes of a client share one stream per dispatcher, and stay independent of each other. */
@Timeout(30)
@Tag("integration")
final class SharedStreamTest extends WriteScenario {
  @Test
  void writesOfAllNamespacesAndTermsShareOneStreamPerDispatcher() {
    use(cluster.client().retryPolicy(PATIENT));
    writeWithManyTerms();
    cluster.dispatchers.forEach(dispatcher -> assertTrue(dispatcher.streams.get() <= 1));
  }

  private void writeWithManyTerms() {
    List<CompletableFuture<WriteResult>> writes = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      cluster.namespaces.put("n" + i % 25, 100 + i % 25);
      WriteOptions options =
          within(25_000)
              .withAcknowledgement(i % 2 == 0 ? Acknowledgement.APPLIED : Acknowledgement.LOGGED);
      writes.add(
          client.namespace("n" + i % 25).putAsync(Key.of("k" + i), ("" + i).getBytes(), options));
    }
    for (int i = 0; i < 300; i++) {
      assertEquals(i % 2 == 0, writes.get(i).join().version().isPresent());
      assertEquals(
          List.of("n" + i % 25), cluster.arrivalsOf("" + i).map(Arrival::namespace).toList());
    }
  }

  @Test
  void namespacesWhoseWritesWaitAtTheDispatcherDoNotStallAnother() {
    cluster.dispatchers.get(1).close();
    use(cluster.client().retryPolicy(PATIENT));
    cluster.faults = arrival -> arrival.text().equals("waits") ? new Fault.Delay() : Fault.NONE;
    for (int n = 0; n < 3; n++) {
      cluster.namespaces.put("throttled-" + n, 100 + n);
      // More than the stream's window, and more than a writer's window in every shard.
      for (int i = 0; i < 3_000; i++) {
        client
            .namespace("throttled-" + n)
            .putAsync(Key.of("p", "" + i), "waits".getBytes(), within(25_000));
      }
    }
    await().until(() -> cluster.stuck.size() >= cluster.windowWrites);
    IntStream.range(0, 400)
        .mapToObj(i -> places.putAsync(Key.of("k" + i), "passes"))
        .toList()
        .forEach(CompletableFuture::join);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPutPassesTheBacklogOfAStreamedWriterOfItsNamespace(boolean older) {
    cluster.dispatchers.get(1).close();
    cluster.dispatchers.get(0).older = older;
    use(cluster.client().retryPolicy(PATIENT));
    cluster.faults = arrival -> arrival.text().equals("waits") ? new Fault.Delay() : Fault.NONE;
    StreamedWriter writer = places.writer();
    for (int i = 0; i < 3 * cluster.windowWrites; i++) {
      writer.put(Key.of("k" + i), "waits");
    }
    awaitFullLane();
    assertTrue(places.put(AMSTERDAM, "passes".getBytes(), within(3_000)).tookEffect());
  }

  @Test
  void namespacesTakeTurnsOnASaturatedConnection() {
    cluster.dispatchers.get(1).close();
    cluster.windowBytes = 1L << 30;
    cluster.namespaces.put("bulk", 100);
    use(cluster.client().retryPolicy(PATIENT));
    places.put(AMSTERDAM, "connected");
    client.namespace("bulk").put(AMSTERDAM, "connected");
    CompletableFuture<Fault> reading = new CompletableFuture<>();
    cluster.faults = arrival -> reading.join();
    StreamedWriter writer = client.namespace("bulk").writer();
    for (int i = 0; i < 128; i++) {
      writer.put(Key.of("k" + i), new byte[256 * 1024]);
    }
    CompletableFuture<WriteResult> put = places.putAsync(AMSTERDAM, "small");
    reading.complete(Fault.NONE);
    assertTrue(put.join().tookEffect());
    writer.close();
    // The connection buffers at most 8 MiB, or 32 of the large writes.
    int place = cluster.arrivals.stream().map(Arrival::namespace).toList().lastIndexOf("places");
    assertTrue(place < 64, "the put arrived as number " + place);
  }

  @Test
  void waitingBatchesOfSmallOperationsLeaveRoomInTheWindow() {
    cluster.dispatchers.get(1).close();
    cluster.namespaces.put("throttled", 100);
    use(cluster.client().retryPolicy(PATIENT));
    cluster.faults =
        arrival -> arrival.namespace().equals("throttled") ? new Fault.Delay() : Fault.NONE;
    StreamedWriter writer = client.namespace("throttled").writer();
    List<CompletableFuture<WriteResult>> batches = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      WriteBatch.Builder batch = WriteBatch.of("p" + i);
      IntStream.range(0, 1_000).forEach(sortKey -> batch.delete("" + sortKey));
      batches.add(writer.write(batch.build()));
    }
    await().until(() -> cluster.stuck.size() >= 32);
    assertTrue(places.put(AMSTERDAM, "passes").tookEffect());
    assertTrue(batches.stream().noneMatch(CompletableFuture::isDone));
    assertEquals(1, cluster.dispatchers.get(0).streams.get());
  }

  @Test
  void aWriteWithoutAResultIsRepeatedAloneWhileItsStreamResponds() {
    cluster.dispatchers.get(1).close();
    places.put(AMSTERDAM, "connected");
    faultsInTurn(new Fault.Swallow());
    CompletableFuture<WriteResult> swallowed = places.putAsync(AMSTERDAM, "swallowed");
    await()
        .until(() -> places.put(Key.of("BE", "Gent"), "other").tookEffect() && swallowed.isDone());
    assertTrue(swallowed.join().tookEffect());
    assertEquals(2, cluster.arrivalsOf("swallowed").count());
    assertEquals(1, cluster.dispatchers.get(0).streams.get());
  }

  @Test
  void aWriteThatAStoppingDispatcherHasNotReadIsNotWritten() {
    // Without retries after a pause, no copy is in flight when the write ends.
    Duration never = Duration.ofMinutes(1);
    use(cluster.client().retryPolicy(PATIENT.withMaxBackoff(never).withInitialBackoff(never)));
    places.put(AMSTERDAM, "connected");
    cluster.faults = arrival -> new Fault.Stop();
    NotWrittenException e =
        failure(NotWrittenException.class, places.putAsync(AMSTERDAM, new byte[1], within(20_000)));
    assertEquals(ErrorCode.SHUTTING_DOWN, e.code());
  }

  @Test
  void aCallbackMayWaitForAWriteThatEndedInTheSameBatch() {
    ExecutorService callbacks = Executors.newCachedThreadPool();
    try {
      use(cluster.client().retryPolicy(PATIENT).callbackExecutor(callbacks));
      cluster.faults = arrival -> new Fault.StickSilently();
      List<CompletableFuture<WriteResult>> writes =
          IntStream.range(0, 20).mapToObj(i -> places.putAsync(Key.of("k" + i), "v")).toList();
      List<CompletableFuture<?>> waiting = new ArrayList<>();
      CompletableFuture<?> last = writes.get(19).exceptionally(failure -> null);
      writes.subList(0, 19).forEach(write -> waiting.add(write.handle((r, e) -> last.join())));
      // Closing ends all writes in one step.
      client.close();
      waiting.forEach(CompletableFuture::join);
      assertTrue(writes.stream().allMatch(CompletableFuture::isCompletedExceptionally));
    } finally {
      callbacks.shutdown();
    }
  }

  @Test
  void anInterruptedCloseOfAWriterEndsOnlyItsOwnWrites() {
    use(cluster.client().retryPolicy(PATIENT));
    cluster.faults = arrival -> new Fault.Delay();
    StreamedWriter writer = places.writer();
    CompletableFuture<WriteResult> own = writer.put(AMSTERDAM, "own");
    CompletableFuture<WriteResult> other = places.putAsync(Key.of("BE", "Gent"), "other");
    await().until(() -> cluster.stuck.size() == 2);
    Thread.currentThread().interrupt();
    assertThrows(CallInterruptedException.class, writer::close);
    assertTrue(Thread.interrupted());
    failure(IndeterminateException.class, own);
    assertFalse(other.isDone());
    cluster.releaseStuck();
    assertTrue(other.join().tookEffect());
  }
}
