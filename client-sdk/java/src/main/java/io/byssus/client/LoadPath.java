package io.byssus.client;

/** How the records of a bulk load reach the servers. */
public enum LoadPath {
  /**
   * {@link #FILES} if the cluster supports it, the table has at least 64 MiB and the spool
   * directory has room, and otherwise {@link #LOG}; see {@link LoadOptions#expectedBytes}.
   */
  AUTO,
  /** As sorted files, through the cluster's object store. Needs storage format 5. */
  FILES,
  /** As ordinary writes, through Kafka. */
  LOG
}
