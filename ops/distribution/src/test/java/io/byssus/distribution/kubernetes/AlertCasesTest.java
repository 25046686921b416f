package io.byssus.distribution.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.byssus.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the alert rules with {@code promtool} on the cases in {@code alert-cases.yaml}. */
@Tag("slow")
final class AlertCasesTest {
  private static final int HEALTHY = 0;
  private static final int FAULTY = 1;
  private static final String JOB = "data/shop";

  private Workspace workspace;
  private JsonNode cases;

  @BeforeEach
  void readCases(@TempDir Path directory) throws IOException {
    workspace = new Workspace(directory);
    cases =
        Workspace.parse(Files.readString(Path.of("src/test/resources/alert-cases.yaml"))).get(0);
  }

  private static List<String> ruleFiles() throws IOException {
    try (Stream<Path> files = Files.list(Workspace.distribution().resolve("dashboards"))) {
      return files.map(Path::toString).filter(name -> name.endsWith(".yaml")).sorted().toList();
    }
  }

  @Test
  void everyAlertHasACase() throws IOException {
    Set<String> alerts = new TreeSet<>();
    for (String file : ruleFiles()) {
      alerts.addAll(
          Workspace.parse(Files.readString(Path.of(file))).get(0).findValuesAsText("alert"));
    }
    Set<String> tested = new TreeSet<>();
    cases.fieldNames().forEachRemaining(tested::add);
    assertEquals(alerts, tested);
  }

  @Test
  void everyAlertFiresOnItsFaultAndNotOtherwise() throws Exception {
    List<Group> tests = new ArrayList<>();
    for (var each : cases.properties()) {
      tests.add(test(each.getKey(), series(each.getValue(), HEALTHY, JOB), HEALTHY));
      tests.add(test(each.getKey(), series(each.getValue(), FAULTY, JOB), FAULTY));
    }
    promtool(ruleFiles(), tests).succeeded();
  }

  @Test
  void theChartHasTheSameAlertsAndIgnoresOtherReleases() throws Exception {
    List<JsonNode> objects = workspace.render("monitoring: {podMonitor: true, rules: true}");
    JsonNode monitor = Workspace.find(objects, "PodMonitor", "shop");
    assertEquals(List.of(JOB), monitor.findValuesAsText("replacement"));
    List<Group> tests = new ArrayList<>();
    for (var each : cases.properties()) {
      for (int own : List.of(HEALTHY, FAULTY)) {
        List<Object> series = series(each.getValue(), own, JOB);
        series.addAll(series(each.getValue(), 1 - own, "data/other"));
        tests.add(test(each.getKey(), series, own));
      }
    }
    JsonNode rules = Workspace.find(objects, "PrometheusRule", "shop").get("spec");
    promtool(List.of(workspace.write("chart.yaml", rules.toString())), tests).succeeded();
  }

  @Test
  void aWrongExpectationFails() throws Exception {
    String alert = "ByssusSourceSlotRetainsWal";
    promtool(ruleFiles(), List.of(test(alert, series(cases.get(alert), HEALTHY, JOB), FAULTY)))
        .failedWith("FAILED");
  }

  /** A test group in promtool's format, whose series have one sample per {@code interval}. */
  private record Group(String interval, Map<String, Object> content) {}

  private static int steps(JsonNode alertCase) {
    return alertCase.path("minutes").asInt() + alertCase.path("hours").asInt();
  }

  private static List<Object> series(JsonNode alertCase, int state, String job) {
    List<Object> all = new ArrayList<>();
    for (var each : alertCase.get("series").properties()) {
      String name = each.getKey().contains("{") ? each.getKey() : each.getKey() + "{}";
      JsonNode values = each.getValue().isArray() ? each.getValue().get(state) : each.getValue();
      String samples = values.asText();
      if (!samples.contains("x")) {
        samples = (samples + " ").repeat(steps(alertCase) + 1).strip();
      }
      all.add(Map.of("series", name.replace("{", "{job=\"" + job + "\","), "values", samples));
    }
    return all;
  }

  @SuppressWarnings("InlineFormatString")
  private Group test(String alert, List<Object> series, int firing) {
    String query = "count(ALERTS{alertname=\"%s\",alertstate=\"firing\"}) or vector(0)";
    String unit = cases.get(alert).has("hours") ? "h" : "m";
    Map<String, Object> check =
        Map.of(
            "expr", query.formatted(alert),
            "eval_time", steps(cases.get(alert)) + unit,
            "exp_samples", List.of(Map.of("labels", "{}", "value", firing)));
    return new Group(
        "1" + unit,
        Map.of("interval", "1" + unit, "input_series", series, "promql_expr_test", List.of(check)));
  }

  private Workspace.Result promtool(List<String> rules, List<Group> groups) throws Exception {
    List<String> check = new ArrayList<>(List.of(Program.PROMTOOL.require(), "check", "rules"));
    check.addAll(rules);
    workspace.run(check).succeeded();
    // Each case opens a database with large buffers, which Go would collect constantly.
    List<String> test =
        new ArrayList<>(
            List.of(
                "env",
                "GOGC=1000",
                "GOMEMLIMIT=1GiB",
                Program.PROMTOOL.require(),
                "test",
                "rules"));
    for (String interval : groups.stream().map(Group::interval).distinct().toList()) {
      List<?> tests =
          groups.stream().filter(g -> g.interval().equals(interval)).map(Group::content).toList();
      var file = Map.of("rule_files", rules, "evaluation_interval", interval, "tests", tests);
      test.add(workspace.write(interval + ".yaml", Workspace.JSON.writeValueAsString(file)));
    }
    return workspace.run(test);
  }
}
