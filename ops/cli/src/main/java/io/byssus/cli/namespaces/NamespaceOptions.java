package io.byssus.cli.namespaces;

import io.byssus.cli.core.ConsistencyText;
import io.byssus.cli.core.DurationConverter;
import io.byssus.client.Consistency;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.client.admin.ReadDefaults;
import io.byssus.client.admin.ReadLevel;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/** What a namespace is declared to be, as far as it can be changed. */
final class NamespaceOptions {
  private static final String NONE = "none";

  @Option(
      names = "--default-ttl",
      paramLabel = "TIME",
      converter = DurationOrNone.Text.class,
      description = "The TTL of records written without one, as in 30m or 7d; none: no expiry.")
  private DurationOrNone defaultTtl;

  @Option(
      names = "--tombstone-retention",
      paramLabel = "TIME",
      converter = DurationOrNone.Text.class,
      description =
          "For the conflict rule 'version' only: how long a tombstone (deletion marker) is kept, so"
              + " that an older write cannot undo a deletion; none: the default, 7d.")
  private DurationOrNone tombstoneRetention;

  @Option(
      names = "--max-versions",
      paramLabel = "N",
      description = "The number of versions kept for each record: 1 to 1000.")
  private Integer maxVersions;

  @Option(
      names = "--change-retention",
      paramLabel = "TIME",
      converter = DurationOrNone.Text.class,
      description =
          "How long the changes of records are kept for change capture: 1s to 30d; none: changes"
              + " are not kept.")
  private DurationOrNone changeRetention;

  @Option(
      names = "--read-level",
      paramLabel = "LEVEL",
      converter = ConsistencyText.class,
      description =
          "The default consistency level of reads; see 'byssus kv get --consistency'. A"
              + " new namespace uses session, so clients read their own writes.")
  private Consistency readLevel;

  @Option(
      names = "--eventual-max-age",
      paramLabel = "TIME",
      converter = DurationOrNone.Text.class,
      description = "Refuse eventual reads if the data may be staler than this; none: no limit.")
  private DurationOrNone eventualMaxAge;

  @Option(
      names = "--cache",
      paramLabel = "TIME",
      converter = DurationOrNone.Text.class,
      description =
          "Let dispatchers serve eventual and bounded reads of hot records from a"
              + " cache, for at most this long; none: no caching.")
  private DurationOrNone cache;

  /** Settings with what was asked for; what was not stays. */
  NamespaceSettings applied(NamespaceSettings settings) {
    return new NamespaceSettings(
        settings.name(),
        settings.conflictRule(),
        asked(defaultTtl, settings.defaultTtl()),
        asked(tombstoneRetention, settings.tombstoneRetention()),
        maxVersions == null ? settings.maxVersions() : maxVersions,
        applied(settings.readDefaults()),
        asked(changeRetention, settings.changeRetention()));
  }

  /**
   * Settings of a new namespace. Ages and caches are of eventual reads: who names one and no level
   * wants these.
   */
  NamespaceSettings created(NamespaceSettings settings) {
    boolean eventual = readLevel == null && (eventualMaxAge != null || cache != null);
    return applied(eventual ? settings.withReadDefaults(ReadDefaults.eventual()) : settings);
  }

  private ReadDefaults applied(ReadDefaults reads) {
    return new ReadDefaults(
        readLevel == null ? reads.level() : level(readLevel),
        readLevel == null ? reads.maxStaleness() : readLevel.maxStaleness(),
        asked(eventualMaxAge, reads.eventualMaxAge()),
        asked(cache, reads.cache()));
  }

  private static ReadLevel level(Consistency consistency) {
    if (consistency.maxStaleness().isPresent()) {
      return ReadLevel.BOUNDED;
    }
    return ReadLevel.valueOf(consistency.toString());
  }

  private static Optional<Duration> asked(DurationOrNone option, Optional<Duration> present) {
    return option == null ? present : option.duration();
  }

  /** A length of time, or the word for none. */
  record DurationOrNone(Optional<Duration> duration) {
    /** As people type it. */
    static final class Text implements ITypeConverter<DurationOrNone> {
      @Override
      public DurationOrNone convert(String text) {
        return new DurationOrNone(
            text.equals(NONE)
                ? Optional.empty()
                : Optional.of(new DurationConverter().convert(text)));
      }
    }
  }
}
