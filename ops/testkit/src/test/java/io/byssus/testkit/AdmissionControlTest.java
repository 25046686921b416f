package io.byssus.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A machine with one processor. Other JVMs hold slots, because file locks belong to processes. */
@Tag("integration")
final class AdmissionControlTest {
  private static final double BUSY = 1;
  private static final double IDLE = 0;

  @TempDir private Path directory;
  private final List<Process> others = new ArrayList<>();
  private final AtomicInteger samples = new AtomicInteger();

  @Test
  void theFirstClassStartsAtOnceOnABusyMachine() throws Exception {
    assertEquals(0, samplesUntilAdmitted(() -> BUSY));
  }

  @Test
  void aFurtherClassWaitsUntilTheMachineIsIdle() throws Exception {
    startOther(false);
    assertEquals(3, samplesUntilAdmitted(() -> samples.get() < 3 ? BUSY : IDLE));
  }

  @Test
  void aClassOfTheSameJvmCountsAndKeepsItsSlotWhenAnotherEnds() throws Exception {
    try (FileLock first = AdmissionControl.admit(directory.resolve("lock"), 1, false, () -> BUSY)) {
      assertEquals(3, samplesUntilAdmitted(() -> samples.get() < 3 ? BUSY : IDLE));
      assertEquals(4, samplesUntilAdmitted(() -> IDLE));
    }
    assertEquals(4, samplesUntilAdmitted(() -> BUSY));
  }

  @Test
  void withAllSlotsTakenAClassWaitsUntilAJvmDies() throws Exception {
    for (int i = 0; i < 3; i++) {
      startOther(false);
    }
    assertAdmittedOnlyAfterTheDeathOf(others.get(1));
  }

  @Test
  void noClassStartsBesideAnIsolatedOne() throws Exception {
    startOther(true);
    assertAdmittedOnlyAfterTheDeathOf(others.get(0));
  }

  private void assertAdmittedOnlyAfterTheDeathOf(Process other) throws Exception {
    AdmissionControl.LoadProbe killAtThirdSample =
        () -> {
          if (samples.get() == 3) {
            other.destroyForcibly().waitFor();
          }
          return IDLE;
        };
    assertEquals(3, samplesUntilAdmitted(killAtThirdSample));
  }

  private int samplesUntilAdmitted(AdmissionControl.LoadProbe load) throws Exception {
    AdmissionControl.LoadProbe counted =
        () -> {
          samples.incrementAndGet();
          return load.measure();
        };
    AdmissionControl.admit(directory.resolve("lock"), 1, false, counted).close();
    return samples.get();
  }

  private void startOther(boolean alone) throws IOException {
    List<String> command = TestJvm.command(32);
    command.addAll(List.of("-cp", TestJvm.classPath(), Holder.class.getName()));
    command.add(directory.resolve("lock").toString());
    command.add(Boolean.toString(alone));
    Process other = new ProcessBuilder(command).redirectError(Redirect.INHERIT).start();
    others.add(other);
    assertEquals("admitted", other.inputReader(UTF_8).readLine());
  }

  @AfterEach
  void stopOthers() {
    others.forEach(Process::destroyForcibly);
  }

  /** Holds a slot until its standard input ends. */
  static final class Holder {
    private Holder() {}

    public static void main(String[] arguments) throws Exception {
      boolean alone = Boolean.parseBoolean(arguments[1]);
      try (FileLock slot = AdmissionControl.admit(Path.of(arguments[0]), 1, alone, () -> IDLE)) {
        System.out.println("admitted");
        System.in.readAllBytes();
      }
    }
  }
}
