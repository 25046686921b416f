package io.byssus.storage;

import com.google.protobuf.ByteString;
import io.byssus.model.parts.PartRules;
import io.byssus.proto.log.v1.NamespaceRules;
import java.nio.ByteBuffer;

/**
 * A load from files between its first LoadFiles record and its mark or drop. Together with the
 * parts, it determines every loaded row.
 *
 * @param rules the namespace's rules at that record
 * @param position the record's position, which is the rows' version under LOG_ORDER
 * @param clockMillis the shard clock at that record, which starts the rows' times to live
 */
public record PendingLoad(
    NamespaceRules rules, ByteString manifestSha256, long position, long clockMillis) {
  private static final byte LAYOUT = 1;

  /** The staging namespace's id. */
  public int id() {
    return rules.getNamespaceId();
  }

  ShardNamespace namespace() {
    return ShardNamespace.first(rules);
  }

  byte[] encode() {
    byte[] namespace = namespace().encode();
    return ByteBuffer.allocate(1 + 2 * Long.BYTES + PartRules.HASH_BYTES + namespace.length)
        .put(LAYOUT)
        .putLong(position)
        .putLong(clockMillis)
        .put(manifestSha256.toByteArray())
        .put(namespace)
        .array();
  }

  static PendingLoad decode(byte[] bytes) {
    ByteBuffer row = ByteBuffer.wrap(bytes);
    if (row.get() != LAYOUT) {
      throw new IllegalStateException(
          "a stored load has a layout that this release does not support");
    }
    long position = row.getLong();
    long clockMillis = row.getLong();
    ByteString sha256 = ByteString.copyFrom(row, PartRules.HASH_BYTES);
    byte[] namespace = new byte[row.remaining()];
    row.get(namespace);
    return new PendingLoad(ShardNamespace.decode(namespace).rules(), sha256, position, clockMillis);
  }
}
