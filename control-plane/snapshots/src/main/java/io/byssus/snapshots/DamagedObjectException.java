package io.byssus.snapshots;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;

/**
 * An object of a snapshot, backup or load is missing from the store, is archived, or has the wrong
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

  /** Opens an object below a prefix, or throws this exception if it is missing or archived. */
  static InputStream open(ObjectStore store, String prefix, String object) throws IOException {
    String folderUrl = store.url() + "/" + prefix;
    try {
      return store.get(prefix + object);
    } catch (NoSuchFileException e) {
      throw missing(folderUrl, object);
    } catch (IOException e) {
      throw StoreFailure.isArchived(e) ? archived(folderUrl, object, false) : e;
    }
  }

  static void requireHash(String folderUrl, String object, ByteString expected, ByteString found)
      throws DamagedObjectException {
    if (!expected.equals(found)) {
      throw corrupt(folderUrl, object, "its SHA-256 hash does not match");
    }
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
