package io.byssus.simulation.snapshots;

import io.byssus.simulation.snapshots.ClaimRun.Claim;
import java.util.ArrayList;
import java.util.List;

/**
 * A control plane that claims the store. Every access to the store or to Raft is a step of its own.
 * A deposed leader commits nothing, but completes its calls to the store.
 */
final class ClaimingCluster {
  private static final int PERIOD = 10;
  private static final int WATCH = 6 * PERIOD;
  private static final long SKIPPED = 1_000;
  private static final Claim NONE = new Claim(0, 0);

  /** The replicated state. */
  record State(Claim claim, int madeAt, boolean recovered, boolean fenced) {
    static final State INITIAL = new State(NONE, -WATCH, false, false);
  }

  State state;
  boolean faulty;
  int stalledUntil;
  private final ClaimRun run;
  private final World world;
  private final List<State> history = new ArrayList<>();
  private Term term;

  ClaimingCluster(ClaimRun run, State state) {
    this.run = run;
    this.world = run.world;
    this.state = state;
    history.add(state);
  }

  boolean holds() {
    return term != null && term.confirmed != null && !state.fenced;
  }

  /** Elects a leader. */
  void start() {
    Term next = new Term();
    term = next;
    next.step(next::turn);
    next.step(next::collectGarbage);
    if (hasFaults()) {
      world.after(1 + world.below(world.oneIn(2) ? 10 : 150), () -> next.ifLeading(this::start));
    }
  }

  void stop() {
    term = null;
  }

  /** Continues from an earlier state. The fence is in the cluster map, which the nodes return. */
  void loseMajority() {
    // The model omits a second loss before the first recovery's claim is in the store.
    if (!state.recovered && state.claim.sequence() <= highest().sequence() + 1) {
      State earlier = history.get(Math.max(0, history.size() - 1 - world.below(4)));
      state = new State(earlier.claim, earlier.madeAt, true, state.fenced);
      history.clear();
      history.add(state);
      start();
    }
  }

  /** A restored cluster takes over in the same way as a fenced clone. */
  void takeOver() {
    if (state.fenced) {
      Term current = term;
      current.step(() -> current.watchAndTakeOver(highest()));
    }
  }

  private boolean hasFaults() {
    return faulty && world.now() < ClaimRun.FAULTS_END;
  }

  private Claim highest() {
    return run.claims.isEmpty() ? NONE : run.claims.last();
  }

  private Claim above(Claim claim, int token) {
    long gap = run.follows(ClaimRule.SKIP_SEQUENCES) ? SKIPPED : 1;
    return new Claim(Math.max(claim.sequence(), state.claim.sequence()) + gap, token);
  }

  /** One leader's memory and loops. */
  private final class Term {
    final int token = world.nextId();
    Claim confirmed;
    Claim watched;
    int watchedSince;
    int watches;

    void step(Runnable action) {
      int delay = hasFaults() && world.oneIn(8) ? world.below(2 * WATCH) : world.below(2);
      world.after(1 + delay, () -> world.after(Math.max(0, stalledUntil - world.now()), action));
    }

    void ifLeading(Runnable action) {
      if (term == this) {
        action.run();
      }
    }

    void again() {
      step(this::turn);
    }

    void turn() {
      if (term != this) {
        return;
      }
      Claim own = state.claim;
      if (state.fenced) {
        confirmed = null;
        again();
      } else if (state.recovered) {
        recover();
      } else if (own.equals(confirmed)) {
        world.after(PERIOD, () -> claim(new Claim(own.sequence() + 1, token)));
      } else if (hasRival()) {
        fence();
      } else if (!own.equals(NONE) && !run.claims.contains(own)) {
        if (run.follows(ClaimRule.NO_GAPS)) {
          put(own, this::again);
        } else {
          claim(new Claim(own.sequence() + 1, token));
        }
      } else if (own.token() == token) {
        confirm(own);
      } else if (world.now() - state.madeAt >= 2 * PERIOD
          || !run.follows(ClaimRule.WAIT_FOR_RENEWAL)) {
        claim(new Claim(own.sequence() + 1, token));
      } else {
        again();
      }
    }

    boolean hasRival() {
      Claim own = state.claim;
      long floor =
          run.follows(ClaimRule.ONE_OBJECT_PER_CLAIM)
              ? own.sequence() + (own.equals(confirmed) ? 1 : 0)
              : own.sequence() - 1;
      return run.claims.stream()
          .anyMatch(
              each ->
                  run.follows(ClaimRule.ONE_OBJECT_PER_CLAIM)
                      ? each.sequence() >= floor && !each.equals(own)
                      : each.sequence() != floor && !each.equals(own));
    }

    void claim(Claim next) {
      Runnable written = run.follows(ClaimRule.LIST_AFTER_PUT) ? this::again : () -> confirm(next);
      if (run.follows(ClaimRule.COMMIT_BEFORE_PUT)) {
        commit(next, () -> put(next, written));
      } else {
        put(next, () -> commit(next, written));
      }
    }

    void commit(Claim next, Runnable then) {
      step(
          () ->
              ifLeading(
                  () -> {
                    state = new State(next, world.now(), false, false);
                    history.add(state);
                    then.run();
                  }));
    }

    void put(Claim claim, Runnable then) {
      step(
          () -> {
            if (hasFaults() && world.oneIn(8)) {
              // The store rejects the write.
              again();
              return;
            }
            if (!run.follows(ClaimRule.ONE_OBJECT_PER_CLAIM)) {
              run.claims.clear();
            }
            run.claims.add(claim);
            then.run();
          });
    }

    void confirm(Claim own) {
      confirmed = own;
      ifLeading(() -> run.holds(ClaimingCluster.this));
      step(() -> run.claims.removeIf(each -> each.sequence() < own.sequence() - 1));
      again();
    }

    void fence() {
      step(() -> ifLeading(() -> state = new State(state.claim, state.madeAt, false, true)));
      again();
    }

    void recover() {
      Claim highest = highest();
      if (!highest.equals(watched)) {
        watched = highest;
        watchedSince = world.now();
        watches++;
      }
      if (watches > (run.follows(ClaimRule.ONE_LATE_WRITE) ? 2 : 1)
          || (hasRival() && !run.follows(ClaimRule.RECOVERY_TOLERATES_CLAIMS))) {
        fence();
      } else if (world.now() - watchedSince >= WATCH || !run.follows(ClaimRule.RECOVERY_WATCHES)) {
        claim(above(highest, token));
      } else {
        again();
      }
    }

    void watchAndTakeOver(Claim before) {
      world.after(
          WATCH,
          () -> {
            if (highest().equals(before) || !run.follows(ClaimRule.TAKE_OVER_WATCHES)) {
              Claim next = above(highest(), world.nextId());
              put(next, () -> commit(next, () -> {}));
            }
          });
    }

    /** Uploads an object, and deletes all that it has listed before. */
    void collectGarbage() {
      if (term != this) {
        return;
      }
      if (!holds() || (!run.follows(ClaimRule.CHECK_AFTER_LISTING) && hasRival())) {
        step(this::collectGarbage);
        return;
      }
      step(
          () -> {
            List<Integer> listed = List.copyOf(run.objects.keySet());
            run.objects.put(world.nextId(), ClaimingCluster.this);
            step(() -> deleteUnlessFenced(listed));
          });
    }

    void deleteUnlessFenced(List<Integer> listed) {
      if (!run.follows(ClaimRule.CHECK_AFTER_LISTING) || !hasRival()) {
        step(() -> listed.forEach(object -> run.delete(object, ClaimingCluster.this)));
      }
      step(this::collectGarbage);
    }
  }
}
