package io.byssus.client.definitions;

import java.util.List;
import java.util.OptionalDouble;

/**
 * One part of the work for a generation, as a replayer reports it.
 *
 * @param nodeId the replayer
 * @param part such as {@code capture} or the name of a table
 * @param running whether it runs; else {@code error} names why
 * @param error the last error, with the next step; empty: none since the part last did its work
 * @param records how many records it has processed since it was started
 * @param lagRecords how many records lie before it, as far as it knows
 * @param progress what it is doing, for people
 * @param warnings what is allowed, and may surprise: a sentence each
 * @param refused whether {@code error} lasts until somebody changes the definition or what it reads
 * @param recordsPerSecond the increase of {@code records} per second, over about 10 seconds; empty
 *     if the node does not report it
 * @param role what it contributes to the generation, such as {@code TABLE}. The manual's reference
 *     of status lists the roles, states and reasons; later releases may add some
 * @param state such as {@code RUNNING} or {@code FAILING}
 * @param reason the code for the cause of its state or error; empty if there is nothing to explain
 */
public record PartDescription(
    String nodeId,
    String part,
    boolean running,
    String error,
    long records,
    long lagRecords,
    String progress,
    List<String> warnings,
    boolean refused,
    OptionalDouble recordsPerSecond,
    String role,
    String state,
    String reason) {

  /** Copies the list. */
  public PartDescription {
    warnings = List.copyOf(warnings);
  }
}
