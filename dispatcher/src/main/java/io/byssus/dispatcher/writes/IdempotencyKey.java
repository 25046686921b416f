package io.byssus.dispatcher.writes;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.byssus.model.ByssusException;
import io.byssus.model.CallHeaders;
import io.byssus.model.StampTimes;
import io.byssus.model.Stamps;
import io.byssus.model.XxHash64;
import io.byssus.proto.internal.v1.WriteOutcome;
import io.byssus.proto.log.v1.Operation;
import io.byssus.proto.log.v1.RecordTag;
import io.byssus.proto.log.v1.Write;
import io.byssus.proto.log.v1.WriterStamp;
import io.grpc.Context;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A caller's name for all attempts of one write. Every dispatcher derives the same writer from it,
 * so the shard applies only the first attempt. See decision 0083.
 */
public record IdempotencyKey(String text) {
  /** The key of the current call; null if it has none. */
  public static final Context.Key<IdempotencyKey> CURRENT = Context.key("idempotency-key");

  private static final int MAX_LENGTH = 255;

  public IdempotencyKey {
    check(text);
  }

  /** Throws INVALID_REQUEST for a text that a header cannot carry unchanged. */
  public static void check(String text) {
    if (text.isEmpty()
        || !text.equals(text.strip())
        || text.length() > MAX_LENGTH
        || !text.chars().allMatch(c -> c >= ' ' && c <= '~')) {
      throw invalid(
          "must have 1 to "
              + MAX_LENGTH
              + " printable ASCII characters, without spaces at its ends; use a UUID");
    }
  }

  /** The error for a key that cannot be used. */
  static ByssusException invalid(String problem) {
    return ByssusException.invalid(CallHeaders.IDEMPOTENCY_KEY.name(), problem);
  }

  /** Dispatchers of different releases must compute the same writer and hash. */
  WriterStamp stamp(int namespaceId, Write write, long nowMillis) {
    byte[] writer =
        Hashing.sha256()
            .newHasher()
            .putInt(namespaceId)
            .putInt(text.length())
            .putString(text, StandardCharsets.US_ASCII)
            .putBytes(write.getPartitionKey().toByteArray())
            .hash()
            .asBytes();
    return Stamps.toLog(
            ByteString.copyFrom(writer), 1, 1, nowMillis + StampTimes.ACCEPTED_FOR_MILLIS)
        .toBuilder()
        .setWriteHash(XxHash64.hash(hashed(write).toByteArray(), 0) | 1)
        .build();
  }

  /** The stored hash treats a condition on one tag as a condition on that tag's version. */
  private static Write hashed(Write write) {
    Write.Builder hashed = write.toBuilder();
    for (Operation.Builder operation : hashed.getOperationsBuilderList()) {
      List<RecordTag> tags = operation.getCondition().getTagIn().getTagsList();
      if (tags.size() == 1) {
        operation.getConditionBuilder().setVersionEquals(tags.get(0).getVersion());
      }
    }
    return hashed.build();
  }

  /** Throws INVALID_REQUEST if the outcome is that of a different write with the same key. */
  static void checkSameWrite(WriterStamp stamp, WriteOutcome outcome) {
    if (outcome.getWriteHash() != 0 && outcome.getWriteHash() != stamp.getWriteHash()) {
      throw invalid(
          "was already used for a different write, so this one was not applied; use a new key for"
              + " each write");
    }
  }
}
