package io.byssus.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs test classes twice in this JVM, as Failsafe does. They fail only the first time. */
final class RerunGuardTest {
  private static boolean firstRun;

  @Test
  void onlyAFailureWithoutAnAssertionCanPassInTheRerun() {
    assertEquals(
        Set.of("wrongResult()", "wrongResultUntilATimeout()", "dynamic"),
        failuresOfRerun(Scripted.class, 4));
  }

  @Test
  void aRandomisedTestIsNeverRerun() {
    assertEquals(Set.of("timeout()"), failuresOfRerun(Randomised.class, 1));
  }

  @Test
  void aWrongResultBeforeTheFirstTestIsNeverRerun() {
    assertEquals(Set.of("RerunGuardTest$WrongSetUp"), failuresOfRerun(WrongSetUp.class, 1));
  }

  private static Set<String> failuresOfRerun(Class<?> tests, int firstFailures) {
    firstRun = true;
    assertEquals(firstFailures, failures(tests).size());
    firstRun = false;
    return Set.copyOf(failures(tests));
  }

  private static List<String> failures(Class<?> tests) {
    var listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(tests))
                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                .build(),
            listener);
    return listener.getSummary().getFailures().stream()
        .map(failure -> failure.getTestIdentifier().getDisplayName())
        .toList();
  }

  private static <T extends Throwable> void failOnce(T failure) throws T {
    if (firstRun) {
      throw failure;
    }
  }

  static final class Scripted {
    @Test
    void timeout() throws TimeoutException {
      failOnce(new TimeoutException());
    }

    @Test
    void wrongResult() {
      failOnce(new AssertionError("a write is lost"));
    }

    @Test
    void wrongResultUntilATimeout() {
      failOnce(new IllegalStateException(new AssertionError("a write is lost")));
    }

    @TestFactory
    Stream<DynamicTest> factory() {
      return Stream.of(DynamicTest.dynamicTest("dynamic", this::wrongResult));
    }
  }

  static final class Randomised {
    @Test
    void timeout() throws TimeoutException {
      failOnce(new TimeoutException(Seed.of("Randomised").toString()));
    }
  }

  static final class WrongSetUp {
    @BeforeAll
    static void load() {
      failOnce(new AssertionError("a write is lost"));
    }

    @Test
    void wrongResult() {
      failOnce(new AssertionError("a write is lost"));
    }
  }
}
