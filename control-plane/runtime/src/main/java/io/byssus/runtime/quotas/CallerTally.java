package io.byssus.runtime.quotas;

import io.byssus.model.CallerNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts requests by caller in bounded memory, with the Space-Saving algorithm: in a full table, a
 * new caller replaces the one with the lowest rank and inherits that rank. A caller with more than
 * 1/32 of the units is never replaced. Counts are never too high, because those of a replaced
 * caller move to {@link CallerNames#OTHER}. Not thread-safe.
 */
public final class CallerTally {
  static final int MAX_CALLERS = 32;

  private final Map<String, Counts> callers = new HashMap<>();
  private final Counts other = new Counts(CallerNames.OTHER, 0);

  /** The requests of one caller. */
  public static final class Counts {
    public final String caller;
    public double reads;
    public double writes;
    public double units;
    public double throttled;
    private final double inherited;

    private Counts(String caller, double inherited) {
      this.caller = caller;
      this.inherited = inherited;
    }

    private double rank() {
      return inherited + units;
    }

    private void add(Counts more) {
      reads += more.reads;
      writes += more.writes;
      units += more.units;
      throttled += more.throttled;
    }
  }

  /** The counts to add a caller's requests to. */
  public Counts of(String caller) {
    Counts counts = callers.get(caller);
    if (counts != null) {
      return counts;
    }
    if (caller.equals(CallerNames.OTHER)) {
      return other;
    }
    counts = new Counts(caller, callers.size() < MAX_CALLERS ? 0 : removeLowest());
    callers.put(caller, counts);
    return counts;
  }

  private double removeLowest() {
    Counts lowest = null;
    for (Counts each : callers.values()) {
      lowest = lowest == null || each.rank() < lowest.rank() ? each : lowest;
    }
    other.add(callers.remove(lowest.caller));
    return lowest.rank();
  }

  /** Adds the counts of another tally. */
  public void add(CallerTally more) {
    more.callers.values().forEach(counts -> of(counts.caller).add(counts));
    other.add(more.other);
  }

  /** The callers with the most units, busiest first, and then the sum of the rest, if any. */
  public List<Counts> busiest(int limit) {
    List<Counts> all = new ArrayList<>(callers.values());
    all.sort(Comparator.comparingDouble((Counts each) -> -each.units).thenComparing(c -> c.caller));
    List<Counts> rest = all.subList(Math.min(limit, all.size()), all.size());
    Counts sum = new Counts(CallerNames.OTHER, 0);
    sum.add(other);
    rest.forEach(sum::add);
    rest.clear();
    if (sum.units + sum.throttled > 0) {
      all.add(sum);
    }
    return all;
  }
}
