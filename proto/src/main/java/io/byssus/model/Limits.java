package io.byssus.model;

/** The limits on what users may ask, the same everywhere. */
public final class Limits {
  /** Bytes of a partition key and a sort key together. */
  public static final int MAX_KEY_BYTES = 4 * 1024;

  /** Bytes of the encoded key of a view's row. Two of them must fit into one key. */
  public static final int MAX_VIEW_KEY_BYTES = 1_900;

  /** Bytes of a value. */
  public static final int MAX_VALUE_BYTES = 1024 * 1024;

  /** Operations of a batch. */
  public static final int MAX_BATCH_OPERATIONS = 1_000;

  /** Bytes of keys and values of a batch. */
  public static final int MAX_BATCH_BYTES = 4 * 1024 * 1024;

  /** The alternative tags of one condition. */
  public static final int MAX_CONDITION_TAGS = 100;

  /** Keys of a multi-get. */
  public static final int MAX_MULTI_GET_KEYS = 1_000;

  /** The maximum number of reads in a {@code GetBatch} call. */
  public static final int MAX_BATCHED_GETS = 64;

  /** Bytes of values that a read gathers for one answer, the last value aside. */
  public static final int MAX_RESPONSE_BYTES = 4 * 1024 * 1024;

  /** Bytes of a message to a client: what gRPC takes where nothing else is set. */
  public static final int MAX_ANSWER_BYTES = 4 * 1024 * 1024;

  /** Bytes of a record of the log, with everything around the keys and values. */
  public static final int MAX_LOG_RECORD_BYTES = 6 * 1024 * 1024;

  /** Bytes of a gRPC message that Byssus takes. */
  public static final int MAX_GRPC_MESSAGE_BYTES = 8 * 1024 * 1024;

  /** Versions of a record that a namespace may keep readable. */
  public static final int MAX_VERSIONS = 1_000;

  /** Versions in one answer. */
  public static final int MAX_LISTED_VERSIONS = 1_000;

  /** How long a record may be given to live: 100 years. */
  public static final long MAX_TTL_MILLIS = 3_155_760_000_000L;

  /** The staleness that a BOUNDED read may allow: an hour. */
  public static final long MAX_STALENESS_MILLIS = 3_600_000;

  /** Shards of a cluster. */
  public static final int MAX_SHARDS = 65_536;

  /** Sequences of one writer and shard that may be open at once. */
  public static final int WRITER_WINDOW = 1_024;

  /** Writes of one shard that one question asks the outcomes of. */
  public static final int MAX_ASKED_OUTCOMES = 1_000;

  /** The shortest change retention of a namespace. */
  public static final long MIN_CHANGE_RETENTION_MILLIS = 1_000;

  /** The longest change retention of a namespace: 30 days. */
  public static final long MAX_CHANGE_RETENTION_MILLIS = 2_592_000_000L;

  /** How long a read of changes may wait for one. */
  public static final int MAX_CHANGE_WAIT_MILLIS = 5_000;

  /** The size at which a page of changes or a chunk of records ends by default. */
  public static final int DEFAULT_CHUNK_BYTES = 1024 * 1024;

  /** The largest such size that a read may request. With one more record it fits a response. */
  public static final int MAX_CHUNK_BYTES = 2 * 1024 * 1024;

  private Limits() {}
}
