package io.byssus.model;

import com.google.protobuf.ByteString;
import io.byssus.proto.log.v1.RecordTag;

/** Computes the tags that conditions compare and that HTTP responses report as entity tags. */
public final class RecordTags {
  private RecordTags() {}

  /**
   * Returns the tag of a record. It includes a hash, because a version can recur with another value
   * in a VERSION namespace or a rebuilt view.
   */
  public static RecordTag of(long version, ByteString value) {
    return RecordTag.newBuilder()
        .setVersion(version)
        .setValueHash(XxHash64.hash(value.toByteArray(), 0))
        .build();
  }
}
