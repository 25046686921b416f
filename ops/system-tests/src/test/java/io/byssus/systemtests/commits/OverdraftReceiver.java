package io.byssus.systemtests.commits;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.byssus.systemtests.commits.Wallets.Balance;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Receives the entries and exits of overdrawn wallets, and compares them with the journal. */
final class OverdraftReceiver implements AutoCloseable {
  private final Wallets wallets;
  private final HttpServer server;

  /** By wallet and sequence, whether the wallet is overdrawn. */
  private final Map<Integer, TreeMap<Long, Boolean>> received = new HashMap<>();

  /** The wallets must not change until the webhook's first load has ended. */
  OverdraftReceiver(Wallets wallets) throws IOException {
    this.wallets = wallets;
    wallets.all().forEach(wallet -> received.put(wallet, new TreeMap<>()));
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::receive);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
  }

  private void receive(HttpExchange exchange) throws IOException {
    try (exchange) {
      JsonNode body =
          WalletResult.json(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
      synchronized (this) {
        received
            .get(body.required("key").required("user").asInt())
            .put(body.required("sequence").asLong(), body.path("data").isObject());
      }
      exchange.sendResponseHeaders(204, -1);
    }
  }

  synchronized int count() {
    return received.values().stream().mapToInt(Map::size).sum();
  }

  /**
   * Describes each notification that no commit after the previous notification's commit caused.
   *
   * @param switches each switch of the webhook may repeat one state of each wallet
   */
  synchronized List<String> unfounded(int switches) {
    List<String> found = new ArrayList<>();
    received.forEach(
        (wallet, states) -> {
          List<Balance> history = wallets.history(wallet);
          int at = 0;
          int repeats = 0;
          for (boolean overdrawn : states.values()) {
            if (at > 0 && history.get(at).overdrawn() == overdrawn && repeats++ < switches) {
              continue;
            }
            int next = nextChange(history, at, overdrawn);
            if (next < 0) {
              found.add("wallet %d %s".formatted(wallet, overdrawn ? "entered" : "left"));
            }
            at = Math.max(at, next);
          }
        });
    return found;
  }

  private static int nextChange(List<Balance> history, int after, boolean overdrawn) {
    for (int i = after + 1; i < history.size(); i++) {
      if (history.get(i).overdrawn() == overdrawn && history.get(i - 1).overdrawn() != overdrawn) {
        return i;
      }
    }
    return -1;
  }

  /** The wallets whose last notification, or else whose first balance, differs from the latest. */
  synchronized List<Integer> outdated() {
    return wallets.all().stream()
        .filter(wallet -> known(wallet) != wallets.latest(wallet).overdrawn())
        .toList();
  }

  private boolean known(int wallet) {
    TreeMap<Long, Boolean> states = received.get(wallet);
    return states.isEmpty()
        ? wallets.history(wallet).get(0).overdrawn()
        : states.lastEntry().getValue();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
