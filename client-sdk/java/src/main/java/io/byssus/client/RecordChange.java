package io.byssus.client;

import io.byssus.model.Position;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;

/** An effective change of one record; see {@link NamespaceChanges}. Immutable. */
public final class RecordChange {
  /** What happened to the record. */
  public enum Kind {
    /** A put or an increment set the record. */
    PUT,
    /** A write removed the record: a delete, or a put whose expiry time had passed. */
    DELETE,
    /** The record expired. */
    EXPIRE
  }

  private final io.byssus.proto.kv.v1.RecordChange change;

  RecordChange(io.byssus.proto.kv.v1.RecordChange change) {
    this.change = change;
  }

  /** What happened to the record. */
  public Kind kind() {
    return switch (change.getKind()) {
      case RECORD_PUT -> Kind.PUT;
      case RECORD_DELETED -> Kind.DELETE;
      case RECORD_EXPIRED -> Kind.EXPIRE;
      case RECORD_CHANGE_KIND_UNSPECIFIED, UNRECOGNIZED ->
          throw new IllegalStateException(
              "change kind " + change.getKindValue() + " is not supported; upgrade the SDK");
    };
  }

  /** The record's key. */
  public Key key() {
    return Key.of(change.getKey().getPartitionKey(), change.getKey().getSortKey());
  }

  /** A copy of the new value, which for an increment is the sum. Empty unless this is a put. */
  public byte[] value() {
    return change.getRecord().getValue().toByteArray();
  }

  /** The new value as UTF-8. */
  public String valueUtf8() {
    return change.getRecord().getValue().toString(StandardCharsets.UTF_8);
  }

  /**
   * The version of the write, or of the record that expired; unsigned. Under {@code VERSION}, two
   * changes of a record can have the same version, so order changes by their position.
   */
  public long version() {
    return change.getRecord().getVersion();
  }

  /** When the new record expires. Empty if it does not, or if this is not a put. */
  public Optional<Instant> expires() {
    long millis = change.getRecord().getExpiresMs();
    return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
  }

  /** The position of the log record that caused the change. Several changes can share one. */
  public Position position() {
    return Position.of(change.getPosition());
  }

  /** The shard clock at that position. */
  public Instant time() {
    return Instant.ofEpochMilli(change.getTimeMs());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RecordChange that && change.equals(that.change);
  }

  @Override
  public int hashCode() {
    return change.hashCode();
  }

  @Override
  public String toString() {
    return "RecordChange[" + kind() + " " + key() + ", " + position() + "]";
  }
}
