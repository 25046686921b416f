package io.byssus.client;

import io.byssus.model.Position;
import java.util.List;
import java.util.Optional;

/**
 * The records of a key range in one shard, as of one position.
 *
 * @param records the records, ordered by the unsigned bytes of partition key and sort key. May be
 *     empty before the end of the shard, if many records have expired
 * @param position the exact position at which the records were read
 * @param next the last key of the range, after which the next chunk begins; empty if the range
 *     extends to the end of the shard
 */
public record RecordChunk(List<StoredRecord> records, Position position, Optional<Key> next) {
  /** Copies the list. */
  public RecordChunk {
    records = List.copyOf(records);
  }
}
