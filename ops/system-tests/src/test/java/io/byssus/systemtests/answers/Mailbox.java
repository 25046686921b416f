package io.byssus.systemtests.answers;

import com.fasterxml.jackson.databind.JsonNode;
import io.byssus.systemtests.counting.Receiver;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The copy that a webhook's receiver keeps, and the changes that are not checked yet. Thread-safe.
 */
final class Mailbox implements Receiver.Listener {
  private final Map<Integer, JsonNode> copy = new TreeMap<>();
  private final List<Read> changes = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();

  /** The receiver begins with the existing rows, which a webhook does not send by default. */
  Mailbox(Reader reader, Map<Integer, JsonNode> rows) {
    reader.ids().forEach(id -> copy.put(id, rows.getOrDefault(id, Values.ABSENT)));
  }

  @Override
  public synchronized void add(JsonNode key, JsonNode data, boolean ignored) {
    if (!ignored) {
      int id = key.elements().next().asInt();
      copy.put(id, data.isObject() ? Values.of(data) : Values.ABSENT);
      changes.add(Read.unmarked(Map.of(id, copy.get(id))));
    }
  }

  @Override
  public synchronized void addViolation(String text) {
    violations.add(text);
  }

  /** Removes and returns the changes in their order. The last element is the whole copy. */
  synchronized List<Read> take() {
    if (!violations.isEmpty()) {
      throw new AssertionError("a webhook has breached its protocol: " + violations);
    }
    List<Read> reads = new ArrayList<>(changes);
    changes.clear();
    reads.add(Read.unmarked(new TreeMap<>(copy)));
    return reads;
  }
}
