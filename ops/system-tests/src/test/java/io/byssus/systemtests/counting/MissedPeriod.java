package io.byssus.systemtests.counting;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The period that a warning about missed changes names. */
record MissedPeriod(Instant from, Instant until) {
  private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z");

  /** Returns the period between the first two times in a warning; empty if it has fewer. */
  static Optional<MissedPeriod> in(String warning) {
    List<Instant> times =
        TIME.matcher(warning).results().map(time -> Instant.parse(time.group())).toList();
    return times.size() < 2
        ? Optional.empty()
        : Optional.of(new MissedPeriod(times.get(0), times.get(1)));
  }

  boolean covers(Change change) {
    return !change.ended().isBefore(from) && !change.began().isAfter(until);
  }
}
