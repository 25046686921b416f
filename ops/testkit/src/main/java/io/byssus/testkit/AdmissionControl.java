package io.byssus.testkit;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Delays each test class until the machine has capacity for it, across all test JVMs of a build.
 *
 * <p>One class per processor always runs. Further classes start, one at a time, only while the
 * processors are partly idle. Classes that wait for timers therefore run side by side, and classes
 * that compute do not make each other time out. A class that asserts a rate is annotated with
 * {@link Isolated} and runs alone. A class that is not admitted before its deadline in the {@link
 * TestPlan} is cut.
 *
 * <p>Active if the system property {@value #PROPERTY} names a lock file. Each running class locks
 * one byte of that file, so a JVM that dies releases its slot.
 */
public final class AdmissionControl implements BeforeAllCallback, BeforeEachCallback {
  static final String PROPERTY = "test.admission";

  /**
   * If this system property is true, a JVM keeps its first slot until it exits. It is for classes
   * that share servers, which would use processor time during every wait for a slot.
   */
  private static final String KEEP_PROPERTY = "test.admission.keep";

  private static final int MAX_CLASSES_PER_PROCESSOR = 3;
  private static final double MAX_CPU_LOAD = 0.8;
  private static final Duration SAMPLE = Duration.ofMillis(500);
  private static final long QUEUE_BYTE = 0;
  private static final Namespace STORE = Namespace.create(AdmissionControl.class);

  private static final AtomicReference<FileLock> kept = new AtomicReference<>();

  /** Never closed, because that would release the slots of all classes of this JVM. */
  private static final Map<Path, FileChannel> channels = new HashMap<>();

  /** Queues the classes of this JVM, which a file lock cannot do. Guards {@link #channels}. */
  private static final Lock queue = new ReentrantLock(true);

  private final TestPlan plan = new TestPlan();

  /** Called by the service loader. */
  public AdmissionControl() {}

  /** Measures the share of processor time that the machine uses, from 0 to 1. Blocks meanwhile. */
  interface LoadProbe {
    double measure() throws InterruptedException;
  }

  @Override
  public void beforeAll(ExtensionContext context) throws IOException, InterruptedException {
    String file = System.getProperty(PROPERTY);
    boolean nested = context.getParent().flatMap(ExtensionContext::getTestClass).isPresent();
    if (file != null && !nested) {
      Class<?> type = context.getRequiredTestClass();
      plan.cutIfLate(type);
      takeSlot(Path.of(file), context);
      plan.cutIfLate(type);
      context.getStore(STORE).put("class", plan.start(type, Optional.empty()));
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    Optional<String> method = Optional.of(context.getRequiredTestMethod().getName());
    context.getStore(STORE).put("method", plan.start(context.getRequiredTestClass(), method));
  }

  private static void takeSlot(Path file, ExtensionContext context)
      throws IOException, InterruptedException {
    // May create the class-data archive. Admitted classes would all wait for it, make the machine
    // look idle, and then start their clusters at once.
    TestJvm.flags();
    int processors = Runtime.getRuntime().availableProcessors();
    boolean alone = context.getRequiredTestClass().isAnnotationPresent(Isolated.class);
    if (!Boolean.getBoolean(KEEP_PROPERTY)) {
      // The store releases the slot after the class.
      context.getStore(STORE).put("slot", admit(file, processors, alone, new SmoothedLoad()));
    } else if (alone) {
      throw new IllegalStateException("An isolated class cannot run with " + KEEP_PROPERTY);
    } else if (kept.get() == null) {
      kept.set(admit(file, processors, false, new SmoothedLoad()));
    }
  }

  /** Waits for a slot, which is held until the result is closed. */
  static FileLock admit(Path file, int processors, boolean alone, LoadProbe load)
      throws IOException, InterruptedException {
    queue.lockInterruptibly();
    try {
      FileChannel slots = open(file);
      if (alone) {
        // Lets other JVMs pass, because the machine would be half idle while it empties. JUnit
        // runs no other class of this JVM meanwhile.
        return slots.lock(QUEUE_BYTE + 1, (long) processors * MAX_CLASSES_PER_PROCESSOR, false);
      }
      try (FileLock turn = slots.lock(QUEUE_BYTE, 1, false)) {
        Optional<FileLock> own = tryAdmit(slots, processors, false);
        while (own.isEmpty()) {
          own = tryAdmit(slots, processors, load.measure() < MAX_CPU_LOAD);
        }
        return own.get();
      }
    } finally {
      queue.unlock();
    }
  }

  private static FileChannel open(Path file) throws IOException {
    if (!channels.containsKey(file)) {
      Files.createDirectories(file.getParent());
      channels.put(file, FileChannel.open(file, CREATE, WRITE));
    }
    return channels.get(file);
  }

  private static Optional<FileLock> tryAdmit(FileChannel slots, int processors, boolean idle)
      throws IOException {
    Optional<FileLock> own = Optional.empty();
    int running = 0;
    for (int slot = 1; slot <= processors * MAX_CLASSES_PER_PROCESSOR; slot++) {
      Optional<FileLock> free = tryLock(slots, slot);
      if (free.isEmpty()) {
        running++;
      } else if (own.isEmpty()) {
        own = free;
      } else {
        free.get().release();
      }
    }
    if (own.isPresent() && running >= processors && !idle) {
      own.get().release();
      return Optional.empty();
    }
    return own;
  }

  private static Optional<FileLock> tryLock(FileChannel slots, int slot) throws IOException {
    try {
      return Optional.ofNullable(slots.tryLock(slot, 1, false));
    } catch (OverlappingFileLockException heldInThisJvm) {
      return Optional.empty();
    }
  }

  /**
   * Ignores short pauses. A waiting cluster also uses processor time, so one class too many makes
   * all classes cost more.
   */
  private static final class SmoothedLoad implements LoadProbe {
    private double average = 1;
    private boolean started;

    @Override
    public double measure() throws InterruptedException {
      var system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
      // Each call reports the load since the previous call, or a negative number if it is unknown.
      if (!started) {
        system.getCpuLoad();
        started = true;
      }
      Thread.sleep(SAMPLE.toMillis());
      double load = system.getCpuLoad();
      average += ((load < 0 ? 1 : load) - average) / 6;
      return average;
    }
  }
}
