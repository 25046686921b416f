package io.byssus.views.run;

import io.byssus.definitions.family.NextWork;
import io.byssus.definitions.family.WorkTopics;
import io.byssus.runtime.kafka.Topics;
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

  /** Adds the topics that bring work although the view's stages do not include them. */
  default void addTo(WorkTopics work) {}

  /** The work that the committed offsets of the view's stages do not show. */
  default NextWork nextWork(Topics topics) {
    return NextWork.NONE;
  }

  @Override
  void close();
}
