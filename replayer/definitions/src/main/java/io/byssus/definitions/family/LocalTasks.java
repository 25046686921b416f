package io.byssus.definitions.family;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import java.util.Optional;

/**
 * The tasks that run in this process, which Kafka Connect creates and does not expose. Two can have
 * one name: a cancelled task that has waited for Kafka starts after its successor, and then ends at
 * once. Thread-safe.
 */
public final class LocalTasks<T> {
  private final ListMultimap<String, T> running = ArrayListMultimap.create();

  /** Adds a task that starts. */
  public synchronized void add(String name, T task) {
    running.put(name, task);
  }

  /** Removes a task that has ended. */
  public synchronized void remove(String name, T task) {
    running.remove(name, task);
  }

  /** Of the tasks with a name that have not ended, the one that started last. */
  public synchronized Optional<T> get(String name) {
    return Optional.ofNullable(Iterables.getLast(running.get(name), null));
  }
}
