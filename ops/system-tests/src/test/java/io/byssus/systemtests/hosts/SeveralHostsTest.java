package io.byssus.systemtests.hosts;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.byssus.cluster.ChildProcess;
import io.byssus.systemtests.Directories;
import io.byssus.testkit.Program;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * A cluster on three hosts resumes after packet loss and power losses, and its data stays correct.
 * Outage times are printed but not asserted, because they depend on the machine's load.
 */
@Isolated("its 16 JVMs keep two processors busy")
final class SeveralHostsTest {
  private static final Duration TIMEOUT_PER_FAULT = Duration.ofMinutes(30);
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Passed on to the client's JVM, which starts the other processes. */
  private static final String INHERITED_PROPERTIES = "test\\.class-data|byssus\\..*";

  @Test
  @Tag("slow")
  void everyFunctionResumesAfterAPowerLoss() throws Exception {
    run(new Plan(List.of(Fault.POWER), 0, false));
  }

  @Test
  @Tag("faults")
  void allFaultsEndWithPromptCallsAndCorrectData() throws Exception {
    String names = System.getProperty("fault");
    List<Fault> faults =
        names == null
            ? List.of(Fault.values())
            : Stream.of(names.split(",", -1)).map(Fault::named).toList();
    run(new Plan(faults, Integer.getInteger("hold"), true));
  }

  @Test
  @Tag("faults")
  void repeatedPowerLossesEndWithPromptCallsAndCorrectData() throws Exception {
    List<Fault> losses = Collections.nCopies(Integer.getInteger("losses", 5), Fault.POWER);
    run(new Plan(losses, Integer.getInteger("hold"), true));
  }

  private static void run(Plan plan) throws Exception {
    Path parent = Files.createDirectories(Path.of("target", "clusters").toAbsolutePath());
    ClusterFiles files = new ClusterFiles(parent.resolve("hosts-" + UUID.randomUUID()));
    boolean keep = true;
    try {
      Network.with(network -> runClient(network, files, plan));
      assertCorrect(JSON.readValue(files.verdict().toFile(), Verdict.class));
      keep = Boolean.getBoolean("keep");
    } finally {
      if (!keep) {
        Directories.delete(files.directory());
      } else if (Files.exists(files.directory())) {
        System.out.println("The logs and data are kept in " + files.directory());
      }
    }
  }

  /** Runs the scenario on the client's host, and prints its output as it arrives. */
  private static void runClient(Network network, ClusterFiles files, Plan plan) throws IOException {
    Stream.of(Program.POSTGRESQL, Program.MYSQL, Program.REDIS).forEach(Program::require);
    files.create();
    List<String> properties =
        System.getProperties().stringPropertyNames().stream()
            .filter(name -> name.matches(INHERITED_PROPERTIES))
            .map(name -> "-D" + name + "=" + System.getProperty(name))
            .toList();
    List<String> arguments =
        List.of(network.name(), files.directory().toString(), JSON.writeValueAsString(plan));
    ChildProcess client =
        new HostProcesses(network, files)
            .start(Network.CLIENT_HOST, "client", properties, ScenarioMain.class, arguments);
    try (InputStream output = Files.newInputStream(client.log())) {
      Awaitility.await("the scenario ends")
          .atMost(TIMEOUT_PER_FAULT.multipliedBy(plan.faults().size()))
          .pollInterval(Duration.ofMillis(500))
          .until(
              () -> {
                boolean ended = !client.isAlive();
                output.transferTo(System.out);
                return ended;
              });
    }
    if (client.exitCode().orElseThrow() != 0) {
      throw new IllegalStateException("the scenario did not finish:\n" + client.logTail(40));
    }
  }

  private static void assertCorrect(Verdict verdict) {
    assertAll(
        () -> assertEquals(List.of(), verdict.notResumed(), "not resumed"),
        () -> assertEquals(List.of(), verdict.wrong(), "wrong data"));
    String found = String.join("\n", verdict.wrongAfterPlanting());
    for (String planted :
        List.of(
            "redis: row " + DataCheck.PLANTED_ID,
            "mirror: row " + DataCheck.PLANTED_ID,
            " of " + verdict.deletedKey() + " ")) {
      assertTrue(found.contains(planted), "the checker missed '" + planted + "' in: " + found);
    }
  }
}
