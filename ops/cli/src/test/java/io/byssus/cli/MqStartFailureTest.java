package io.byssus.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cluster.ChildProcess;
import io.byssus.runtime.Await;
import io.byssus.testkit.TestJvm;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs real processes, because a shutdown hook can replace the exit code. */
@Tag("slow")
final class MqStartFailureTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "worker shop",
        "github shop --repository=acme/shop --token-file=key --secret-file=key --api=http://SERVER"
      })
  void aFailedStartKeepsItsExitCode(String arguments) throws Exception {
    Files.writeString(folder.resolve("key"), "key");
    Path output = folder.resolve("output");
    try (Socket refusing = new Socket()) {
      refusing.bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0));
      String line = "mq " + arguments + " --endpoint=SERVER --timeout=200ms";
      List<String> command = TestJvm.command(160);
      command.add(ByssusMain.class.getName());
      command.addAll(
          List.of(line.replace("SERVER", "127.0.0.1:" + refusing.getLocalPort()).split(" ", -1)));
      ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
      builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
      Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
      try {
        assertTrue(process.waitFor(2, TimeUnit.MINUTES));
        assertEquals(4, process.exitValue(), Files.readString(output));
      } finally {
        process.destroyForcibly();
      }
    }
  }

  @Test
  void aWorkerStartsAlthoughItsFirstCallTimesOut() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
        ChildProcess worker = new ChildProcess("worker", folder.resolve("output"))) {
      List<String> command = TestJvm.command(160);
      command.addAll(List.of(ByssusMain.class.getName(), "mq", "worker", "shop", "--timeout=1s"));
      command.add("--endpoint=127.0.0.1:" + silent.getLocalPort());
      command.add("--data=" + folder.resolve("data"));
      worker.start(command, Map.of("CLASSPATH", System.getProperty("java.class.path")));
      Await.until(
          Duration.ofMinutes(2),
          Duration.ofMillis(50),
          () -> !worker.isAlive() || worker.logTail(50).contains("works for shop"));
      assertTrue(worker.logTail(50).contains("works for shop"), worker.logTail(50));
    }
  }
}
