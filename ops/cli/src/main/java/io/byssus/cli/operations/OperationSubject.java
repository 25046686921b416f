package io.byssus.cli.operations;

import io.byssus.client.operations.OperationDescription;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Describes in a few words what an operation works on. */
final class OperationSubject {
  private OperationSubject() {}

  static String of(OperationDescription operation) {
    if (!operation.definitionKind().isEmpty()) {
      return operation.definitionKind() + " " + operation.definitionName();
    }
    Map<String, String> arguments = operation.arguments();
    return switch (operation.kind()) {
      case "backup", "verify-backup", "delete-backup" ->
          "backup "
              + arguments.getOrDefault("url", arguments.get("number"))
              + (isSet(arguments, "deep") ? ", deep" : "");
      case "restore-namespace" -> restore(arguments);
      case "take-over" -> "the original cluster";
      case "recover-log" -> recovery(arguments);
      default ->
          new TreeMap<>(arguments)
              .entrySet().stream()
                  .map(argument -> argument.getKey() + " " + argument.getValue())
                  .collect(Collectors.joining(", "));
    };
  }

  private static String restore(Map<String, String> arguments) {
    String source =
        arguments.containsKey("at_ms")
            ? "at " + Instant.ofEpochMilli(Long.parseLong(arguments.get("at_ms")))
            : "from backup " + arguments.getOrDefault("url", arguments.get("backup"));
    return arguments.get("namespace") + " " + source + " into " + arguments.get("into");
  }

  private static String recovery(Map<String, String> arguments) {
    String prefer = arguments.getOrDefault("prefer", "");
    return (isSet(arguments, "log_is_gone") ? "the lost log" : "the log")
        + (prefer.isEmpty() ? "" : ", prefer " + prefer);
  }

  private static boolean isSet(Map<String, String> arguments, String flag) {
    return Boolean.parseBoolean(arguments.get(flag));
  }
}
