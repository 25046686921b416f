package io.byssus.systemtests;

import static io.byssus.systemtests.StuckPartsTest.DEADLINE;
import static io.byssus.systemtests.StuckPartsTest.WRITES;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.Namespace;
import io.byssus.client.WriteOptions;
import io.byssus.cluster.NodeRole;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Calls that need a suspended log end at their deadline. See also {@link StuckPartsTest}. */
@Tag("slow")
@Isolated("asserts that calls end soon after their deadline")
final class StuckLogDeadlinesTest {
  private static final Duration MAX_DELAY = Duration.ofSeconds(5);

  /** A call that ignores its own deadline must not end in time because of the default one. */
  private static final Duration DEFAULT_DEADLINE = Duration.ofSeconds(60);

  @Test
  void writesAndLinearizableReadsEndInTime() throws Exception {
    TestCluster.with(
        "stuck-log",
        4,
        config -> config.withNodes(1, 2, 1).withEmbeddedExcept(NodeRole.KAFKA),
        cluster -> {
          cluster.createNamespace("log");
          try (ByssusClient client =
              cluster
                  .client()
                  .readDeadline(DEFAULT_DEADLINE)
                  .writeDeadline(DEFAULT_DEADLINE)
                  .build()) {
            Namespace namespace = client.namespace("log");
            StuckPartsTest.write(namespace, 200, StuckPartsTest.applied());
            cluster.processes().process("kafka").suspend();
            try {
              WriteOptions options = WriteOptions.defaults().withDeadline(DEADLINE);
              Map<String, Integer> ends =
                  inTime(() -> StuckPartsTest.write(namespace, WRITES, options));
              assertFalse(ends.containsKey("written"), ends::toString);
              // The first read may wait for the log, and a later one may be refused at once.
              for (int i = 0; i < 2; i++) {
                var failure = inTime(() -> StuckPartsTest.failureOfALinearizableRead(namespace));
                assertTrue(Retryable.isTransient(failure), failure::toString);
              }
            } finally {
              cluster.processes().process("kafka").resume();
            }
          }
        });
  }

  private static <T> T inTime(Supplier<T> calls) {
    long began = System.nanoTime();
    T result = calls.get();
    Duration took = Duration.ofNanos(System.nanoTime() - began);
    System.out.println("A deadline of " + DEADLINE + " ended after " + took);
    assertTrue(took.compareTo(DEADLINE.plus(MAX_DELAY)) < 0, "took " + took);
    return result;
  }
}
