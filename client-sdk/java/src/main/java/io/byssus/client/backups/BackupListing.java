package io.byssus.client.backups;

import java.util.List;

/**
 * The backups that a cluster can use.
 *
 * @param own its own backups, oldest first
 * @param earlier the backups of the clusters from which it was restored, oldest first; their URLs
 *     identify them, and they do not expire
 * @param problems why {@code earlier} may be incomplete or out of date
 */
public record BackupListing(
    List<BackupDescription> own, List<BackupDescription> earlier, List<String> problems) {
  /** Copies the lists. */
  public BackupListing {
    own = List.copyOf(own);
    earlier = List.copyOf(earlier);
    problems = List.copyOf(problems);
  }
}
