package io.byssus.dispatcher.definitions;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.FieldProblem;
import io.byssus.runtime.config.ConfigProblem;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** What is wrong with a text of definitions, as an error that gRPC can carry. */
final class DefinitionProblems {
  private static final String FIELD = "yaml";

  /** With their encoding they must stay below the 8 KiB that gRPC's clients take as trailers. */
  private static final int MOST_BYTES = 4_500;

  private static final int MOST_CHARACTERS = 400;

  private DefinitionProblems() {}

  /** An INVALID_REQUEST that names each as {@code LINE:COLUMN: text}, or as many as fit. */
  static ByssusException refusal(List<ConfigProblem> problems) {
    List<FieldProblem> told = new ArrayList<>();
    int bytes = 0;
    for (ConfigProblem problem : problems) {
      String text = problem.line() + ":" + problem.column() + ": " + shown(problem.text());
      bytes += text.getBytes(StandardCharsets.UTF_8).length + 2 * FIELD.length();
      if (bytes > MOST_BYTES) {
        int more = problems.size() - told.size();
        told.add(new FieldProblem(FIELD, problem.line() + ":1: and " + more + " more problems"));
        break;
      }
      told.add(new FieldProblem(FIELD, text));
    }
    ConfigProblem first = problems.get(0);
    String message =
        (problems.size() == 1 ? "1 problem" : problems.size() + " problems, the first")
            + " in line "
            + first.line()
            + ": "
            + shown(first.text());
    return new ByssusException(ErrorCode.INVALID_REQUEST, message, told, Map.of(), null);
  }

  private static String shown(String text) {
    return text.length() <= MOST_CHARACTERS ? text : text.substring(0, MOST_CHARACTERS) + "…";
  }
}
