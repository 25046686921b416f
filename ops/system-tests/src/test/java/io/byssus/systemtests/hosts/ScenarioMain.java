package io.byssus.systemtests.hosts;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.byssus.cli.core.Logging;
import java.nio.file.Path;

/** The JVM on the client's host: {@code NETWORK DIRECTORY PLAN}. Writes a {@link Verdict}. */
public final class ScenarioMain {
  private ScenarioMain() {}

  /** Exits with code 0 if the scenario reached a verdict. */
  public static void main(String[] arguments) {
    Logging.quiet();
    ObjectMapper json = new ObjectMapper();
    ClusterFiles files = new ClusterFiles(Path.of(arguments[1]));
    int code = 0;
    try (Databases databases = new Databases(files)) {
      Plan plan = json.readValue(arguments[2], Plan.class);
      Verdict verdict = new Scenario(new Network(arguments[0]), files, databases, plan).run();
      json.writeValue(files.verdict().toFile(), verdict);
    } catch (Exception | Error e) {
      e.printStackTrace();
      code = 1;
    }
    // The threads of the load and of the clients are still running.
    System.exit(code);
  }
}
