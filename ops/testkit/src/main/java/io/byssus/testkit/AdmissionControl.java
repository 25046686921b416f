package io.byssus.testkit;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Delays each test class until the machine has capacity for it, across all test JVMs of a build.
 *
 * <p>One class per processor always runs. Further classes start, one at a time, only while the
 * processors are partly idle. Classes that wait for timers therefore run side by side, and classes
 * that compute do not make each other time out. A class that asserts a rate is annotated with
 * {@link Isolated} and runs alone.
 *
 * <p>Active if the system property {@value #PROPERTY} names a lock file. Each running class locks
 * one byte of that file, so a JVM that dies releases its slot.
 */
public final class AdmissionControl implements BeforeAllCallback {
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

  private static final AtomicReference<FileChannel> kept = new AtomicReference<>();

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
      // May create the class-data archive. Admitted classes would all wait for it, make the machine
      // look idle, and then start their clusters at once.
      TestJvm.flags();
      int processors = Runtime.getRuntime().availableProcessors();
      boolean alone = context.getRequiredTestClass().isAnnotationPresent(Isolated.class);
      if (Boolean.getBoolean(KEEP_PROPERTY)) {
        if (alone) {
          throw new IllegalStateException("An isolated class cannot run with " + KEEP_PROPERTY);
        }
        if (kept.get() == null) {
          kept.set(admit(Path.of(file), processors, false, new SmoothedLoad()));
        }
        return;
      }
      // The store closes the channel after the class.
      context
          .getStore(Namespace.create(AdmissionControl.class))
          .put("slot", admit(Path.of(file), processors, alone, new SmoothedLoad()));
    }
  }

  /** Waits for a slot, which is held until the result is closed. */
  static FileChannel admit(Path file, int processors, boolean alone, LoadProbe load)
      throws IOException, InterruptedException {
    Files.createDirectories(file.getParent());
    FileChannel slots = FileChannel.open(file, CREATE, WRITE);
    try {
      if (alone) {
        // Lets other classes pass, because the machine would be half idle while it empties.
        slots.lock(QUEUE_BYTE + 1, (long) processors * MAX_CLASSES_PER_PROCESSOR, false);
        return slots;
      }
      try (FileLock turn = slots.lock(QUEUE_BYTE, 1, false)) {
        boolean idle = false;
        while (!tryAdmit(slots, processors, idle)) {
          idle = load.measure() < MAX_CPU_LOAD;
        }
      }
      return slots;
    } catch (IOException | InterruptedException | RuntimeException e) {
      slots.close();
      throw e;
    }
  }

  private static boolean tryAdmit(FileChannel slots, int processors, boolean idle)
      throws IOException {
    FileLock own = null;
    int running = 0;
    for (int slot = 1; slot <= processors * MAX_CLASSES_PER_PROCESSOR; slot++) {
      FileLock free = slots.tryLock(slot, 1, false);
      if (free == null) {
        running++;
      } else if (own == null) {
        own = free;
      } else {
        free.release();
      }
    }
    if (own != null && running >= processors && !idle) {
      own.release();
      return false;
    }
    return own != null;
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
