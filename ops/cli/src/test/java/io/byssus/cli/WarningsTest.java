package io.byssus.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.cli.core.ExitCodes;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The warnings of responses pass through the SDK to standard error. */
@Tag("integration")
class WarningsTest {
  @ParameterizedTest
  @CsvSource({
    "changes tail shop --table shop.later --limit 1, no shop.later",
    "changes snapshot shop --table shop.later, no shop.later",
    "signals query pages ada --filter event.later, the filter failed"
  })
  void aCommandPrintsTheWarningAndContinues(String words, String warning) throws IOException {
    var command = new CommandRun();
    try (var dispatcher = new ScriptedDispatcher()) {
      command.expect(ExitCodes.OK, dispatcher.address(), words.split(" ", -1));
    }
    assertEquals("warning: " + warning, command.errors().lines().findFirst().orElseThrow());
  }
}
