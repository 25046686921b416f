package io.byssus.model.parts;

import com.google.protobuf.ByteString;
import io.byssus.model.Limits;
import io.byssus.model.ShardHash;
import io.byssus.proto.admin.v1.LoadRecord;
import io.byssus.proto.log.v1.Lifetime;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.Optional;

/**
 * What the records of one load must satisfy.
 *
 * @param namespaceId the staging namespace
 * @param versioned whether its conflict rule is VERSION
 */
public record PartRules(int namespaceId, int shardCount, boolean versioned) {
  /** The maximum size of a part before compression. */
  public static final int MAX_PART_BYTES = 64 * 1024 * 1024;

  /** The maximum size of a part as it is stored. */
  public static final int MAX_STORED_BYTES = MAX_PART_BYTES + MAX_PART_BYTES / 16;

  /** The maximum number of parts of a load. Their hashes fit one gRPC message. */
  public static final int MAX_PARTS = 200_000;

  /** The size of a part's hash. */
  public static final int HASH_BYTES = 32;

  private static final Comparator<ByteString> BYTEWISE =
      ByteString.unsignedLexicographicalComparator();

  /** Compares records in the order of a part, which is also the order of a shard's keys. */
  public static int compare(LoadRecord a, LoadRecord b) {
    int order = BYTEWISE.compare(a.getPartitionKey(), b.getPartitionKey());
    return order != 0 ? order : BYTEWISE.compare(a.getSortKey(), b.getSortKey());
  }

  /** A new digest for the hash that names a part. */
  public static MessageDigest digest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java runtime has SHA-256", e);
    }
  }

  /** The shard of a record. */
  public int shard(LoadRecord record) {
    return ShardHash.shard(namespaceId, record.getPartitionKey(), shardCount);
  }

  /** Why a record cannot be loaded; empty if it can. */
  public Optional<String> problem(LoadRecord record) {
    int keyBytes = record.getPartitionKey().size() + record.getSortKey().size();
    if (record.getPartitionKey().isEmpty()) {
      return Optional.of("partition_key is empty; at least 1 byte is required");
    }
    if (keyBytes > Limits.MAX_KEY_BYTES) {
      return Optional.of(
          "key is %d bytes; the limit is %d".formatted(keyBytes, Limits.MAX_KEY_BYTES));
    }
    if (record.getValue().size() > Limits.MAX_VALUE_BYTES) {
      return Optional.of(
          "value is %d bytes; the limit is %d"
              .formatted(record.getValue().size(), Limits.MAX_VALUE_BYTES));
    }
    if (versioned == (record.getVersion() == 0)) {
      return Optional.of(
          versioned
              ? "version must be at least 1 under the conflict rule VERSION"
              : "version must not be set under the conflict rule LOG_ORDER");
    }
    return record.hasLifetime() ? problem(record.getLifetime()) : Optional.empty();
  }

  private static Optional<String> problem(Lifetime lifetime) {
    boolean valid =
        switch (lifetime.getUntilCase()) {
          case TTL_MS -> lifetime.getTtlMs() > 0 && lifetime.getTtlMs() <= Limits.MAX_TTL_MILLIS;
          case EXPIRES_MS -> lifetime.getExpiresMs() > 0;
          case UNENDING -> true;
          case UNTIL_NOT_SET -> false;
        };
    return valid
        ? Optional.empty()
        : Optional.of(
            "lifetime must have a ttl_ms of 1 to %d, an expires_ms of at least 1, or be unending"
                .formatted(Limits.MAX_TTL_MILLIS));
  }
}
