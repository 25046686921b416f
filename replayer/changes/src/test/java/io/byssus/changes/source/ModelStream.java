package io.byssus.changes.source;

import io.byssus.changes.database.ChangeStream;
import io.byssus.keys.TableName;
import java.util.Map;
import org.apache.kafka.connect.source.SourceTaskContext;

/** A stream that is always connected, and has the definition of every table. */
interface ModelStream extends ChangeStream {
  @Override
  default boolean isKnown(TableName table) {
    return true;
  }

  @Override
  default boolean isResumable(Map<String, ?> offset) {
    return true;
  }

  @Override
  default boolean isAway() {
    return false;
  }

  @Override
  default void initialize(SourceTaskContext context) {}

  @Override
  default void start(Map<String, String> config) {}

  @Override
  default void stop() {}
}
