package io.byssus.changes.dynamodb;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import software.amazon.awssdk.services.dynamodb.model.Shard;

/**
 * How far one stream was read: a cursor for each shard, the horizon, and an estimate of the time
 * that all shards have reached. Times are seconds on the server's clock. Does no I/O, and is not
 * thread-safe.
 */
final class StreamProgress {
  /**
   * A shard that is read from its start skips trimmed records without an error, so trimming is
   * inferred from time. Records last 24 hours, and {@link #reached} can overestimate by the age of
   * an open shard, which is about 4 hours.
   */
  static final Duration MAX_LAG = Duration.ofHours(18);

  /** An empty page does not prove that a shard has no further records. */
  private static final int EMPTY_PAGES_AT_END = 5;

  private static final int MAX_DELAY_SECONDS = 128;
  private static final int MAX_INCOMPLETE_LISTINGS = 20;
  private static final String FINISHED = "finished";

  /** The state of one shard. Only the sequence number is stored. */
  static final class Cursor {
    final String id;

    /** Of the last record that was read; empty before the first. */
    String sequenceNumber;

    /** Null if the next read must request one. */
    String iterator;

    Pace pace;
    private String parent;
    private boolean listed;
    private boolean closed;
    private long reached;
    private long firstEmptyPage;
    private int emptyPages;

    /** The number of consecutive listings that lacked the shard. */
    private int absences;

    private Cursor(String id, String sequenceNumber) {
      this.id = id;
      this.sequenceNumber = sequenceNumber;
    }

    /** Whether the last listing showed that the shard receives no further records. */
    boolean isClosed() {
      return closed;
    }

    private boolean isFinished() {
      return sequenceNumber.equals(FINISHED);
    }
  }

  private final String arn;
  private final Map<String, Cursor> cursors = new TreeMap<>();
  private long horizon;
  private long reached;
  private long listed;
  private int incompleteListings;

  /** How long a new record or shard is assumed to remain invisible. */
  private long delay = 1;

  private StreamProgress(String arn, long horizon) {
    this.arn = arn;
    this.horizon = horizon;
  }

  /** Starts at the open shards. A scan that starts later covers the closed ones. */
  static StreamProgress start(String arn, List<Shard> shards, long horizon) {
    var progress = new StreamProgress(arn, horizon);
    for (Shard shard : shards) {
      progress.add(shard.shardId(), isClosed(shard) ? FINISHED : "");
    }
    return progress;
  }

  /** Reads the result of {@link #encode}. No shard is readable before the next listing. */
  static StreamProgress decode(String text) {
    String[] fields = text.split(" ", -1);
    var progress = new StreamProgress(fields[0], Long.parseLong(fields[1]));
    progress.reached = Long.parseLong(fields[2]);
    for (int i = 3; i < fields.length; i += 2) {
      progress.add(fields[i], fields[i + 1]);
    }
    return progress;
  }

  String encode() {
    var text = new StringBuilder(arn + " " + horizon + " " + reached);
    cursors.forEach((id, c) -> text.append(' ').append(id).append(' ').append(c.sequenceNumber));
    return text.toString();
  }

  private void add(String id, String sequenceNumber) {
    cursors.put(id, new Cursor(id, sequenceNumber));
  }

  private static boolean isClosed(Shard shard) {
    return shard.sequenceNumberRange() != null
        && shard.sequenceNumberRange().endingSequenceNumber() != null;
  }

  String arn() {
    return arn;
  }

  /** Records up to this time may be older than rows that were emitted. */
  long horizon() {
    return horizon;
  }

  void raiseHorizon(long time) {
    horizon = Math.max(horizon, time);
  }

  /** All records before this time have probably been read. */
  long reached() {
    return reached;
  }

  /** Whether records that are still needed may have been trimmed. */
  boolean isTooOld(long now) {
    return now - Math.max(reached, horizon) > MAX_LAG.toSeconds();
  }

  /**
   * Adds new shards and forgets expired ones. A listing has no order, and any shard can be missing
   * from it.
   *
   * <p>A shard that is read twice overwrites newer items. A shard therefore counts as new only if
   * its parent has a cursor and none of its descendants has one, and parents are forgotten first.
   *
   * @param time when the listing began
   * @return false if a shard stays unrelated to all cursors, so that it may or may not be new
   */
  boolean list(List<Shard> shards, long time) {
    Map<String, Shard> unknown = new HashMap<>();
    shards.forEach(shard -> unknown.put(shard.shardId(), shard));
    cursors.values().forEach(c -> c.absences = unknown.containsKey(c.id) ? 0 : c.absences + 1);
    cursors.values().removeIf(this::isExpired);
    Set<String> ancestors = ancestors(unknown);
    boolean attached = true;
    while (attached) {
      attached = unknown.values().removeIf(s -> attach(s, ancestors.contains(s.shardId())));
    }
    unknown.keySet().removeAll(ancestors);
    incompleteListings = unknown.isEmpty() ? 0 : incompleteListings + 1;
    listed = unknown.isEmpty() ? time : listed;
    return incompleteListings < MAX_INCOMPLETE_LISTINGS;
  }

  private boolean isExpired(Cursor cursor) {
    return cursor.isFinished()
        && cursor.absences >= MAX_INCOMPLETE_LISTINGS
        && !hasCursor(cursor.parent);
  }

  /** The ids of all known ancestors of the shards that have cursors. */
  private Set<String> ancestors(Map<String, Shard> listing) {
    Set<String> ancestors = new HashSet<>();
    for (Cursor cursor : cursors.values()) {
      String id = listing.containsKey(cursor.id) ? parent(listing, cursor.id) : cursor.parent;
      while (id != null && ancestors.add(id)) {
        id = parent(listing, id);
      }
    }
    return ancestors;
  }

  private static String parent(Map<String, Shard> listing, String id) {
    return listing.containsKey(id) ? listing.get(id).parentShardId() : null;
  }

  private boolean attach(Shard shard, boolean isAncestor) {
    String parent = shard.parentShardId();
    if (!hasCursor(shard.shardId()) && !hasCursor(parent)) {
      return false;
    }
    Cursor cursor =
        cursors.computeIfAbsent(shard.shardId(), id -> new Cursor(id, isAncestor ? FINISHED : ""));
    cursor.parent = parent;
    cursor.listed = true;
    cursor.closed = isClosed(shard);
    return true;
  }

  private boolean hasCursor(String id) {
    return id != null && cursors.containsKey(id);
  }

  /** The unfinished shards whose parents are finished. */
  List<Cursor> readable() {
    return cursors.values().stream().filter(c -> c.listed && isFrontier(c)).toList();
  }

  private boolean isFrontier(Cursor cursor) {
    return !cursor.isFinished()
        && (!hasCursor(cursor.parent) || cursors.get(cursor.parent).isFinished());
  }

  /** Whether a shard is known to be missing from the last listing. */
  boolean awaitsShards() {
    return incompleteListings > 0 || !childless().isEmpty();
  }

  /** The finished shards whose children have not been listed yet. */
  private List<Cursor> childless() {
    Set<String> parents = new HashSet<>();
    cursors.values().forEach(cursor -> parents.add(cursor.parent));
    return cursors.values().stream()
        .filter(c -> c.isFinished() && !parents.contains(c.id))
        .toList();
  }

  void read(Cursor cursor, String sequenceNumber, long created) {
    cursor.sequenceNumber = sequenceNumber;
    cursor.reached = created;
    cursor.emptyPages = 0;
  }

  void readEmptyPage(Cursor cursor, long now) {
    if (cursor.emptyPages++ == 0) {
      cursor.firstEmptyPage = now;
    }
    // A closed shard reports its end, so it needs no estimate.
    if (cursor.emptyPages == EMPTY_PAGES_AT_END && !cursor.closed) {
      cursor.reached = Math.max(cursor.reached, cursor.firstEmptyPage - delay);
    }
    cursor.emptyPages %= EMPTY_PAGES_AT_END;
  }

  void finish(Cursor cursor) {
    cursor.sequenceNumber = FINISHED;
  }

  /** Updates {@link #reached}. */
  void estimate() {
    long time = listed - delay;
    for (Cursor cursor : cursors.values()) {
      time = isFrontier(cursor) ? Math.min(time, cursor.reached) : time;
    }
    for (Cursor cursor : childless()) {
      // The limit keeps snapshots going if the children never appear.
      time = Math.min(time, Math.max(cursor.reached, listed - MAX_DELAY_SECONDS));
    }
    reached = Math.max(reached, time);
  }

  /**
   * Called for a record up to the horizon. If the estimate was wrong, later ones allow more time.
   */
  void dropped() {
    if (reached > horizon) {
      delay = Math.min(MAX_DELAY_SECONDS, 2 * delay);
      reached = 0;
      cursors.values().forEach(cursor -> cursor.reached = 0);
    }
  }
}
