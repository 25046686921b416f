package io.byssus.signals.run;

import io.byssus.client.ByssusClientException;
import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.engine.OffsetBackup;
import io.byssus.signals.plan.SignalNames;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the losses of the copied topics that a generation reads as its own, because a copy reports
 * them only for a week. For one thread.
 */
final class CopyLosses {
  private static final Logger log = LoggerFactory.getLogger(CopyLosses.class);

  private final SignalNames names;
  private final OffsetBackup backup;
  private final ReplayerContext context;
  private final Set<String> handled = new HashSet<>();

  CopyLosses(SignalNames names, OffsetBackup backup, ReplayerContext context) {
    this.names = names;
    this.backup = backup;
    this.context = context;
  }

  /** Skips the losses from before the generation, which {@code LostEvents} has judged. */
  void store(List<String> warnings) {
    handled.retainAll(warnings);
    try {
      for (String warning : warnings) {
        if (!handled.contains(warning)) {
          SkippedChanges.parse(warning)
              .filter(loss -> !backup.losses().contains(loss) && loss.toMs() > appliedMs())
              .ifPresent(backup::addWarning);
          handled.add(warning);
        }
      }
    } catch (ByssusClientException e) {
      log.info("Failed to read {}; will retry: {}", names.definition(), e.getMessage());
    }
  }

  private long appliedMs() {
    return context
        .client()
        .definitions()
        .get(names.definition().kind(), names.definition().name())
        .generations()
        .stream()
        .filter(generation -> generation.number() == names.generation())
        .mapToLong(generation -> generation.applied().toEpochMilli())
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }
}
