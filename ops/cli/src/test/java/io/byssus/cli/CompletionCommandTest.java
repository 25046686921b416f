package io.byssus.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script, run by the shell that it is for. */
@Tag("integration")
class CompletionCommandTest {
  @TempDir Path folder;

  private final CommandRun command = new CommandRun();

  @Test
  void bashCompletesCommandsAndOptions() throws Exception {
    assertEquals(0, command.execute(List.of("completion", "bash")), command::errors);
    Path script = Files.writeString(folder.resolve("byssus"), command.text());
    assertEquals(Set.of("versions"), completed(script, "kv", "ver"));
    assertEquals(Set.of("--if-absent"), completed(script, "kv", "put", "--if-a"));
    assertEquals(Set.of("namespaces", "nodes"), completed(script, "admin", "n"));
    assertFalse(command.text().contains("exit-with-stdin"), "hidden options stay hidden");
  }

  @Test
  void anotherShellIsRefused() {
    assertEquals(2, command.execute(List.of("completion", "fish")));
  }

  /** What bash would offer for the last word. */
  private static Set<String> completed(Path script, String... words)
      throws IOException, InterruptedException {
    Process bash =
        new ProcessBuilder(
                "bash",
                "-c",
                "source "
                    + script
                    + "; COMP_WORDS=(byssus "
                    + String.join(" ", words)
                    + "); COMP_CWORD="
                    + words.length
                    + "; _complete_byssus; printf '%s\\n' \"${COMPREPLY[@]}\"")
            // compopt complains there that no Tab key was pressed.
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    String offered = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, bash.waitFor(), offered);
    return Set.copyOf(offered.lines().map(String::strip).toList());
  }
}
