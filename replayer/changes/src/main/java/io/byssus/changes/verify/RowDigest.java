package io.byssus.changes.verify;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;

/** What rows are compared by, so that none is kept: they may be large. */
final class RowDigest {
  private RowDigest() {}

  static ByteString of(ByteString row) {
    return ByteString.copyFrom(Hashing.sha256().hashBytes(row.asReadOnlyByteBuffer()).asBytes());
  }
}
