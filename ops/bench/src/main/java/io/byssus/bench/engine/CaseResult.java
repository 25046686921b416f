package io.byssus.bench.engine;

import java.util.List;
import java.util.Optional;

/**
 * What became of one row: a case's subject against one of its ceilings.
 *
 * @param name of the case
 * @param measured what the figures are
 * @param unit of the figures
 * @param subjectName what was measured
 * @param ceilingName what it was held against
 * @param target what the ratio must be
 * @param figures empty where there are none
 * @param trouble why there are none: what is missing, or what failed; empty where there are figures
 * @param skipped whether there are none because a contender is not installed
 * @param curves latencies against load, of subject and ceiling; empty where there are none
 * @param reference what the ceiling reached elsewhere; empty where that is not known
 * @param omits the work that Byssus does and the ceiling does not; empty if there is none
 */
public record CaseResult(
    String name,
    String measured,
    String unit,
    String subjectName,
    String ceilingName,
    Target target,
    Optional<Figures> figures,
    String trouble,
    boolean skipped,
    List<LatencyCurve> curves,
    Optional<Reference> reference,
    String omits) {

  /**
   * The figures of all counted rounds.
   *
   * @param subject the subject's
   * @param ceiling the ceiling's
   * @param ratio subject ÷ ceiling, round by round
   */
  public record Figures(
      Spread subject,
      Spread ceiling,
      Spread ratio,
      Optional<Cost> subjectCost,
      Optional<Cost> ceilingCost) {
    /** Figures without costs. */
    public Figures(Spread subject, Spread ceiling, Spread ratio) {
      this(subject, ceiling, ratio, Optional.empty(), Optional.empty());
    }
  }

  /** Copies the list. */
  public CaseResult {
    curves = List.copyOf(curves);
  }

  /** A row without figures. */
  static CaseResult without(
      BenchCase benchCase, BenchCase.Ceiling ceiling, String trouble, boolean skipped) {
    return of(benchCase, ceiling, Optional.empty(), trouble, skipped, List.of());
  }

  /** A row with figures. */
  static CaseResult with(
      BenchCase benchCase, BenchCase.Ceiling ceiling, Figures figures, List<LatencyCurve> curves) {
    return of(benchCase, ceiling, Optional.of(figures), "", false, curves);
  }

  private static CaseResult of(
      BenchCase benchCase,
      BenchCase.Ceiling ceiling,
      Optional<Figures> figures,
      String trouble,
      boolean skipped,
      List<LatencyCurve> curves) {
    return new CaseResult(
        benchCase.name(),
        benchCase.measured(),
        benchCase.unit(),
        benchCase.subject().name(),
        ceiling.contender().name(),
        ceiling.target(),
        figures,
        trouble,
        skipped,
        curves,
        ceiling.contender().reference(),
        ceiling.contender().omits());
  }

  /** Identifies the row: the case and its baseline. */
  public String title() {
    return name + " against " + ceilingName;
  }

  /** One of "measured", "skipped" and "failed". */
  public String status() {
    return figures.isPresent() ? "measured" : skipped ? "skipped" : "failed";
  }

  /** Whether the median of the ratios is as it must be; never without figures. */
  public boolean reached() {
    return figures.isPresent() && target.isReachedBy(figures.get().ratio().median());
  }

  /** Whether something went wrong, as opposed to being slow or not there. */
  public boolean failed() {
    return figures.isEmpty() && !skipped;
  }
}
