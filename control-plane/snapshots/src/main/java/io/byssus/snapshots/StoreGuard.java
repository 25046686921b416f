package io.byssus.snapshots;

import java.io.IOException;

/**
 * Checks that this cluster still owns a folder in the store. Call it after listing the objects to
 * delete, so that none of them belongs to a cluster that has taken over.
 */
@FunctionalInterface
public interface StoreGuard {
  /**
   * Reads the folder's claims.
   *
   * @throws IOException if another cluster has claimed the folder, or the store is unavailable
   */
  void requireOwnership() throws IOException;
}
