package io.byssus.systemtests.docs;

import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import io.byssus.systemtests.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The reference pages equal what the code generates. {@code -Dbyssus.docs.write} rewrites them. */
final class ReferenceTest {
  @ParameterizedTest
  @ValueSource(
      strings = {"commands", "configuration", "definitions", "rpcs", "errors", "status", "metrics"})
  void thePageIsUpToDate(String name) throws Exception {
    SourceTree tree = SourceTree.find();
    String generated = generate(name, tree).toString();
    Path file = tree.root().resolve("ops/docs/reference/" + name + ".md");
    if (Boolean.getBoolean("byssus.docs.write")) {
      Files.createDirectories(file.getParent());
      Files.writeString(file, generated);
    }
    assertIterableEquals(
        generated.lines().toList(),
        Files.readAllLines(file),
        name + ".md is stale; run this test with -Dbyssus.docs.write=true");
  }

  private static Page generate(String name, SourceTree tree) throws IOException {
    return switch (name) {
      case "commands" -> CommandReference.generate();
      case "configuration" -> SettingsPages.configuration();
      case "definitions" -> SettingsPages.definitions();
      case "rpcs" -> ProtocolPages.rpcs(tree.root());
      case "errors" -> ProtocolPages.errors(tree.root());
      case "status" -> ProtocolPages.status(tree.root());
      case "metrics" -> MetricReference.generate(tree);
      default -> throw new IllegalArgumentException(name);
    };
  }
}
