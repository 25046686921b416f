package io.byssus.testkit;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.ClassDescriptor;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;
import org.opentest4j.TestAbortedException;

/**
 * The order and the deadlines that {@code .ci/run} has chosen for the slow tests.
 *
 * <p>The system property {@value #PROPERTY} names the plan, in which each line has a test and its
 * deadline. What ran and what was cut is appended to {@code journal.txt} in the same directory.
 * Without a plan, classes run in alphabetical order and none is cut.
 */
public final class TestPlan implements ClassOrderer {
  static final String PROPERTY = "test.plan";

  /** The wall clock, because several processes compare their times. */
  private static final Clock CLOCK = Clock.systemUTC();

  /** Static, because a rerun creates new extensions. */
  private static final Set<Class<?>> STARTED = ConcurrentHashMap.newKeySet();

  private final Map<String, Instant> deadlines = new LinkedHashMap<>();
  private final Optional<Path> file;

  /** Reads the plan that the system property names. */
  public TestPlan() {
    file = Optional.ofNullable(System.getProperty(PROPERTY)).map(Path::of);
    try {
      for (String line : file.isEmpty() ? List.<String>of() : Files.readAllLines(file.get())) {
        String[] fields = line.split(" ", -1);
        // A class whose methods have their own lines takes the first, which has the priority.
        deadlines.putIfAbsent(fields[0].split("#", -1)[0], Instant.parse(fields[1]));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void orderClasses(ClassOrdererContext context) {
    List<String> order = List.copyOf(deadlines.keySet());
    Comparator<Class<?>> planned =
        Comparator.<Class<?>>comparingInt(type -> order.indexOf(type.getSimpleName()))
            .thenComparing(Class::getName);
    context
        .getClassDescriptors()
        .sort(Comparator.comparing(ClassDescriptor::getTestClass, planned));
  }

  /** Aborts a class whose deadline has passed, unless this is the rerun of a failure. */
  void cutIfLate(Class<?> type) throws IOException {
    Instant deadline = deadlines.getOrDefault(type.getSimpleName(), Instant.MAX);
    if (!STARTED.contains(type) && CLOCK.instant().isAfter(deadline)) {
      append("cut " + type.getSimpleName());
      throw new TestAbortedException("Cut, because it could not start before " + deadline);
    }
  }

  /** Starts timing a class, or one of its methods. Closing the result records the interval. */
  AutoCloseable start(Class<?> type, Optional<String> method) {
    STARTED.add(type);
    String name = type.getSimpleName() + method.map(each -> "#" + each).orElse("");
    long start = CLOCK.millis();
    return () -> append("ran " + name + " " + start + " " + CLOCK.millis());
  }

  private void append(String line) throws IOException {
    if (file.isPresent()) {
      // One write, so that the lines of several JVMs do not mix.
      Files.writeString(file.get().resolveSibling("journal.txt"), line + "\n", CREATE, APPEND);
    }
  }
}
