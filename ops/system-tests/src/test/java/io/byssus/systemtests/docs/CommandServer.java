package io.byssus.systemtests.docs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.cli.ByssusCommand;
import io.byssus.cli.core.Logging;
import io.byssus.cli.core.Streams;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Runs {@code byssus} commands for the script {@code manual/byssus}, which saves a JVM start per
 * command. It is a process of its own because commands depend on the working directory and the
 * environment. It ends when its standard input closes.
 *
 * <p>A request is a line with a directory that holds the files {@code arguments} and {@code in}.
 * The response is a line with the exit code, after {@code out} and {@code err} are written there.
 */
public final class CommandServer {
  private CommandServer() {}

  /** Listens on a free loopback port, which it prints first. */
  public static void main(String[] unused) throws IOException {
    Logging.quiet();
    new Thread(CommandServer::exitWithStdin, "stdin").start();
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      System.out.println(server.getLocalPort());
      while (true) {
        try (Socket call = server.accept()) {
          var request = new BufferedReader(new InputStreamReader(call.getInputStream(), UTF_8));
          call.getOutputStream().write((run(Path.of(request.readLine())) + "\n").getBytes(UTF_8));
        }
      }
    }
  }

  private static int run(Path call) throws IOException {
    String[] arguments = Files.readString(call.resolve("arguments")).split("\0", -1);
    try (InputStream in = Files.newInputStream(call.resolve("in"));
        var out = new PrintStream(call.resolve("out").toFile(), UTF_8);
        var err = new PrintStream(call.resolve("err").toFile(), UTF_8)) {
      return ByssusCommand.execute(
          new Streams(in, out, err, false), Arrays.copyOf(arguments, arguments.length - 1));
    }
  }

  private static void exitWithStdin() {
    try {
      System.in.readAllBytes();
    } catch (IOException e) {
      System.err.println(e);
    }
    Runtime.getRuntime().halt(0);
  }
}
