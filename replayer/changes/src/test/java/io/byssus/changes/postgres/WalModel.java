package io.byssus.changes.postgres;

import io.byssus.testkit.Seed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * What PostgreSQL adds to the capture model: commits that become visible late, changes without
 * their TOASTed value, and a slot that forgets what was confirmed. A random scheduler interleaves
 * writes, reads of the WAL, Kafka commits, copies, crashes and lost slots.
 *
 * <p>The topic must show only states that a row has had, in their order, and end with the last. For
 * a reader of logged values, it must equal the table at each cut, apart from the stale columns.
 */
final class WalModel {
  /** The rules of the source, each of which a run can leave out. */
  enum Rule {
    /** A change is held back until its transaction is visible. */
    WAIT_UNTIL_VISIBLE,
    /** An incomplete change is replaced by the whole row, not completed with one value. */
    WHOLE_ROW,
    /** Changes of a key that was read ahead of the stream are replaced too. */
    REPLACE_WHILE_AHEAD,
    /** The offset records how far keys are ahead. */
    STORE_AHEAD,
    /** A truncation behind such a read causes a copy instead. */
    COPY_INSTEAD_OF_TRUNCATING,
    /** The slot is confirmed only up to the offset that Kafka has committed. */
    CONFIRM_COMMITTED,
    /** A slot that is past the offset causes a new snapshot. */
    CHECK_SLOT,
    /** A replaced change carries its logged values, which readers of cuts apply. */
    LOGGED_VALUES,
    /** A record that replaces several changes has the logged values of the last one. */
    LOG_LAST_OF_RUN,
    /** A cut lists a column as stale while its value may be that of a later commit. */
    OMITTED_IS_STALE,
    /** A row that was deleted later gets its tombstone with the logged deletion. */
    DELAY_TOMBSTONE,
    /** A new task omits a table from its cuts until it has passed its predecessor's reads. */
    INHERITED_IS_STALE
  }

  private static final int KEYS = 2;
  private static final State ABSENT = new State(0, 0);

  /** A row: the LSN of its last write, and of the last write of its large value. */
  private record State(int written, int large) {}

  /** A transaction with one change. A key of -1 is a truncation. */
  private record Commit(int key, State state, boolean complete) {}

  private record Offset(int lsn, int ahead, boolean copyDue) {}

  private record Output(int key, State state, State overlaid) {}

  private final RandomGenerator random;
  private final Set<Rule> without;

  // The database. The LSN of a commit is its index.
  private final List<Commit> wal = new ArrayList<>();
  private final Set<Integer> invisible = new HashSet<>();
  private final List<List<State>> histories = new ArrayList<>();
  private int confirmed;
  private boolean slotWasLost;

  // Kafka: for each key, the index in its history of the last state in the topic.
  private final int[] published = new int[KEYS];
  private final State[] overlaid = {ABSENT, ABSENT};
  private Offset stored = new Offset(0, 0, false);

  // The task.
  private final List<Output> uncommitted = new ArrayList<>();
  private final Map<Integer, Integer> ahead = new HashMap<>();
  private final Set<Integer> changed = new HashSet<>();
  private int lsn;
  private int largeStaleUntil;
  private int allStaleUntil;
  private boolean copyDue;
  private List<State> copy;
  private int copyEnd;

  private WalModel(Seed seed, Set<Rule> without) {
    random = seed.random();
    this.without = without;
    for (int key = 0; key < KEYS; key++) {
      histories.add(new ArrayList<>(List.of(ABSENT)));
    }
  }

  /** Does one run, and throws an {@link AssertionError} if an invariant is broken. */
  static void run(Seed seed, Set<Rule> without) {
    new WalModel(seed, without).run();
  }

  private void run() {
    for (int steps = 10 + random.nextInt(60); steps > 0; steps--) {
      switch (random.nextInt(16)) {
        case 0, 1, 2, 3, 4 -> write();
        case 5, 6, 7 -> invisible.clear();
        case 8, 9, 10 -> read();
        case 11, 12 -> commit();
        case 13 -> copy();
        case 14 -> restart();
        default -> fault();
      }
    }
    invisible.clear();
    while (lsn < wal.size() || copyDue || copy != null) {
      read();
      copy();
    }
    commit();
    for (int key = 0; key < KEYS; key++) {
      check(histories.get(key).get(published[key]).equals(newest(key)), "a row is out of date");
    }
  }

  private boolean keeps(Rule rule) {
    return !without.contains(rule);
  }

  private void write() {
    int key = random.nextInt(12) == 0 ? -1 : random.nextInt(KEYS);
    // A transaction keeps its locks until it is visible.
    if (invisible.stream().map(wal::get).anyMatch(c -> key < 0 || c.key < 0 || c.key == key)) {
      return;
    }
    int revision = wal.size() + 1;
    State old = key < 0 ? ABSENT : newest(key);
    boolean keepsLarge = !old.equals(ABSENT) && random.nextBoolean();
    State state = new State(revision, keepsLarge ? old.large : revision);
    if (key < 0 || random.nextInt(5) == 0) {
      state = ABSENT;
    }
    for (int each = 0; each < KEYS; each++) {
      if (key < 0 || each == key) {
        histories.get(each).add(state);
      }
    }
    invisible.add(wal.size());
    wal.add(new Commit(key, state, !keepsLarge || state.equals(ABSENT)));
  }

  private State newest(int key) {
    return histories.get(key).get(histories.get(key).size() - 1);
  }

  private State select(int key) {
    return before(wal.size(), key);
  }

  private State before(int end, int key) {
    for (int i = end - 1; i >= 0; i--) {
      if (!invisible.contains(i) && (wal.get(i).key < 0 || wal.get(i).key == key)) {
        return wal.get(i).state;
      }
    }
    return ABSENT;
  }

  private void read() {
    if (lsn == wal.size() || (keeps(Rule.WAIT_UNTIL_VISIBLE) && invisible.contains(lsn))) {
      return;
    }
    Commit commit = wal.get(lsn);
    boolean isAhead = keeps(Rule.REPLACE_WHILE_AHEAD) && lsn < ahead.getOrDefault(commit.key, 0);
    if (commit.key < 0) {
      truncate();
    } else if (commit.complete && !isAhead) {
      emit(commit.key, commit.state);
    } else {
      replace(commit);
    }
    lsn++;
    if (!keeps(Rule.CONFIRM_COMMITTED)) {
      confirmed = lsn;
    }
  }

  /** Replaces a change, and perhaps the next ones of its key, by the current row. */
  private void replace(Commit first) {
    int key = first.key;
    while (lsn + 1 < wal.size()
        && wal.get(lsn + 1).key == key
        && !invisible.contains(lsn + 1)
        && random.nextBoolean()) {
      lsn++;
    }
    Commit last = wal.get(lsn);
    State now = select(key);
    int until = now.equals(last.state) && !now.equals(ABSENT) ? lsn + 1 : wal.size();
    ahead.merge(key, until, Math::max);
    Commit logged = keeps(Rule.LOG_LAST_OF_RUN) ? last : first;
    State overlay = logged.complete ? logged.state : new State(logged.state.written, now.large);
    if (!logged.complete && keeps(Rule.OMITTED_IS_STALE)) {
      largeStaleUntil = Math.max(largeStaleUntil, until);
    }
    boolean applied =
        keeps(Rule.LOGGED_VALUES) && (keeps(Rule.DELAY_TOMBSTONE) || !now.equals(ABSENT));
    boolean whole = keeps(Rule.WHOLE_ROW) || first.complete;
    emit(key, whole ? now : new State(first.state.written, now.large), applied ? overlay : now);
  }

  private void truncate() {
    copyDue |= copy != null;
    copy = null;
    if (keeps(Rule.COPY_INSTEAD_OF_TRUNCATING) && lsn < horizon()) {
      copyDue = true;
    } else {
      for (int key = 0; key < KEYS; key++) {
        emit(key, ABSENT);
      }
    }
  }

  private int horizon() {
    return ahead.values().stream().mapToInt(until -> until).max().orElse(0);
  }

  private void emit(int key, State state) {
    emit(key, state, state);
  }

  private void emit(int key, State state, State overlay) {
    uncommitted.add(new Output(key, state, overlay));
    changed.add(key);
  }

  /** Opens a copy that is due, or emits one whose position the stream has reached. */
  private void copy() {
    if (copy == null && copyDue) {
      copy = new ArrayList<>();
      for (int key = 0; key < KEYS; key++) {
        copy.add(select(key));
      }
      copyEnd = wal.size();
      copyDue = false;
      changed.clear();
    } else if (copy != null && lsn >= copyEnd) {
      for (int key = 0; key < KEYS; key++) {
        if (!changed.contains(key)) {
          emit(key, copy.get(key));
        }
      }
      copy = null;
    }
  }

  private void commit() {
    for (Output output : uncommitted) {
      List<State> history = histories.get(output.key);
      int later = history.subList(published[output.key], history.size()).indexOf(output.state);
      check(later >= 0, "the topic shows " + output + ", which is older or never existed");
      published[output.key] += later;
      overlaid[output.key] = output.overlaid;
    }
    if (!copyDue && copy == null && lsn >= allStaleUntil) {
      checkCut();
    }
    uncommitted.clear();
    stored = new Offset(lsn, keeps(Rule.STORE_AHEAD) ? horizon() : 0, copyDue || copy != null);
    if (random.nextBoolean()) {
      confirmed = Math.max(confirmed, lsn);
    }
  }

  private void checkCut() {
    for (int key = 0; key < KEYS; key++) {
      State exact = before(lsn, key);
      check(overlaid[key].written == exact.written, "a cut has a row of another commit");
      check(
          lsn < largeStaleUntil || overlaid[key].large == exact.large,
          "a cut has a large value of another commit");
    }
  }

  private void fault() {
    if (random.nextInt(4) > 0) {
      copyDue = true;
    } else {
      // Another client advances the slot.
      invisible.clear();
      confirmed = wal.size();
      slotWasLost = true;
      restart();
    }
  }

  private void restart() {
    uncommitted.clear();
    copy = null;
    copyDue = stored.copyDue;
    largeStaleUntil = 0;
    allStaleUntil = keeps(Rule.INHERITED_IS_STALE) ? stored.ahead : 0;
    lsn = Math.max(stored.lsn, confirmed);
    for (int key = 0; key < KEYS; key++) {
      ahead.put(key, stored.ahead);
    }
    if (confirmed > stored.lsn && keeps(Rule.CHECK_SLOT)) {
      check(slotWasLost, "the source has confirmed changes that it still needs");
      // The creation of a slot waits for running transactions.
      invisible.clear();
      for (int key = 0; key < KEYS; key++) {
        emit(key, select(key));
      }
      lsn = wal.size();
      commit();
    }
    slotWasLost = false;
  }

  private static void check(boolean invariant, String message) {
    if (!invariant) {
      throw new AssertionError(message);
    }
  }
}
