package io.byssus.simulation;

import io.byssus.fakes.PlantedFault;
import io.byssus.runtime.FaultPoint;
import java.util.Set;

/** Faults that can be planted, to show that the simulation finds such, and by what. */
enum PlantedBug {
  /** Shards apply writes without looking at their writer's window. */
  WRITER_WINDOWS_OFF(
      7, Invariant.REPLICAS_ARE_EQUAL, Invariant.READS_SHOW_THE_LOG, Invariant.OUTCOMES_ARE_TRUE),
  /** Shards leave out a write now and then, all the same. */
  RECORDS_SKIPPED(
      15, Invariant.REPLICAS_ARE_EQUAL, Invariant.READS_SHOW_THE_LOG, Invariant.OUTCOMES_ARE_TRUE),
  /** Dispatchers acknowledge what they have only handed over. */
  EARLY_ACKNOWLEDGEMENT(1, Invariant.ACKNOWLEDGED_WRITES_SURVIVE),
  /** A shard's position is durable at once, its data later. */
  POSITION_STORED_APART(
      10,
      Invariant.REPLICAS_ARE_EQUAL,
      Invariant.READS_SHOW_THE_LOG,
      Invariant.OUTCOMES_ARE_TRUE,
      Invariant.NO_REPLICA_HALTS),
  /** Replicas take their own clock for the log's. */
  WALL_CLOCK_FOR_SHARD_CLOCK(1, Invariant.REPLICAS_ARE_EQUAL, Invariant.READS_SHOW_THE_LOG),
  /** Dispatchers stamp by their machines' clocks. */
  MACHINES_CLOCK_FOR_LOGS_CLOCK(348, Invariant.ACKNOWLEDGED_WRITES_SURVIVE),
  /** Clients send a write that got no answer under another stamp. */
  NEW_STAMP_FOR_RETRY(2, Invariant.WRITES_HAPPEN_AT_MOST_ONCE),
  /** Clients write a record again while a given-up write of it may still land. */
  GIVEN_UP_WRITES_FORGOTTEN(265, Invariant.WRITER_ORDER_HOLDS_PER_RECORD),
  /** Clients keep of a session what they have read, and not what they have written. */
  WRITES_NOT_IN_SESSION(332, Invariant.SESSION_READS_SEE_THEIR_SESSION),
  /** Reads at LINEARIZABLE are answered without a barrier. */
  BARRIERS_SKIPPED(
      27, Invariant.LINEARIZABLE_READS_SEE_ALL_BEFORE, Invariant.BOUNDED_READS_ARE_FRESH),
  /** Reads at LINEARIZABLE take a barrier that was handed over before they came. */
  BARRIER_JOINED_LATE(159, Invariant.LINEARIZABLE_READS_SEE_ALL_BEFORE),
  /** Replicas count their age from when they were opened, and answer before they are whole. */
  AGE_FORGOTTEN_AT_RESTART(40, Invariant.AGES_ARE_TRUE),
  /** Dispatchers answer reads of every level from memory. */
  READS_ANSWERED_FROM_MEMORY(
      104,
      Invariant.LINEARIZABLE_READS_SEE_ALL_BEFORE,
      Invariant.SESSION_READS_SEE_THEIR_SESSION,
      Invariant.BOUNDED_READS_ARE_FRESH),
  /** A replica that is being built counts as ready. */
  BUILDS_COUNT_AS_READY(290, Invariant.MOVES_KEEP_REPLICAS),
  /** Processes take whatever map a member of the control plane sends. */
  OLDER_MAPS_TAKEN(180, Invariant.MAP_REVISIONS_NEVER_GO_BACK);

  /** A run that finds it. The search begins there, and goes on if the simulation has changed. */
  final long knownSeed;

  private final Set<Invariant> breaks;

  PlantedBug(long knownSeed, Invariant... breaks) {
    this.knownSeed = knownSeed;
    this.breaks = Set.of(breaks);
  }

  /** Plants the bug for the calling thread; returns null if the simulation itself contains it. */
  PlantedFault plantInProduct() {
    return switch (this) {
      case WRITER_WINDOWS_OFF -> PlantedFault.inThisThread(FaultPoint.IGNORE_WRITER_WINDOWS);
      case RECORDS_SKIPPED -> PlantedFault.skipEveryInThisThread(37);
      case EARLY_ACKNOWLEDGEMENT -> PlantedFault.inThisThread(FaultPoint.ACKNOWLEDGE_EARLY);
      case READS_ANSWERED_FROM_MEMORY -> PlantedFault.inThisThread(FaultPoint.CACHE_LINEARIZABLE);
      default -> null;
    };
  }

  /** What it breaks. */
  Set<Invariant> breaks() {
    return breaks;
  }
}
