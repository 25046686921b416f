package io.byssus.dispatcher.writes;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.log.v1.Operation;
import io.byssus.proto.log.v1.RecordTag;
import io.byssus.proto.log.v1.Write;
import java.util.List;

/** Adapts the condition {@code tag_in} to clusters and dispatchers that predate it. */
final class TagConditions {
  private TagConditions() {}

  static boolean any(Write write) {
    for (int i = 0; i < write.getOperationsCount(); i++) {
      if (write.getOperations(i).getCondition().hasTagIn()) {
        return true;
      }
    }
    return false;
  }

  /** Replaces each condition on one tag with a condition on its version, as release 4 logged it. */
  static Write withoutHashes(Write write) {
    if (!any(write)) {
      return write;
    }
    Write.Builder older = write.toBuilder();
    for (Operation.Builder operation : older.getOperationsBuilderList()) {
      List<RecordTag> tags = operation.getCondition().getTagIn().getTagsList();
      if (tags.size() == 1) {
        operation.getConditionBuilder().setVersionEquals(tags.get(0).getVersion());
      }
    }
    return older.build();
  }

  /**
   * Returns the write in a form that every replica of a cluster can apply.
   *
   * @throws ByssusException FORMAT_NOT_RAISED if there is no such form
   */
  static Write inFormat(int format, Write write) {
    if (format >= Formats.TAG_CONDITIONS) {
      return write;
    }
    Write older = withoutHashes(write);
    if (any(older)) {
      throw new ByssusException(
          ErrorCode.FORMAT_NOT_RAISED,
          "a condition with several tags (If-Match, tag_in) needs cluster format "
              + Formats.TAG_CONDITIONS
              + "; send one tag, or run 'byssus admin finish-upgrade'");
    }
    return older;
  }
}
