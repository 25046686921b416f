package io.byssus.views.run;

import java.util.List;

/** A member of a view's group of workers, which compute the documents. Thread-safe. */
interface ViewWorker extends AutoCloseable {
  void start();

  /** Its last error; empty if it has none. */
  String problem();

  /** Whether it is the worker that does what must be done once. */
  boolean leads();

  /** What keeps documents at an earlier commit. */
  default List<String> heldBy() {
    return List.of();
  }

  @Override
  void close();
}
