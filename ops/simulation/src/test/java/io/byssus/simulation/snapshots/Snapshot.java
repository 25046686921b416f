package io.byssus.simulation.snapshots;

/**
 * A snapshot as the catalog lists it.
 *
 * @param backup the number of the newest backup that had started when the leader requested it
 * @param takenAt the true time of its checkpoint
 * @param scrubbedAt when all its objects were last written or read
 * @param stamp the control plane's timestamp of the entry that recorded it
 */
record Snapshot(
    Folder.Key manifest,
    Head head,
    int backup,
    int server,
    int takenAt,
    int scrubbedAt,
    int stamp) {

  int sequence() {
    return manifest.sequence();
  }

  Snapshot stamped(int time) {
    return new Snapshot(manifest, head, backup, server, takenAt, scrubbedAt, time);
  }

  /** This snapshot with another manifest, which adds the log's records up to {@code end}. */
  Snapshot withTail(Folder.Key extended, Head end) {
    return new Snapshot(extended, end, backup, server, takenAt, scrubbedAt, stamp);
  }

  /** This snapshot as the origin of a new cluster, which numbers its backups from the start. */
  Snapshot inNewCluster() {
    return new Snapshot(manifest, head, -1, server, takenAt, scrubbedAt, 0);
  }

  @Override
  public String toString() {
    return "snapshot " + sequence() + " of server " + server + " (" + head + ")";
  }
}
