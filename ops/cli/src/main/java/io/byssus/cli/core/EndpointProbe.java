package io.byssus.cli.core;

import io.byssus.clustermap.Threads;
import io.byssus.runtime.config.DurationText;
import io.byssus.runtime.config.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Finds out at once whether anybody listens at some addresses. The SDK goes on trying until a
 * call's time is over, which is right for an application and puzzles a person at a terminal.
 */
final class EndpointProbe {
  private EndpointProbe() {}

  /** What became of one address; no problem where it takes connections. */
  private record Look(HostPort endpoint, Optional<String> problem) {}

  /**
   * Connects to all of them at once, and looks no further when one takes the connection.
   *
   * @return the addresses with the reason of each, as in {@code 127.0.0.1:7400 (connection
   *     refused)}; empty where one takes connections
   */
  static Optional<String> problem(List<HostPort> endpoints, Duration limit)
      throws InterruptedException {
    ExecutorService threads = Threads.pool("endpoint-probe", endpoints.size());
    try {
      CompletionService<Look> looks = new ExecutorCompletionService<>(threads);
      Map<HostPort, String> problems = new LinkedHashMap<>();
      for (HostPort endpoint : endpoints) {
        problems.put(endpoint, "no answer within " + DurationText.write(limit));
        looks.submit(() -> new Look(endpoint, problem(endpoint, limit)));
      }
      long end = System.nanoTime() + limit.toNanos();
      for (int i = 0; i < endpoints.size(); i++) {
        Future<Look> next = looks.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
        if (next == null) {
          break;
        }
        Look look = next.get();
        if (look.problem().isEmpty()) {
          return Optional.empty();
        }
        problems.put(look.endpoint(), look.problem().get());
      }
      return Optional.of(
          problems.entrySet().stream()
              .map(entry -> entry.getKey() + " (" + entry.getValue() + ")")
              .collect(Collectors.joining(" or ")));
    } catch (ExecutionException e) {
      throw new IllegalStateException("an address could not be checked", e.getCause());
    } finally {
      threads.shutdownNow();
    }
  }

  /** A name may have several addresses, of which the process has one. */
  private static Optional<String> problem(HostPort endpoint, Duration limit) {
    String problem = "no address";
    try {
      for (InetAddress address : InetAddress.getAllByName(endpoint.host())) {
        try (Socket socket = new Socket()) {
          socket.connect(
              new InetSocketAddress(address, endpoint.port()),
              (int) Math.max(1, Math.min(Integer.MAX_VALUE, limit.toMillis())));
          return Optional.empty();
        } catch (SocketTimeoutException e) {
          problem = "no answer within " + DurationText.write(limit);
        } catch (IOException e) {
          problem = lowerCase(String.valueOf(e.getMessage()));
        }
      }
    } catch (UnknownHostException e) {
      problem = "unknown host";
    }
    return Optional.of(problem);
  }

  private static String lowerCase(String sentence) {
    return sentence.isEmpty()
        ? sentence
        : Character.toLowerCase(sentence.charAt(0)) + sentence.substring(1);
  }
}
