package io.byssus.engine.feed;

/**
 * The rules of change capture that keep mirrors right. Each can be left out, to see what it
 * prevents.
 */
enum CaptureRule {
  FENCING("the transaction of a source task that has been replaced fails", 2),
  ONE_TRANSACTION("changes and the source's position are committed in one transaction", 0),
  READ_COMMITTED("sinks read committed records only", 9),
  VERSION("the version of a mirrored row is its offset + 1; the higher version wins", 13),
  DELETES_REMEMBERED("a deleted row leaves its version behind", 112),
  SWEEP("at a snapshot's end a sink deletes what the snapshot has not confirmed", 4),
  SWEEP_ALL_PARTITIONS("every partition gets the end of a snapshot, also one without rows", 44),
  SWEEP_OWN_PARTITION("a sink sweeps only the keys of its own partition", 4),
  SWEEP_LINEARIZABLE("the sweep reads LINEARIZABLE", 46),
  SWEEP_BEFORE_COMMIT("the offset of a snapshot's end is committed after the sweep", 1_385),
  BEGIN_IN_END("a snapshot's end carries its begin; it is kept nowhere else", 4),
  BEGIN_NOT_EARLIER("the begin is noted when the snapshot begins, not when the task is made", 544),
  BEGIN_BEFORE_READ("the begin is noted before the first row is written", 4),
  END_OWED("the source's position says that the end of a snapshot is still to be written", 3_400),
  WINDOW("rows read while the binlog is followed give way to changes around the read", 115),
  COMPACT_BEHIND_SINKS("compaction leaves alone what a sink has yet to read", 567);

  final String text;

  /** The first run that goes wrong without the rule. */
  final long knownSeed;

  CaptureRule(String text, long knownSeed) {
    this.text = text;
    this.knownSeed = knownSeed;
  }
}
