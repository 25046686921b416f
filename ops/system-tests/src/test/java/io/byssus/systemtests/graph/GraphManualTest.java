package io.byssus.systemtests.graph;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.demo.planners.PlannersGraph;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class GraphManualTest {
  @Test
  void theManualShowsTheDefinitionsThatTheDemoRuns() throws IOException {
    String all = PlannersGraph.definitions("", 14, "https://hooks.example.org");
    String afterTheChangeSource = all.split("---\n", 2)[1];
    assertTrue(
        Files.readString(Path.of("../docs/graph.md"))
            .contains("```yaml\n" + afterTheChangeSource + "```"),
        "graph.md must show:\n" + afterTheChangeSource);
  }
}
