package io.byssus.snapshots;

import java.io.IOException;

/**
 * An object of a snapshot or backup is missing from the store, is archived, or has the wrong
 * content.
 */
public final class DamagedObjectException extends IOException {
  private static final long serialVersionUID = 1;

  private final String object;
  private final boolean corrupt;

  private DamagedObjectException(String message, String object, boolean corrupt) {
    super(message);
    this.object = object;
    this.corrupt = corrupt;
  }

  static DamagedObjectException missing(String folderUrl, String object) {
    return new DamagedObjectException(
        "object " + folderUrl + object + " is missing", object, false);
  }

  static DamagedObjectException corrupt(String folderUrl, String object, String why) {
    return new DamagedObjectException(
        "object " + folderUrl + object + " is damaged: " + why, object, true);
  }

  static DamagedObjectException archived(String folderUrl, String object, boolean corrupt) {
    return new DamagedObjectException(
        "object %s%s is archived; retrieve it with S3's RestoreObject, and remove the bucket's archiving rule"
            .formatted(folderUrl, object),
        object,
        corrupt);
  }

  /** The object's key below the folder of its shard, or below the folder of backups. */
  public String object() {
    return object;
  }

  /**
   * Whether the object exists with the wrong content. Otherwise it is missing. An archived object
   * of a snapshot counts as missing, so that it gets no permanent damage mark. An archived backup
   * file counts as corrupt, so that it is not mistaken for an expired one.
   */
  public boolean isCorrupt() {
    return corrupt;
  }
}
