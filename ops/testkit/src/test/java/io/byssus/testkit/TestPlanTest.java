package io.byssus.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs test classes under a plan in this JVM, with the settings of the tier {@code slow}. */
final class TestPlanTest {
  @TempDir Path folder;

  @AfterEach
  void clearProperties() {
    System.clearProperty(TestPlan.PROPERTY);
    System.clearProperty(AdmissionControl.PROPERTY);
  }

  @Test
  void classesRunInThePlannedOrderAndLateOnesAreCutUnlessTheyAreRerun() throws Exception {
    var summary = run("Z#runs " + Instant.MAX, "Late " + Instant.EPOCH, "A " + Instant.MAX);
    assertEquals(2, summary.getTestsSucceededCount());
    assertEquals(0, summary.getTotalFailureCount());
    assertEquals(
        List.of("ran Z#runs", "ran Z", "cut Late", "ran A#runs", "ran A"),
        Files.readAllLines(folder.resolve("journal.txt")).stream()
            .map(line -> line.replaceFirst(" \\d+ \\d+$", ""))
            .toList());

    summary = run("Z " + Instant.EPOCH, "Late " + Instant.EPOCH, "A " + Instant.EPOCH);
    assertEquals(2, summary.getTestsSucceededCount());
  }

  private TestExecutionSummary run(String... plan) throws Exception {
    Path file = Files.write(folder.resolve("plan.txt"), List.of(plan));
    System.setProperty(TestPlan.PROPERTY, file.toString());
    System.setProperty(AdmissionControl.PROPERTY, folder.resolve("lock").toString());
    var listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(A.class), selectClass(Late.class), selectClass(Z.class))
                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                .configurationParameter(
                    "junit.jupiter.testclass.order.default", TestPlan.class.getName())
                .build(),
            listener);
    return listener.getSummary();
  }

  static final class A {
    @Test
    void runs() {}
  }

  static final class Z {
    @Test
    void runs() {}
  }

  static final class Late {
    @BeforeAll
    static void start() {
      throw new AssertionError("A class that is cut must not start its servers");
    }

    @Test
    void runs() {}
  }
}
