package io.byssus.storage;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.byssus.proto.log.v1.ConflictRule;
import io.byssus.proto.log.v1.Lifetime;
import io.byssus.proto.log.v1.NamespaceRules;
import java.nio.ByteBuffer;

/**
 * A namespace as a shard knows it.
 *
 * @param rules its rules
 * @param plain whether each of its records is one row and nothing else: under LOG_ORDER, as long as
 *     no record was ever given an expiry and no older version was ever kept. Then a write without a
 *     condition goes without a look at the record
 * @param writtenVersion the {@code watched_version} of the rules at its last write
 */
record ShardNamespace(NamespaceRules rules, boolean plain, long writtenVersion) {
  private static final byte LAYOUT = 1;

  /** Has {@link #writtenVersion} before the rules. Only rules of cluster format 6 lead to it. */
  private static final byte WRITTEN_LAYOUT = 2;

  private static final long DEFAULT_RETENTION_MILLIS = 7L * 24 * 60 * 60 * 1_000;

  /** A namespace of which nothing was known. */
  static ShardNamespace first(NamespaceRules rules) {
    return new ShardNamespace(rules, true, 0).underOwnRules();
  }

  /**
   * The namespace under newer rules. Its conflict rule stays what it was: what is stored could not
   * be read under another.
   */
  ShardNamespace under(NamespaceRules newer) {
    return new ShardNamespace(
            newer.toBuilder().setConflictRule(rules.getConflictRule()).build(),
            plain,
            writtenVersion)
        .underOwnRules();
  }

  private ShardNamespace underOwnRules() {
    return byVersion() || maxVersions() > 1 ? notPlain() : this;
  }

  ShardNamespace notPlain() {
    return new ShardNamespace(rules, false, writtenVersion);
  }

  /** The namespace after a write; this instance if the write changes nothing in it. */
  ShardNamespace written() {
    long watched = rules.getWatchedVersion();
    return watched > writtenVersion ? new ShardNamespace(rules, plain, watched) : this;
  }

  int id() {
    return rules.getNamespaceId();
  }

  boolean byVersion() {
    return rules.getConflictRule() == ConflictRule.VERSION;
  }

  int maxVersions() {
    return Math.max(1, rules.getMaxVersions());
  }

  /** When a record expires that is put now; 0: never. */
  long expiresMillis(boolean hasLifetime, Lifetime lifetime, long clockMillis) {
    if (!hasLifetime) {
      long ttl = rules.getDefaultTtlMs();
      return ttl == 0 ? 0 : later(clockMillis, ttl);
    }
    return switch (lifetime.getUntilCase()) {
      case TTL_MS -> later(clockMillis, lifetime.getTtlMs());
      case EXPIRES_MS -> lifetime.getExpiresMs();
      case UNENDING, UNTIL_NOT_SET -> 0;
    };
  }

  /** Until when a version is remembered that ends at a moment, under VERSION. */
  long rememberedUntilMillis(long endMillis) {
    long retention = rules.getTombstoneRetentionMs();
    return later(endMillis, retention == 0 ? DEFAULT_RETENTION_MILLIS : retention);
  }

  /** The entry of a put under VERSION that is applied now. */
  VersionEntry versionedPut(long version, long expires, ByteString value, long clockMillis) {
    long until = expires == 0 ? 0 : rememberedUntilMillis(Math.max(expires, clockMillis));
    VersionEntry put = VersionEntry.put(version, expires, until, value);
    // What has expired before it comes is decided as what it has become: else the order would
    // matter in which it and another put of its version come.
    return put.isDueBy(clockMillis) ? put.expired() : put;
  }

  /** The sum of a moment and an unsigned span; the end of time where there is no such moment. */
  static long later(long millis, long span) {
    return span < 0 || millis > Long.MAX_VALUE - span ? Long.MAX_VALUE : millis + span;
  }

  byte[] encode() {
    byte layout = writtenVersion == 0 ? LAYOUT : WRITTEN_LAYOUT;
    ByteBuffer row = ByteBuffer.allocate(rulesAt(layout) + rules.getSerializedSize());
    row.put(layout).put((byte) (plain ? 1 : 0));
    if (layout == WRITTEN_LAYOUT) {
      row.putLong(writtenVersion);
    }
    return row.put(rules.toByteArray()).array();
  }

  private static int rulesAt(byte layout) {
    return layout == WRITTEN_LAYOUT ? 2 + Long.BYTES : 2;
  }

  static ShardNamespace decode(byte[] bytes) {
    byte layout = bytes.length == 0 ? 0 : bytes[0];
    int at = rulesAt(layout);
    if (bytes.length < at || (layout != LAYOUT && layout != WRITTEN_LAYOUT)) {
      throw new IllegalStateException(
          "stored rules have a layout that this release does not support");
    }
    try {
      return new ShardNamespace(
          NamespaceRules.parseFrom(ByteString.copyFrom(bytes, at, bytes.length - at)),
          bytes[1] == 1,
          layout == WRITTEN_LAYOUT ? ByteBuffer.wrap(bytes).getLong(2) : 0);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("stored namespace rules cannot be parsed", e);
    }
  }
}
