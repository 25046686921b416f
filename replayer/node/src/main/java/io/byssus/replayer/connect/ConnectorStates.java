package io.byssus.replayer.connect;

import io.byssus.definitions.family.ReplayerContext.ConnectorStatus;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorStateInfo;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorStateInfo.AbstractState;

/** Reads what Kafka Connect reports of a connector and its tasks. */
final class ConnectorStates {
  private static final String RUNNING = "RUNNING";
  private static final String FAILED = "FAILED";
  private static final String CAUSED_BY = "Caused by: ";

  private static final Pattern EXCEPTION = Pattern.compile("^(\\w+[.])+[\\w$]+: (?=.)");

  private ConnectorStates() {}

  static boolean failed(ConnectorStateInfo info) {
    return parts(info).anyMatch(part -> part.state().equals(FAILED));
  }

  /** The state in the words of replayers. */
  static ConnectorStatus of(ConnectorStateInfo info) {
    boolean running =
        !info.tasks().isEmpty()
            && info.tasks().stream().allMatch(task -> task.state().equals(RUNNING));
    String error =
        parts(info)
            .filter(part -> part.state().equals(FAILED))
            .map(part -> reason(part.trace()))
            .findFirst()
            .orElse("");
    String worker =
        info.tasks().isEmpty() ? info.connector().workerId() : info.tasks().get(0).workerId();
    return new ConnectorStatus(running, worker, error, false);
  }

  private static Stream<AbstractState> parts(ConnectorStateInfo info) {
    return Stream.concat(Stream.of(info.connector()), info.tasks().stream());
  }

  /** What a stack trace begins with, and the cause at its bottom, which is mostly the one. */
  static String reason(String trace) {
    if (trace == null || trace.isBlank()) {
      return "failed, and Kafka Connect reported no reason";
    }
    List<String> lines = trace.lines().toList();
    String last =
        lines.stream()
            .filter(line -> line.startsWith(CAUSED_BY))
            .reduce((earlier, later) -> later)
            .map(line -> message(line.substring(CAUSED_BY.length())))
            .orElse("");
    String first = message(lines.get(0));
    return first.contains(last) ? first : first + "; caused by " + last;
  }

  /** Without the name of the exception's class, where there is something else. */
  private static String message(String line) {
    return EXCEPTION.matcher(line).replaceFirst("");
  }
}
