package io.byssus.sinks.delivery;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * What one partition commits in a transaction that fails unless the sender still owns it.
 *
 * @param endsLoad whether an end-of-snapshot record follows the results
 */
public record Commit(int partition, Cursor cursor, List<Result> results, boolean endsLoad) {
  /**
   * A row of a storing sink's table.
   *
   * @param response empty to delete the row
   */
  public record Result(ByteString key, ByteString response, long timeMs) {
    int bytes() {
      return key.size() + response.size();
    }
  }
}
