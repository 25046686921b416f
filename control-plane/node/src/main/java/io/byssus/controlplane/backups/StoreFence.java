package io.byssus.controlplane.backups;

import io.byssus.clustermap.Lineage;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.LineageCommand;
import io.byssus.proto.internal.v1.StoreClaim;
import io.byssus.snapshots.ClaimStore;
import io.byssus.snapshots.ClaimStore.Name;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreGuard;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the cluster's claim to its folder in the store, and fences the cluster if another one has
 * a later claim. Each claim is committed before it is written, so only a copy of the cluster can
 * find a claim that its state lacks. {@code ops/decisions/0063-the-store-fences-clones.md} has the
 * rules. Turns run on one thread; the other methods may be called from any.
 */
final class StoreFence implements StoreGuard {
  /** The longest time between two claims of a running cluster. */
  static final Duration PERIOD = Duration.ofSeconds(5);

  /** A cluster that has made no claim for this many periods counts as stopped. */
  static final int WATCHED_PERIODS = 6;

  /** A clone is fenced within this many periods, even if it was recovered from one member. */
  private static final int FENCING_PERIODS = 3;

  /** A take-over or recovery skips so many sequences that no late write reaches its claim. */
  static final long SKIPPED_SEQUENCES = 1_000_000;

  private static final Logger log = LoggerFactory.getLogger(StoreFence.class);
  private static final Name NONE = new Name(-1, 0);

  private final LeaderTerm term;
  private final ObjectStore store;
  private final StoreHealth health;
  private final Duration period;
  private final long token = new SecureRandom().nextLong();
  private final long startNanos;
  private volatile Name confirmed = NONE;
  private volatile boolean listedWithoutRival;
  private volatile Optional<String> obstacle = Optional.empty();
  private long confirmedNanos;
  private Name watched = NONE;
  private long watchedNanos;
  private int watches;

  /** A check that must pass before a new leader claims the store. */
  interface Precondition {
    void check(ControlPlaneState state) throws IOException;
  }

  StoreFence(LeaderTerm term, BackupConfig config, ObjectStore store, StoreHealth health) {
    this.term = term;
    this.store = store;
    this.health = health;
    this.period = config.everyOrAtMost(PERIOD);
    this.startNanos = term.nanos();
  }

  /** Whether this leader may upload, delete and trim. */
  boolean holds(ControlPlaneState state) {
    return !confirmed.equals(NONE) && reason(state).isEmpty();
  }

  /**
   * Whether this leader may be about to fence the cluster. This ends after a fixed time, so that an
   * outage of the store stops no definitions.
   */
  boolean mayBeClone(ControlPlaneState state) {
    return !listedWithoutRival
        && StoreWork.isReady(state)
        && reason(state).isEmpty()
        && !hasPassed(period.multipliedBy(FENCING_PERIODS), startNanos);
  }

  /** Why this leader makes no first claim, and the next step; empty if no check has failed. */
  Optional<String> obstacle() {
    return obstacle;
  }

  /** Why the cluster is fenced, and the next step; empty if it is not. */
  Optional<String> reason(ControlPlaneState state) {
    if (!Lineage.of(state.image()).fenced()) {
      return Optional.empty();
    }
    return Optional.of(
        ("the cluster is fenced, because another cluster has claimed %s. Either one of them was"
             + " started from a copy of the other's data, or the other has taken over. This one has"
             + " stopped all its definitions, takes no backups, deletes nothing in the store and"
             + " does not trim the log; stop it, or stop the other cluster for good and run 'byssus"
             + " admin take-over'")
            .formatted(claims(state).folderUrl()));
  }

  @Override
  public void requireOwnership() throws IOException {
    ClaimStore claims = claims(term.state());
    Set<Name> listed = claims.list();
    // Read after the listing, so that it has every listed claim of this cluster.
    ControlPlaneState state = term.state();
    if (reason(state).isPresent() || hasRival(listed, Name.of(state.catalog().claim()))) {
      throw new IOException("another cluster has claimed " + claims.folderUrl());
    }
  }

  void turn(ControlPlaneState state, Precondition beforeFirstClaim) throws IOException {
    StoreClaim own = state.catalog().claim();
    ClaimStore claims = claims(state);
    if (Lineage.of(state.image()).fenced()) {
      confirmed = NONE;
    } else if (own.getRecovered()) {
      watch(state, claims, beforeFirstClaim);
    } else if (own.getToken() != token || !Name.of(own).equals(confirmed)) {
      advance(state, claims, beforeFirstClaim);
    } else if (hasPassed(period, confirmedNanos)) {
      claim(claims, own.getSequence() + 1);
    }
  }

  /** Takes the next step from a claim that this leader has not confirmed. */
  private void advance(ControlPlaneState state, ClaimStore claims, Precondition precondition)
      throws IOException {
    StoreClaim own = state.catalog().claim();
    Name name = Name.of(own);
    NavigableSet<Name> listed = claims.list();
    if (hasRival(listed, name)) {
      fence(claims);
      return;
    }
    listedWithoutRival = true;
    if (own.getSequence() > 0 && !listed.contains(name)) {
      claims.put(own);
    } else if (own.getToken() == token) {
      confirm(name);
      // The previous claim stays, so that a concurrent listing cannot miss both.
      health.deleteAll(
          "claims", listed.headSet(new Name(name.sequence() - 1, Long.MIN_VALUE)), claims::delete);
    } else if (holderHadTimeToRenew(own)) {
      check(precondition, state);
      claim(claims, own.getSequence() + 1);
    }
  }

  /** If this is a fresh copy of a running cluster, that cluster must win. */
  private boolean holderHadTimeToRenew(StoreClaim own) {
    Duration wait = period.multipliedBy(2);
    return term.millis() - own.getMadeMs() >= wait.toMillis() || hasPassed(wait, startNanos);
  }

  /** After a lost majority, only its renewal distinguishes a rival's claim from a lost member's. */
  private void watch(ControlPlaneState state, ClaimStore claims, Precondition precondition)
      throws IOException {
    StoreClaim highest = claims.highest().orElse(StoreClaim.getDefaultInstance());
    if (!Name.of(highest).equals(watched)) {
      watched = Name.of(highest);
      watchedNanos = term.nanos();
      watches++;
    }
    // One change may be the lost leader's last write.
    if (watches > 2 || !claims.claimant(highest).equals(state.image().clusterId())) {
      fence(claims);
    } else if (hasPassed(period.multipliedBy(WATCHED_PERIODS), watchedNanos)) {
      check(precondition, state);
      long last = Math.max(highest.getSequence(), state.catalog().claim().getSequence());
      claim(claims, last + SKIPPED_SEQUENCES);
    }
  }

  private void check(Precondition precondition, ControlPlaneState state) throws IOException {
    try {
      precondition.check(state);
      obstacle = Optional.empty();
    } catch (IOException e) {
      // If this member is stopping, the next leader repeats the check.
      if (!Thread.currentThread().isInterrupted()) {
        obstacle = Optional.ofNullable(e.getMessage());
      }
      throw e;
    }
  }

  private boolean hasRival(Set<Name> listed, Name own) {
    // A claim that ties with a confirmed one came later, and its author has seen the tie.
    long first = own.sequence() + (own.equals(confirmed) ? 1 : 0);
    return listed.stream().anyMatch(each -> each.sequence() >= first && !each.equals(own));
  }

  private void claim(ClaimStore claims, long sequence) throws IOException {
    ControlPlaneState state = term.state();
    StoreClaim next =
        StoreClaim.newBuilder()
            .setSequence(sequence)
            .setToken(token)
            .setMadeMs(term.millis())
            .setHolder(claims.folderUrl())
            .setLastGeneration(state.definitions().lastGeneration())
            .addAllPredecessors(Lineage.of(state.image()).predecessors())
            .build();
    if (submit(LineageCommand.newBuilder().setClaim(next)).catalog().claim().equals(next)) {
      claims.put(next);
    }
  }

  private void confirm(Name name) {
    confirmed = name;
    confirmedNanos = term.nanos();
  }

  private void fence(ClaimStore claims) {
    confirmed = NONE;
    obstacle = Optional.empty();
    submit(LineageCommand.newBuilder().setFence(true));
    log.error(
        "Fenced this cluster, because another one has claimed its folder in the store; 'byssus"
            + " status' shows the next step: folder={}",
        claims.folderUrl());
  }

  private ControlPlaneState submit(LineageCommand.Builder command) {
    return term.submit(ControlCommand.newBuilder().setLineage(command));
  }

  private boolean hasPassed(Duration time, long sinceNanos) {
    return term.nanos() - sinceNanos >= time.toNanos();
  }

  private ClaimStore claims(ControlPlaneState state) {
    return new ClaimStore(store, state.image().clusterId());
  }
}
