package io.byssus.definitions.family;

import io.byssus.definitions.DefinitionName;
import io.byssus.proto.internal.v1.FreshnessReport;
import io.byssus.runtime.kafka.Topics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/**
 * What a replayer needs to measure the freshness of a generation, also while it sleeps.
 *
 * @param inputs the partitions of the tables and event topics that it reads
 * @param readsEvents whether an event topic is among them
 * @param narrow reduces an input's report to the time and the obstacle of what the generation uses
 * @param heldMirrors narrows an input's report for each mirror whose table is held, by the
 *     namespace's own name; empty if all results depend on all tables
 * @param passes starts a pass, after the previous one has passed; does not block
 */
public record MeasuredFlow(
    Set<TopicPartition> inputs,
    boolean readsEvents,
    BiFunction<DefinitionName, FreshnessReport, FreshnessReport> narrow,
    BiFunction<DefinitionName, FreshnessReport, Map<String, FreshnessReport>> heldMirrors,
    Supplier<Pass> passes) {

  /** Awaits the results of the input that exists at its first step. */
  public interface Pass {
    /** Returns what it is waiting for, or empty once it has passed. May block, and may throw. */
    Optional<String> step();
  }

  /** Finds the flows of a kind's generations. */
  public interface Resolver {
    /** Resolves the flow of a generation that is built. May block, and may throw. */
    MeasuredFlow resolve(RunnableGeneration generation, Topics topics, ReplayerContext context);
  }
}
