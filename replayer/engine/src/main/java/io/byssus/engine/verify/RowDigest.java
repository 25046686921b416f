package io.byssus.engine.verify;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;

/** What rows are compared by, so that none is kept: they may be large. */
public final class RowDigest {
  private RowDigest() {}

  public static ByteString of(ByteString row) {
    return ByteString.copyFrom(Hashing.sha256().hashBytes(row.asReadOnlyByteBuffer()).asBytes());
  }
}
