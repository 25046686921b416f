package io.byssus.sinks;

import io.byssus.definitions.family.Ownership;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.TakeOverRequiredException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the sinks of a restored cluster away from the original's targets until a take-over. */
final class SharedTargets {
  private static final Logger log = LoggerFactory.getLogger(SharedTargets.class);

  private SharedTargets() {}

  /**
   * Throws unless a sink may write to its target. It examines the server, because two addresses can
   * lead to the same one.
   */
  static void requireWritable(SinkSpec spec, SinkNames names, ReplayerContext context) {
    Ownership ownership = context.ownership().get();
    if (!ownership.awaitsTakeOver() || spec.target() instanceof SinkSpec.Namespaces) {
      return;
    }
    if (spec.target() instanceof SinkSpec.OpenSearch search) {
      try (OpenSearchTarget target = OpenSearchTarget.of(spec, names, context)) {
        target
            .indexOfAnotherCluster()
            .ifPresent(index -> refuse("OpenSearch at " + search.url(), "index " + index));
      }
    } else if (spec.target() instanceof SinkSpec.Redis redis
        && redis.mode() == SinkSpec.RedisMode.WRITE) {
      try (RedisServer server = new RedisServer(redis, context.secrets(), names.sink())) {
        RedisKeys.ofAnotherCluster(server, ownership)
            .ifPresent(key -> refuse("Redis at " + redis.address(), "key " + key));
      }
    } else {
      throw new TakeOverRequiredException("the original cluster may use the same cache");
    }
  }

  private static void refuse(String server, String object) {
    throw new TakeOverRequiredException(server + " has the " + object + " of another cluster");
  }

  /**
   * Deletes the search indexes of a generation, if this cluster owns them. The server of a frozen
   * generation may have been lost with the log, so its failure does not block the removal.
   */
  static void removeIndexes(SinkNames names, Ownership ownership, Supplier<OpenSearchTarget> open) {
    Ownership.Owner owner = ownership.owner(names.generation());
    if (owner == Ownership.Owner.ANOTHER_CLUSTER) {
      throw new TakeOverRequiredException(
          "its OpenSearch indexes belong to the original cluster, so they are not deleted");
    }
    if (owner == Ownership.Owner.UNKNOWN) {
      warnOfKeptIndexes(names, "", "they may belong to another cluster");
      return;
    }
    try (OpenSearchTarget target = open.get()) {
      target.remove();
    } catch (RuntimeException e) {
      if (!ownership.isFrozen(names.generation())) {
        throw e;
      }
      warnOfKeptIndexes(names, ownership.tag(names.generation()), e.getMessage());
    }
  }

  private static void warnOfKeptIndexes(SinkNames names, String tag, String cause) {
    log.warn(
        "Keeping the OpenSearch indexes of a frozen generation; delete those whose names end in"
            + " -{}{} if no cluster uses them: sink={} cause={}",
        names.generation(),
        tag.isEmpty() ? "" : "-" + tag,
        names.sink(),
        cause);
  }
}
