package io.byssus.client.definitions;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * How current the results of a generation are.
 *
 * @param asOf the results include every commit of their databases, and every record of their event
 *     topics, from before this time; empty until the first measurement has succeeded
 * @param staleness the age of {@code asOf}, or else for how long the first measurement has waited
 * @param heldBy why a later time is overdue, if that is known; it names the definition that is
 *     behind
 */
public record Freshness(Optional<Instant> asOf, Duration staleness, Optional<String> heldBy) {}
