package io.byssus.spark.namespaces;

import java.util.Optional;
import org.apache.spark.sql.connector.write.V1Write;
import org.apache.spark.sql.connector.write.Write;
import org.apache.spark.sql.connector.write.streaming.StreamingWrite;
import org.apache.spark.sql.sources.InsertableRelation;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Receives a batch write as a whole query, which a load from files needs in order to shuffle by
 * shard. A table chooses this interface for all its batch writes, so the others are submitted again
 * to a table that takes them task by task.
 *
 * @param tasks the write for streams and through the log
 * @param files present if the write overwrites the namespace
 */
record QueryWrite(Write tasks, Optional<FileOverwrite> files, CaseInsensitiveStringMap options)
    implements V1Write {
  /** The internal option that marks the second submission. */
  static final String BY_TASK = "__bytask";

  @Override
  public String description() {
    return tasks.description();
  }

  @Override
  public StreamingWrite toStreaming() {
    return tasks.toStreaming();
  }

  @Override
  public InsertableRelation toInsertableRelation() {
    return (query, ignored) -> {
      if (files.isEmpty() || !files.get().tryLoad(query)) {
        query
            .write()
            .format(NamespaceSource.class.getName())
            .options(options.asCaseSensitiveMap())
            .option(BY_TASK, true)
            .mode(files.isPresent() ? "overwrite" : "append")
            .save();
      }
    };
  }
}
