package io.byssus.systemtests.compat;

import io.byssus.systemtests.JavaSource;
import java.util.regex.Pattern;

/**
 * Metric names, read from the string literals of the sources that register meters. {@link
 * DefinitionsUpgradeTest} compares the exported names and labels on a running cluster.
 */
public final class MetricFacts {
  /** Matches a source file that may register meters. */
  public static final Pattern REGISTERS_METERS =
      Pattern.compile("(?i)gauge|counter|timer|\\bMeters\\b");

  /** Matches a metric name as a string literal; group 1 is the name. */
  public static final Pattern NAME = Pattern.compile("\"(byssus(\\.[a-z0-9]+){2,})\"");

  private MetricFacts() {}

  static void collect(Build build, PublicApi api) {
    for (JavaSource source : build.tree().mainSources()) {
      if (REGISTERS_METERS.matcher(source.text()).find()) {
        NAME.matcher(source.text())
            .results()
            .forEach(name -> api.add("metric " + name.group(1), "exists"));
      }
    }
  }
}
