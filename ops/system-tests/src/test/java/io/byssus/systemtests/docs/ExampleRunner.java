package io.byssus.systemtests.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cli.text.ShellText;
import io.byssus.systemtests.docs.ExampleShell.Result;
import io.byssus.systemtests.docs.MarkdownFile.CodeBlock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.awaitility.Awaitility;

/**
 * Does with a code block what its reader would do.
 *
 * @param replacements the addresses and paths of the manual, and those that the test uses instead
 */
record ExampleRunner(
    Path directory, ExampleShell shell, Path sqlClient, Map<String, String> replacements) {
  private static final Duration RETRY_TIMEOUT =
      Duration.ofSeconds(Long.getLong("byssus.examples.retrySeconds", 120));

  /** Makes the statements of a {@code java} block a program. */
  private static final String PROGRAM =
      """
      import io.byssus.client.*;
      import io.byssus.client.changes.*;
      import java.util.*;
      import java.util.concurrent.*;
      public class Example {
        public static void main(String[] arguments) throws Exception {
      %s  }
      }
      """;

  static boolean canRun(CodeBlock block) {
    return (block.marker().isEmpty() || (block.isRetried() && block.language().equals("console")))
        && (block.title().isPresent()
            || block.isDefinition()
            || Set.of("sh", "console", "sql", "java", "python").contains(block.language()));
  }

  void run(CodeBlock block) throws IOException {
    String text = block.text();
    for (Map.Entry<String, String> replacement : replacements.entrySet()) {
      text = text.replace(replacement.getKey(), replacement.getValue());
    }
    if (block.title().isPresent()) {
      Files.writeString(directory.resolve(block.title().get()), text);
      return;
    }
    switch (block.language()) {
      case "sh" -> succeed(text);
      case "sql" -> runSql(text);
      case "yaml" -> {
        Files.writeString(directory.resolve("example.yaml"), text);
        succeed("byssus apply -f example.yaml --wait 2m");
      }
      case "java" -> {
        Files.writeString(directory.resolve("Example.java"), PROGRAM.formatted(text));
        succeed("\"$COMMAND_JAVA\" $COMMAND_FLAGS -ea Example.java");
      }
      case "python" -> {
        Files.writeString(directory.resolve("example.py"), text);
        succeed("byssus-python example.py");
      }
      case "console" -> {
        for (ShownCommand shown : ShownCommand.parse(text)) {
          compare(shown, block.isRetried());
        }
      }
      default -> throw new IllegalArgumentException("cannot run the block at " + block.place());
    }
  }

  /** The README's reader starts the tutorial on a new cluster, but the test keeps its one. */
  void undoReadme() throws IOException {
    succeed("byssus delete Aggregate totals");
    runSql("UPDATE shop.items SET price = 4.50 WHERE product_id = 1");
  }

  void deleteDefinitions() throws IOException {
    succeed("byssus get -o yaml | byssus delete -f -");
  }

  private void runSql(String statements) throws IOException {
    succeed(ShellText.command(List.of(sqlClient.toString(), "-e", statements)));
  }

  private void succeed(String script) throws IOException {
    Result result = shell.run(script);
    assertEquals(0, result.exitCode(), () -> script + "\nprinted:\n" + result.output());
  }

  private void compare(ShownCommand shown, boolean retried) throws IOException {
    if (retried) {
      Awaitility.await()
          .atMost(RETRY_TIMEOUT)
          .pollInSameThread()
          .pollInterval(Duration.ofMillis(300))
          .untilAsserted(() -> compare(shown, false));
    } else {
      Result result = shell.run(shown.command());
      assertTrue(shown.matches(result), () -> shown + "\nbut got\n" + result);
    }
  }
}
