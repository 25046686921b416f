package io.byssus.sinks.delivery;

/** An action that a {@link DeliveryQueue} has its caller perform. */
public final class Task {
  private final Step step;
  private final Delivery delivery;
  private final Outcome cause;
  final Lane.Item item;
  final long startMs;

  /** Whether the key had failed when the task began. */
  final boolean retry;

  /** The kinds of actions. Only {@link #SEND} may fail; the caller retries the others. */
  public enum Step {
    /** Reads the ledger or the cache: {@link Outcome.Accepted} or {@link Outcome.Missing}. */
    LOOK_UP,
    /** Sends the request once. */
    SEND,
    /** Writes the ledger or the cache; the outcome has the response that the cache keeps. */
    RECORD,
    /** Writes a dead letter. */
    DEAD_LETTER
  }

  Task(Step step, Lane.Item item, Outcome cause, long startMs) {
    this.step = step;
    this.item = item;
    this.delivery = item.delivery;
    this.cause = cause;
    this.startMs = startMs;
    this.retry = item.row.retry != null;
  }

  /** What to do. */
  public Step step() {
    return step;
  }

  /** The delivery. */
  public Delivery delivery() {
    return delivery;
  }

  /** The delivery's partition. */
  public int partition() {
    return item.row.lane.partition;
  }

  /** The acceptance to {@link Step#RECORD}, or the rejection of a {@link Step#DEAD_LETTER}. */
  public Outcome cause() {
    return cause;
  }
}
