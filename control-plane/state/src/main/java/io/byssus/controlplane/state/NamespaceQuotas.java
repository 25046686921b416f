package io.byssus.controlplane.state;

import static java.util.function.Predicate.not;

import io.byssus.clustermap.ClusterImage;
import io.byssus.model.ByssusException;
import io.byssus.model.CallerNames;
import io.byssus.proto.admin.v1.CallerLimit;
import io.byssus.proto.admin.v1.Quota;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.SetCallerLimitCommand;
import io.byssus.proto.internal.v1.SetQuotaCommand;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** How much may be done with a namespace. Pure: image and command in, changes out. */
final class NamespaceQuotas {
  private static final long MOST_UNITS = 1_000_000_000;
  private static final int MAX_CALLER_LIMITS = 100;
  private static final Pattern PRINCIPAL = Pattern.compile("(token|cert|node|oidc):\\P{Cc}{1,255}");

  private NamespaceQuotas() {}

  static List<MapChange> set(ClusterImage image, SetQuotaCommand command) {
    RequestChecks checks = new RequestChecks();
    checks.range("quota.units_per_second", command.getQuota().getUnitsPerSecond(), 0, MOST_UNITS);
    checks.range("quota.stored_bytes", command.getQuota().getStoredBytes(), 0, Long.MAX_VALUE);
    checks.done();
    return change(image, command.getNamespace(), entry -> with(entry, command.getQuota()));
  }

  static List<MapChange> set(ClusterImage image, SetCallerLimitCommand command) {
    CallerLimit limit = command.getLimit();
    String caller = limit.getCaller();
    RequestChecks checks = new RequestChecks();
    checks.range("limit.units_per_second", limit.getUnitsPerSecond(), 0, MOST_UNITS);
    checks.require(
        CallerNames.problem(caller).isEmpty() || PRINCIPAL.matcher(caller).matches(),
        "limit.caller",
        "must be a principal (token:NAME, cert:NAME, node:NAME or oidc:SUBJECT) or a client's name"
            + " of 1 to 64 of the characters A-Z, a-z, 0-9, '.', '_' and '-'; 'byssus admin"
            + " traffic --by-caller' lists the callers");
    checks.done();
    return change(image, command.getNamespace(), entry -> with(entry, limit));
  }

  /** Returns {@code target} with the quota and the callers' limits of {@code source}. */
  static NamespaceEntry.Builder copied(NamespaceEntry source, NamespaceEntry target) {
    return with(target, source.getQuota())
        .clearCallerLimits()
        .addAllCallerLimits(source.getCallerLimitsList());
  }

  private static List<MapChange> change(
      ClusterImage image, String name, Function<NamespaceEntry, NamespaceEntry.Builder> change) {
    NamespaceEntry present = image.namespace(name).orElseThrow(() -> image.namespaceNotFound(name));
    // A running load and a kept generation follow the quota of the namespace that has the name.
    return Stream.of(
            List.of(present), ReplaceRules.keptBeside(image, present), kept(image, present))
        .flatMap(List::stream)
        .flatMap(entry -> Stream.of(change.apply(entry).build()).filter(not(entry::equals)))
        .map(entry -> MapChange.newBuilder().setNamespace(entry).build())
        .toList();
  }

  /** The namespaces of the kept generations that served the same name before. */
  private static List<NamespaceEntry> kept(ClusterImage image, NamespaceEntry serving) {
    String name = serving.getServedAs();
    return name.isEmpty() || image.format() < ReleasedFormats.SERVED_QUOTAS
        ? List.of()
        : image.namespaces().stream()
            .filter(entry -> ClusterImage.isActive(entry) && entry.getWasServedAs().equals(name))
            .toList();
  }

  private static NamespaceEntry.Builder with(NamespaceEntry entry, CallerLimit limit) {
    List<CallerLimit> limits =
        Stream.concat(
                entry.getCallerLimitsList().stream()
                    .filter(other -> !other.getCaller().equals(limit.getCaller())),
                Stream.of(limit).filter(own -> own.getUnitsPerSecond() != 0))
            .sorted(Comparator.comparing(CallerLimit::getCaller))
            .toList();
    if (limits.size() > MAX_CALLER_LIMITS) {
      throw ByssusException.invalid(
          "limit.caller",
          "would exceed the maximum of "
              + MAX_CALLER_LIMITS
              + " callers with their own limit in a namespace; set another caller's limit to 0");
    }
    return entry.toBuilder().clearCallerLimits().addAllCallerLimits(limits);
  }

  private static NamespaceEntry.Builder with(NamespaceEntry entry, Quota quota) {
    return quota.equals(Quota.getDefaultInstance())
        ? entry.toBuilder().clearQuota()
        : entry.toBuilder().setQuota(quota);
  }
}
