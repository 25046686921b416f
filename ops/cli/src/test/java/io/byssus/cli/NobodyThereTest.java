package io.byssus.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.ports.FreePorts;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands whose endpoint nobody listens at. */
@Tag("integration")
class NobodyThereTest {
  private final CommandRun command = new CommandRun();

  private static String nobody() {
    return "127.0.0.1:" + FreePorts.nextUntilExit();
  }

  private int execute(String... words) {
    return command.execute(List.of(words));
  }

  @Test
  void nobodyThereIsExitCodeFour() {
    String nobody = nobody();
    String[] get = {"kv", "get", "t", "k", "--endpoint", nobody, "--timeout", "300ms"};
    assertEquals(4, command.execute(List.of(get)), command::errors);
    String[] put = {"kv", "put", "t", "k", "v", "--endpoint", nobody, "--timeout", "300ms"};
    assertEquals(4, command.execute(List.of(put)), command::errors);
    String[] nodes = {"admin", "nodes", "--endpoint", nobody, "--timeout", "300ms"};
    assertEquals(4, command.execute(List.of(nodes)), command::errors);
  }

  @Test
  void nobodyThereIsSaidAtOnceAndInOneLine() {
    String nobody = nobody();
    long begin = System.nanoTime();
    assertEquals(4, execute("kv", "get", "t", "k", "--endpoint", nobody, "--timeout", "10m"));
    assertTrue(System.nanoTime() - begin < TimeUnit.MINUTES.toNanos(1), "it did not wait");
    assertEquals(
        "byssus: cannot reach "
            + nobody
            + " (connection refused); start a local cluster with 'byssus local', or set"
            + " another address with --endpoint\n",
        command.errors());

    // Too long for a name, so that no name server is asked.
    String unknown = "x".repeat(64) + ":7400";
    assertEquals(4, execute("kv", "put", "t", "k", "v", "--endpoint", nobody + "," + unknown));
    assertTrue(
        command
            .errors()
            .startsWith(
                "byssus: not written: cannot reach "
                    + nobody
                    + " (connection refused) or "
                    + unknown
                    + " (unknown host);"),
        command.errors());
  }

  @Test
  void argumentsAreValidatedBeforeTheCommandConnects() {
    String nobody = nobody();
    command.expect(2, nobody, "kv", "mget", "t");
    command.expect(2, nobody, "kv", "scan", "t", "p", "--limit", "-1");
    command.expect(2, nobody, "access", "apply", "-f", "no-such-file.yaml");
    command.expect(2, nobody, "backup", "restore-namespace", "t", "--into", "u");
    command.expect(2, nobody, "mq", "report", "q", "abc", "build", "passed");

    command.expect(4, nobody, "mq", "report", "q", "a".repeat(40), "build", "passed");
    assertTrue(command.errors().startsWith("byssus: not written: cannot reach"), command.errors());
  }

  @Test
  void oneOfSeveralEndpointsIsEnough() throws IOException {
    String nobody = nobody();
    try (FakeDispatcher dispatcher = new FakeDispatcher()) {
      String both = nobody + "," + dispatcher.address();
      assertEquals(0, execute("admin", "nodes", "--endpoint", both), command::errors);
    }
  }
}
