package io.byssus.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherFactory;

/** Uses child JVMs, because the guard cannot be removed once it is installed. */
@Tag("integration")
final class SocketGuardTest {
  private static final List<Callable<AutoCloseable>> ATTEMPTS =
      List.of(
          Socket::new,
          ServerSocket::new,
          SocketChannel::open,
          ServerSocketChannel::open,
          Selector::open);

  @Test
  void aUnitTestCannotOpenASocketAndTheErrorNamesTheTag() throws Exception {
    String error = "Unit tests must not open sockets. Add @Tag(\"integration\") to this test.";
    assertEquals(Collections.nCopies(ATTEMPTS.size(), error), results("forbidden"));
  }

  @Test
  void otherTestsCanOpenSockets() throws Exception {
    assertEquals(Collections.nCopies(ATTEMPTS.size(), "opened"), results("allowed"));
  }

  private static List<String> results(String sockets) throws Exception {
    Process jvm =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-Dsockets=" + sockets,
                "-cp",
                System.getProperty("java.class.path"),
                Child.class.getName())
            .start();
    String output = new String(jvm.getInputStream().readAllBytes(), UTF_8);
    String errors = new String(jvm.getErrorStream().readAllBytes(), UTF_8);
    assertEquals(0, jvm.waitFor(), errors);
    return output.lines().toList();
  }

  /** Opens a JUnit session, as Maven does, and prints the result of each attempt. */
  static final class Child {
    private Child() {}

    public static void main(String[] arguments) throws Exception {
      LauncherFactory.openSession().close();
      for (Callable<AutoCloseable> attempt : ATTEMPTS) {
        try {
          attempt.call().close();
          System.out.println("opened");
        } catch (AssertionError e) {
          System.out.println(e.getMessage());
        }
      }
    }
  }
}
