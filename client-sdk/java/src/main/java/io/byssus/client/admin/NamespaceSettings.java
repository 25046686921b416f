package io.byssus.client.admin;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * What a namespace is declared to be.
 *
 * <pre>{@code
 * NamespaceSettings.of("sessions").withDefaultTtl(Duration.ofMinutes(30)).withMaxVersions(3)
 * }</pre>
 *
 * @param name matches {@code _?[a-z][a-z0-9-]{0,61}}; a leading _ is the system's
 * @param conflictRule which of two writes of one record wins; fixed for the namespace's life
 * @param defaultTtl how long a put record lives that says nothing of its own: 1 s to 100 years;
 *     empty: without end. A change holds for records put from then on
 * @param tombstoneRetention under {@code VERSION}: how long a deletion is remembered, so that an
 *     older write cannot undo it: a minute to a year; empty: 7 days. Not under {@code LOG_ORDER}
 * @param maxVersions how many of a record's newest versions can be read: 1 to 1,000
 * @param readDefaults what reads do that do not say; {@link ReadLevel#SESSION} unless declared, so
 *     that a client reads what it wrote
 * @param changeRetention how long the changes of records can be read with {@code
 *     Namespace.changes()}: 1 s to 30 days; empty: changes are not retained
 */
public record NamespaceSettings(
    String name,
    ConflictRule conflictRule,
    Optional<Duration> defaultTtl,
    Optional<Duration> tombstoneRetention,
    int maxVersions,
    ReadDefaults readDefaults,
    Optional<Duration> changeRetention) {
  /** Checks that nothing is null. Limits are checked by the call that uses it. */
  public NamespaceSettings {
    Objects.requireNonNull(name);
    Objects.requireNonNull(conflictRule);
    Objects.requireNonNull(defaultTtl);
    Objects.requireNonNull(tombstoneRetention);
    Objects.requireNonNull(readDefaults);
    Objects.requireNonNull(changeRetention);
  }

  /**
   * A namespace of {@code LOG_ORDER} whose records live without end, in one version each, and whose
   * readers see what they wrote.
   */
  public static NamespaceSettings of(String name) {
    return new NamespaceSettings(
        name,
        ConflictRule.LOG_ORDER,
        Optional.empty(),
        Optional.empty(),
        1,
        ReadDefaults.of(ReadLevel.SESSION),
        Optional.empty());
  }

  /** The same under another rule. */
  public NamespaceSettings withConflictRule(ConflictRule rule) {
    return new NamespaceSettings(
        name, rule, defaultTtl, tombstoneRetention, maxVersions, readDefaults, changeRetention);
  }

  /** The same; a record that says nothing of its own lives this long. */
  public NamespaceSettings withDefaultTtl(Duration ttl) {
    return new NamespaceSettings(
        name,
        conflictRule,
        Optional.of(ttl),
        tombstoneRetention,
        maxVersions,
        readDefaults,
        changeRetention);
  }

  /** The same; deletions are remembered this long. */
  public NamespaceSettings withTombstoneRetention(Duration retention) {
    return new NamespaceSettings(
        name,
        conflictRule,
        defaultTtl,
        Optional.of(retention),
        maxVersions,
        readDefaults,
        changeRetention);
  }

  /** The same; this many of a record's newest versions can be read. */
  public NamespaceSettings withMaxVersions(int versions) {
    return new NamespaceSettings(
        name,
        conflictRule,
        defaultTtl,
        tombstoneRetention,
        versions,
        readDefaults,
        changeRetention);
  }

  /** The same with other defaults of reads. */
  public NamespaceSettings withReadDefaults(ReadDefaults defaults) {
    return new NamespaceSettings(
        name, conflictRule, defaultTtl, tombstoneRetention, maxVersions, defaults, changeRetention);
  }

  /** The same settings, with changes retained for the given time. */
  public NamespaceSettings withChangeRetention(Duration retention) {
    return new NamespaceSettings(
        name,
        conflictRule,
        defaultTtl,
        tombstoneRetention,
        maxVersions,
        readDefaults,
        Optional.of(retention));
  }

  /** The same settings, without retained changes. */
  public NamespaceSettings withoutChangeRetention() {
    return new NamespaceSettings(
        name,
        conflictRule,
        defaultTtl,
        tombstoneRetention,
        maxVersions,
        readDefaults,
        Optional.empty());
  }
}
