package io.byssus.storage;

/**
 * What a shard's log has recorded about the name of a namespace. Each number is a version of the
 * namespace's rules, or 0 for none.
 *
 * @param rulesVersion the newest rules
 * @param retiredVersion when the namespace lost the name that clients read
 * @param writtenVersion the start of the latest load that a write to the namespace has followed
 */
public record NameMarks(long rulesVersion, long retiredVersion, long writtenVersion) {
  /** The marks of a namespace that the log has not mentioned. */
  public static final NameMarks NONE = new NameMarks(0, 0, 0);

  static final NameMarks DROPPED = new NameMarks(Long.MAX_VALUE, Long.MAX_VALUE, 0);
}
