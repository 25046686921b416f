package io.byssus.systemtests.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.byssus.systemtests.JavaSource;
import io.byssus.systemtests.SourceTree;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The page of metrics, from the sources that register them. The type is taken from the call that
 * receives the name, and the meaning from the next string literal, so a metric needs a description.
 */
final class MetricReference {
  private static final Pattern REGISTERS_METERS =
      Pattern.compile("(?i)gauge|counter|timer|\\bMeters\\b");

  /** Matches a metric name as a string literal; group 1 is the name. */
  private static final Pattern NAME = Pattern.compile("\"(byssus(\\.[a-z0-9]+){2,})\"");

  private static final String LITERAL = "\"(?:[^\"\\\\]|\\\\.)*+\"";
  private static final Pattern METER =
      Pattern.compile(
          "([\\w.]+)\\([^()\"]*\"(byssus(?:\\.[a-z0-9]+){2,})\""
              + "(?:,\\s*|[^;]*?\\.description\\(\\s*)"
              + "("
              + LITERAL
              + "(?:\\s*\\+\\s*"
              + LITERAL
              + ")*)");

  private MetricReference() {}

  static Page generate(SourceTree tree) {
    Map<String, String> rows = new TreeMap<>();
    Set<String> names = new TreeSet<>();
    for (JavaSource source : tree.mainSources()) {
      if (REGISTERS_METERS.matcher(source.text()).find()) {
        NAME.matcher(source.text()).results().forEach(name -> names.add(name.group(1)));
        METER
            .matcher(source.text())
            .results()
            .forEach(meter -> rows.put(meter.group(2), row(meter)));
      }
    }
    names.removeAll(rows.keySet());
    assertEquals(Set.of(), names, "metrics without a description");
    Page page =
        new Page(
            "Metrics",
            "Each process serves its metrics, including JVM metrics, in the Prometheus format at"
                + " `/metrics` on its `metrics-listen` address."
                + " [`ops/dashboards`](../../dashboards) has dashboards and alert rules. A name"
                + " that ends in `_total` is a counter, timers are marked, and all others are"
                + " gauges.");
    page.list(List.copyOf(rows.values()));
    return page;
  }

  private static String row(MatchResult meter) {
    String call = meter.group(1).toLowerCase(Locale.ROOT);
    String name = meter.group(2).replace('.', '_');
    String meaning = Page.plain(meter.group(3).replaceAll("\"\\s*\\+\\s*\"|^\"|\"$", ""));
    if (call.contains("counter")) {
      return Page.item(name + "_total", "", meaning);
    }
    assertFalse(name.endsWith("_total"), name + " has the suffix of a counter");
    if (call.endsWith(".seconds")) {
      return Page.item(name + "_seconds", "", meaning);
    }
    return call.contains("timer") || call.contains("latency")
        ? Page.item(name + "_seconds", "timer", meaning)
        : Page.item(name, "", meaning);
  }
}
