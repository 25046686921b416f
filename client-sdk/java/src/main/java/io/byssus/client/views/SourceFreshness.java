package io.byssus.client.views;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * How fresh a view is with regard to a change source that it reads.
 *
 * @param source the change source's name
 * @param asOf the documents show every change that was captured by then; empty: they are so far
 *     behind that no such time was found within some seconds
 * @param recordsBehind how many records lie before the view, in all topics that changes pass
 * @param commitsAsOf the documents include every commit of the source's database before this time;
 *     empty for inputs other than SQL databases, during the first build, and before cluster format
 *     4
 * @param staleness the age of {@code commitsAsOf}, which is measured every two seconds
 * @param heldBy why {@code commitsAsOf} is overdue; otherwise empty
 * @param transactional whether documents show only whole transactions of this source
 */
public record SourceFreshness(
    String source,
    Optional<Instant> asOf,
    long recordsBehind,
    Optional<Instant> commitsAsOf,
    Optional<Duration> staleness,
    String heldBy,
    boolean transactional) {}
