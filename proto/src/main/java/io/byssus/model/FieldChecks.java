package io.byssus.model;

import com.google.protobuf.ByteString;
import io.byssus.proto.kv.v1.Consistency;
import io.byssus.proto.kv.v1.Criticality;
import io.byssus.proto.kv.v1.Key;
import io.byssus.proto.kv.v1.ReadChangesRequest;
import io.byssus.proto.kv.v1.ReadChunkRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects what is wrong with the fields of one request, for one {@link ErrorCode#INVALID_REQUEST}
 * that names each of them and its limit. Holds the checks that more than one process makes. Not
 * thread-safe.
 */
public final class FieldChecks {
  /** More would not fit into a response's headers. */
  private static final int MAX_PROBLEMS = 8;

  private static final int WRITER_ID_BYTES = 16;

  /** Made when there is one: nearly all requests have none. */
  private List<FieldProblem> problems = List.of();

  private int unnamed;

  /** A problem that the caller has found. */
  public void problem(String field, String problem) {
    if (problems.isEmpty()) {
      problems = new ArrayList<>();
    }
    if (problems.size() < MAX_PROBLEMS) {
      problems.add(new FieldProblem(field, problem));
    } else {
      unnamed++;
    }
  }

  /** A number of things that has an upper limit; {@code unit} is their plural. */
  public void atMost(String field, long actual, long limit, String unit) {
    if (actual > limit) {
      problem(field, "is " + actual + " " + unit + "; the limit is " + limit);
    }
  }

  /** A list that needs at least one item; {@code field} is also the plural of its items. */
  public void count(String field, int actual, int limit) {
    if (actual == 0) {
      problem(field, "is empty; 1 to " + limit + " " + field + " are allowed");
    }
    atMost(field, actual, limit, field);
  }

  /** The name of a namespace. */
  public void namespace(String field, String name) {
    NamespaceNames.problem(name).ifPresent(problem -> problem(field, problem));
  }

  /** How critical a request is. */
  public void criticality(String field, Criticality criticality) {
    if (criticality == Criticality.UNRECOGNIZED) {
      problem(field, "is not supported; use SHEDDABLE, DEFAULT or CRITICAL");
    }
  }

  /** A record's name. */
  public void key(String field, Key key) {
    if (isValid(key)) {
      return;
    }
    partitionKey(field + ".partition_key", key.getPartitionKey());
    sortKey(field, key.getPartitionKey(), key.getSortKey());
  }

  /** Whether {@link #key} accepts a key. Lets a caller build the field's name only if needed. */
  public static boolean isValid(Key key) {
    int partitionBytes = key.getPartitionKey().size();
    return partitionBytes > 0 && partitionBytes + key.getSortKey().size() <= Limits.MAX_KEY_BYTES;
  }

  /** A partition key, but for its length, which counts with each sort key. */
  public void partitionKey(String field, ByteString partitionKey) {
    if (partitionKey.isEmpty()) {
      problem(field, "is empty; at least 1 byte is required");
    }
  }

  /** A sort key, or the end of a range of them: counts together with the partition key. */
  public void sortKey(String field, ByteString partitionKey, ByteString sortKey) {
    int bytes = partitionKey.size() + sortKey.size();
    if (bytes > Limits.MAX_KEY_BYTES) {
      problem(
          field,
          "is "
              + bytes
              + " bytes, partition key and sort key together; the limit is "
              + Limits.MAX_KEY_BYTES);
    }
  }

  /**
   * How strong a read is: {@code consistency} and {@code max_staleness_ms} of the message at a
   * path.
   */
  public void readLevel(String path, Consistency level, long maxStalenessMillis) {
    if (level == Consistency.UNRECOGNIZED) {
      problem(
          path + ".consistency",
          "is not supported; use EVENTUAL, SESSION, BOUNDED or LINEARIZABLE");
    } else if (level != Consistency.BOUNDED) {
      if (maxStalenessMillis != 0) {
        problem(path + ".max_staleness_ms", "is only allowed with the consistency level BOUNDED");
      }
    } else if (maxStalenessMillis < 1 || maxStalenessMillis > Limits.MAX_STALENESS_MILLIS) {
      problem(
          path + ".max_staleness_ms",
          "is "
              + Long.toUnsignedString(maxStalenessMillis)
              + "; 1 to "
              + Limits.MAX_STALENESS_MILLIS
              + " is allowed with BOUNDED");
    }
  }

  /** A range of versions, in the fields {@code from_version} and {@code to_version}. */
  public void versions(long from, long to) {
    if (to != 0 && Long.compareUnsigned(from, to) > 0) {
      problem(
          "from_version",
          "is "
              + Long.toUnsignedString(from)
              + ", above to_version, which is "
              + Long.toUnsignedString(to));
    }
  }

  /** A read of changes, except for its namespace and shard. */
  public void changes(ReadChangesRequest request) {
    position("after", request.getAfter());
    if (request.getAfter() == Position.NONE && request.getSkip() != 0) {
      problem("skip", "is only allowed with after");
    }
    long waitMillis = Integer.toUnsignedLong(request.getWaitMs());
    atMost("wait_ms", waitMillis, Limits.MAX_CHANGE_WAIT_MILLIS, "ms");
    chunkBytes(request.getMaxBytes());
  }

  /** A read of a chunk of records, except for its namespace and shard. */
  public void chunk(ReadChunkRequest request) {
    if (request.hasAfter()) {
      key("after", request.getAfter());
    }
    position("at_least", request.getAtLeast());
    chunkBytes(request.getMaxBytes());
  }

  private void chunkBytes(int maxBytes) {
    atMost("max_bytes", Integer.toUnsignedLong(maxBytes), Limits.MAX_CHUNK_BYTES, "bytes");
  }

  private void position(String field, long position) {
    if (position != Position.NONE && Position.incarnation(position) == 0) {
      problem(field, "is not a valid log position");
    }
  }

  /** The id of a writer. */
  public void writerId(String field, ByteString writerId) {
    if (writerId.size() != WRITER_ID_BYTES) {
      problem(
          field, "is " + writerId.size() + " bytes; exactly " + WRITER_ID_BYTES + " are needed");
    }
  }

  /**
   * The place of a write among its writer's.
   *
   * @param path what stands before {@code sequence} and {@code lowest_open} in the fields' names
   */
  public void sequence(String path, long sequence, long lowestOpen) {
    if (sequence < 1) {
      problem(
          path + "sequence",
          "is " + Long.toUnsignedString(sequence) + "; 1 to 2^63 - 1 is allowed");
    } else if (lowestOpen < 1 || lowestOpen > sequence) {
      problem(
          path + "lowest_open",
          "is "
              + Long.toUnsignedString(lowestOpen)
              + "; it must be from 1 to the write's sequence, which is "
              + sequence);
    } else if (sequence - lowestOpen >= Limits.WRITER_WINDOW) {
      problem(
          path + "lowest_open",
          "is "
              + (sequence - lowestOpen)
              + " less than the write's sequence; the difference may be at most "
              + (Limits.WRITER_WINDOW - 1));
    }
  }

  /**
   * Ends the checks.
   *
   * @throws ByssusException INVALID_REQUEST where a problem was found
   */
  public void finish() {
    if (unnamed > 0) {
      problems.add(new FieldProblem("…", "and " + unnamed + " more problems"));
    }
    if (!problems.isEmpty()) {
      throw ByssusException.invalid(problems);
    }
  }
}
