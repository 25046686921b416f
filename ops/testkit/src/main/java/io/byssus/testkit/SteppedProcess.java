package io.byssus.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Straight-line code that can be interrupted between any two of its effects, for models of what
 * several processes do at a time.
 *
 * <p>Every effect (a read, a write, a commit) is a {@link #step}. The model lets a process take a
 * few steps, then others. To go on, the code runs again from the top, and steps taken before answer
 * what they answered then. So everything outside of a step must follow from the results of steps
 * alone: no random numbers, no fields that a step may change meanwhile.
 */
public abstract class SteppedProcess {
  private static final class Pause extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Pause() {
      super(null, null, false, false);
    }
  }

  private final List<Object> results = new ArrayList<>();
  private int next;
  private int budget;

  /** What the process waits for; null: it can go on. */
  private BooleanSupplier awaited;

  /** One round of work, from taking records to committing their offsets. */
  protected abstract void round();

  /** Whether a new round would find something to do. */
  protected abstract boolean hasWork();

  /** Whether it can go on. */
  public final boolean isBusy() {
    return awaited == null ? !results.isEmpty() || hasWork() : awaited.getAsBoolean();
  }

  /** Whether it has started a round and not finished it. */
  public final boolean isInRound() {
    return !results.isEmpty();
  }

  /** Takes up to so many steps of the round. */
  public final void advance(int steps) {
    budget = steps;
    next = 0;
    try {
      round();
      results.clear();
    } catch (Pause pause) {
      // Goes on here the next time.
    }
  }

  /** Waits for a condition that others bring about; it may hold no more afterwards. */
  protected final void await(BooleanSupplier condition) {
    if (next == results.size() && !condition.getAsBoolean()) {
      awaited = condition;
      throw new Pause();
    }
    awaited = null;
    step(() -> true);
  }

  /** Takes an effect, or answers what it came to before. */
  @SuppressWarnings("unchecked")
  protected final <T> T step(Supplier<T> effect) {
    if (next < results.size()) {
      return (T) results.get(next++);
    }
    if (budget == 0) {
      throw new Pause();
    }
    budget--;
    T result = effect.get();
    results.add(result);
    next++;
    return result;
  }
}
