package io.byssus.systemtests.counting;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/** The events that one consumer has received, in their order. Thread-safe. */
final class Inbox implements Receiver.Listener {
  private final List<Arrival> arrivals = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();

  /**
   * One event.
   *
   * @param ignored whether the consumer must ignore it because of its sequence number
   */
  record Arrival(RowState state, boolean ignored) {}

  synchronized void add(RowState state) {
    arrivals.add(new Arrival(state, false));
  }

  synchronized void addIgnored(RowState state) {
    arrivals.add(new Arrival(state, true));
  }

  @Override
  public void add(JsonNode key, JsonNode data, boolean ignored) {
    if (ignored) {
      addIgnored(RowState.of(key, data));
    } else {
      add(RowState.of(key, data));
    }
  }

  @Override
  public synchronized void addViolation(String text) {
    violations.add(text);
  }

  synchronized List<Arrival> arrivals() {
    return List.copyOf(arrivals);
  }

  synchronized List<String> violations() {
    return List.copyOf(violations);
  }

  /** Whether an insert or update with a higher number has arrived. */
  synchronized boolean hasPassed(int number) {
    return arrivals.stream()
        .mapToInt(arrival -> arrival.state().number())
        .anyMatch(each -> each > number && each != RowState.DELETED);
  }
}
