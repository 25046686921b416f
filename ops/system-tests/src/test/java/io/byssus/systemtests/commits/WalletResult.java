package io.byssus.systemtests.commits;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.byssus.systemtests.commits.Wallets.Balance;
import java.io.UncheckedIOException;
import java.util.List;

/** The results of a {@link WalletGraph}, and what each must show for a wallet's balance. */
enum WalletResult {
  /** The aggregate of the bookings. */
  BALANCES("balances", "", "results"),
  /** The segment of the balances below zero. */
  OVERDRAWN("overdrawn", "-members", "members"),
  /** The view that joins a wallet's bookings, their aggregate and the segment. */
  STATEMENTS("statements", "", "results");

  private static final ObjectMapper JSON = new ObjectMapper();

  private final String definition;
  private final String namespaceSuffix;
  private final String table;

  WalletResult(String definition, String namespaceSuffix, String table) {
    this.definition = definition;
    this.namespaceSuffix = namespaceSuffix;
    this.table = table;
  }

  String namespace(String graph) {
    return graph + "-" + definition + namespaceSuffix;
  }

  /** Whether a topic has this result of a graph. */
  boolean isIn(String topic, String graph) {
    return topic.endsWith("." + table + "." + graph + "-" + definition);
  }

  /** Whether a value, which is a missing or null node if the key is absent, shows a balance. */
  boolean shows(JsonNode value, Balance balance) {
    return switch (this) {
      case BALANCES -> balance.count() == 0 ? !value.isObject() : hasSums(value, balance);
      case OVERDRAWN -> value.isObject() == balance.overdrawn();
      case STATEMENTS ->
          hasSums(value, balance)
              && BALANCES.shows(value.path("balance"), balance)
              && OVERDRAWN.shows(value.path("member"), balance);
    };
  }

  /** The index of the first balance from {@code since} on that a value shows; -1 if none. */
  int find(JsonNode value, List<Balance> history, int since) {
    for (int i = since; i < history.size(); i++) {
      if (shows(value, history.get(i))) {
        return i;
      }
    }
    return -1;
  }

  private static boolean hasSums(JsonNode value, Balance balance) {
    return balance.equals(
        new Balance(
            value.path("count").asLong(-1),
            value.path("total").asLong(Long.MIN_VALUE),
            value.path("tags").asLong(-1)));
  }

  /** Parses JSON; empty text gives a missing node. */
  static JsonNode json(String text) {
    try {
      return JSON.readTree(text);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
