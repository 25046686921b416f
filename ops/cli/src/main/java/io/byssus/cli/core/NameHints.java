package io.byssus.cli.core;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.model.ErrorCode;
import io.byssus.runtime.config.Spelling;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Suggests the definition that was meant, after any command has failed on an unknown name. */
final class NameHints {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private NameHints() {}

  /** Returns the end of the failure's message, which is empty unless a name is similar. */
  static String of(ErrorCode code, String message, CommandLine command) {
    if ((code != ErrorCode.DEFINITION_NOT_FOUND && code != ErrorCode.NAMESPACE_NOT_FOUND)
        || message.contains("did you mean")) {
      return "";
    }
    List<String> names = definitions(command);
    return command.getCommandSpec().args().stream()
        .flatMap(argument -> argument.originalStringValues().stream())
        .flatMap(value -> Stream.of(value.split("[,/]")))
        .filter(word -> !names.contains(word) && isNamedIn(message, word))
        .flatMap(word -> Spelling.nearest(word, names).stream())
        .findFirst()
        .map(name -> "; did you mean " + name + "?")
        .orElse("");
  }

  private static boolean isNamedIn(String message, String word) {
    return !DefinitionKinds.byName().containsKey(word)
        && Pattern.compile("(?<![\\w-])" + Pattern.quote(word) + "(?![\\w-])")
            .matcher(message)
            .find();
  }

  /** The names that the caller may describe. */
  private static List<String> definitions(CommandLine command) {
    Optional<Connection> connection =
        command.getMixins().values().stream()
            .filter(Connection.class::isInstance)
            .map(Connection.class::cast)
            .findFirst();
    if (connection.isEmpty()) {
      return List.of();
    }
    try (ByssusClient client = connection.get().open()) {
      return client.definitions().withDeadline(TIMEOUT).list().stream()
          .map(DefinitionDescription::name)
          .toList();
    } catch (ByssusClientException e) {
      // The original failure is reported without a hint.
      return List.of();
    }
  }
}
