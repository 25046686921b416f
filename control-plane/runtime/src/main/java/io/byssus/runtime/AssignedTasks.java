package io.byssus.runtime;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * The tasks that the control plane has assigned to this node. Every heartbeat response lists all of
 * them, so the node starts the listed tasks and cancels the others. A finished task stays, and can
 * be reported, for as long as it is listed. Thread-safe; the callbacks must not block.
 *
 * @param <A> an assignment in a heartbeat response
 * @param <T> the node's state for one assignment
 */
public final class AssignedTasks<A, T> {
  private final ToLongFunction<A> id;
  private final Function<A, Optional<T>> start;
  private final Consumer<T> cancel;
  private final Map<Long, T> tasks = new LinkedHashMap<>();

  /**
   * Creates an empty set.
   *
   * @param start starts a task; if it returns none, the next {@link #assign} calls it again
   */
  public AssignedTasks(ToLongFunction<A> id, Function<A, Optional<T>> start, Consumer<T> cancel) {
    this.id = id;
    this.start = start;
    this.cancel = cancel;
  }

  /** Starts the listed tasks that are new, and cancels those that are not listed. */
  public synchronized void assign(List<A> listed) {
    Set<Long> unlisted = new HashSet<>(tasks.keySet());
    for (A assignment : listed) {
      unlisted.remove(id.applyAsLong(assignment));
      tasks.computeIfAbsent(
          id.applyAsLong(assignment), key -> start.apply(assignment).orElse(null));
    }
    unlisted.forEach(this::cancel);
  }

  /** Cancels a task, if it exists. The next {@link #assign} that lists it starts it again. */
  public synchronized void cancel(long taskId) {
    Optional.ofNullable(tasks.remove(taskId)).ifPresent(cancel);
  }

  /** The task with an id, if it was started and not cancelled. */
  public synchronized Optional<T> get(long taskId) {
    return Optional.ofNullable(tasks.get(taskId));
  }

  /** The tasks in the order of their start. */
  public synchronized List<T> all() {
    return List.copyOf(tasks.values());
  }
}
