package io.byssus.changes.namespace;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A shard of {@link NamespaceCaptureModel}: its records and its changes at every position. */
final class ModelShard {
  /** The revision of an absent record. */
  static final int ABSENT = 0;

  record Change(int position, int key, int revision) {}

  private final List<Map<Integer, Integer>> states = new ArrayList<>(List.of(Map.of()));
  private final List<Change> changes = new ArrayList<>();

  /** Changes at or before this position can no longer be read. */
  int lost;

  /** The position that the slowest replica has applied. */
  int slowest;

  int end() {
    return states.size() - 1;
  }

  int revision(int position, int key) {
    return states.get(position).getOrDefault(key, ABSENT);
  }

  /** Appends a position that changes no record, such as a write to another namespace. */
  void advance() {
    states.add(new TreeMap<>(states.get(end())));
  }

  /** Changes what reads return at the last position. */
  void set(int key, int revision) {
    states.get(end()).put(key, revision);
  }

  /** Retains a change at the last position. */
  void retain(int key, int revision) {
    changes.add(new Change(end(), key, revision));
  }

  /** The changes in {@code (after, until]}, including those that are lost. */
  List<Change> changes(int after, int until) {
    return changes.stream().filter(c -> c.position > after && c.position <= until).toList();
  }
}
