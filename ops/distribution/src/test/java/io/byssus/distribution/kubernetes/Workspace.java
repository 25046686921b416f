package io.byssus.distribution.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.byssus.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * A temporary directory in which programs run on the built distribution. They receive none of the
 * user's environment, so they cannot find the user's Kubernetes clusters.
 */
record Workspace(Path directory) {
  static final ObjectMapper JSON = new ObjectMapper();

  /** The exit code and output of a program. */
  record Result(int exitCode, String output, String errors) {
    /** Returns the output of a program that must have succeeded. */
    String succeeded() {
      assertEquals(0, exitCode, output + errors);
      return output;
    }

    void failedWith(String text) {
      assertTrue(exitCode != 0 && (output + errors).contains(text), text + " in " + this);
    }
  }

  /** The folder that {@code mvn package} builds, or {@code -Dbyssus.distribution=DIR}. */
  static Path distribution() throws IOException {
    String other = System.getProperty("byssus.distribution");
    if (other != null) {
      return Path.of(other).toAbsolutePath();
    }
    try (Stream<Path> built = Files.list(Path.of("target").toAbsolutePath())) {
      return built.filter(path -> Files.isDirectory(path.resolve("lib"))).findAny().orElseThrow();
    }
  }

  static String chart() throws IOException {
    return distribution().resolve("deploy/chart").toString();
  }

  static List<JsonNode> parse(String yaml) {
    List<JsonNode> documents = new ArrayList<>();
    for (Object document : new Load(LoadSettings.builder().build()).loadAllFromString(yaml)) {
      if (document != null) {
        documents.add(JSON.valueToTree(document));
      }
    }
    return documents;
  }

  /** Returns the only object of a kind whose name matches a regular expression. */
  static JsonNode find(List<JsonNode> objects, String kind, String name) {
    List<JsonNode> found =
        objects.stream()
            .filter(object -> object.path("kind").asText().equals(kind))
            .filter(object -> object.at("/metadata/name").asText().matches(name))
            .toList();
    assertEquals(1, found.size(), kind + " " + name);
    return found.get(0);
  }

  Path kubeconfig() {
    return directory.resolve("kubeconfig");
  }

  String write(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text).toString();
  }

  /** The chart, with the values of the manual's example and then these, as arguments of Helm. */
  List<String> chartWith(String values) throws IOException {
    String page = Files.readString(distribution().resolve("docs/operations/kubernetes.md"));
    Matcher example = Pattern.compile("(?s)title=\"shop.yaml\"\n(.*?)```").matcher(page);
    assertTrue(example.find(), "the manual has no block shop.yaml");
    return List.of(
        chart(),
        "--namespace=data",
        "--values=" + write("shop.yaml", example.group(1)),
        "--values=" + write("overrides.yaml", values));
  }

  Result helm(String words, List<String> more) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(Program.HELM.require()));
    command.addAll(List.of(words.split(" ", -1)));
    command.addAll(more);
    return run(command);
  }

  /** Renders the release {@code shop}; see {@link #chartWith}. */
  List<JsonNode> render(String values) throws IOException, InterruptedException {
    return parse(helm("template shop", chartWith(values)).succeeded());
  }

  Result run(List<String> command) throws IOException, InterruptedException {
    Path output = directory.resolve("output.txt");
    Path errors = directory.resolve("errors.txt");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectOutput(output.toFile())
            .redirectError(errors.toFile());
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().put("HOME", directory.toString());
    builder.environment().put("BYSSUS_CLASS_DATA", "never");
    builder.environment().put("KUBECONFIG", kubeconfig().toString());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process process = builder.start();
    try {
      assertTrue(process.waitFor(3, TimeUnit.MINUTES), command + " did not end");
      return new Result(process.exitValue(), Files.readString(output), Files.readString(errors));
    } finally {
      process.destroyForcibly();
    }
  }
}
