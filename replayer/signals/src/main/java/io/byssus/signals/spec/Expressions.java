package io.byssus.signals.spec;

import io.byssus.expressions.CelExpression;
import io.byssus.expressions.ComparedLiterals;
import io.byssus.runtime.config.Section;
import java.util.List;
import java.util.Optional;

/** Settings that are expressions in CEL. */
final class Expressions {
  static final List<String> EVENT = CelExpression.EVENT_VARIABLES;

  private Expressions() {}

  /** An expression, or what stands for it where it is absent. */
  static String read(Section spec, String key, String about, String fallback) {
    return read(spec, key, about, fallback, EVENT);
  }

  /** As {@link #read(Section, String, String, String)}, with other variables. */
  static String read(
      Section spec, String key, String about, String fallback, List<String> variables) {
    String text =
        spec.string(key)
            .about(about + ", as a CEL expression with the variable 'event'")
            .orElse(fallback);
    return checked(spec, key, text, variables);
  }

  static String required(Section spec, String key, String about, List<String> variables) {
    return checked(
        spec,
        key,
        spec.string(key)
            .about(about + ", as a CEL expression with the variable 'event'")
            .required(),
        variables);
  }

  static Optional<String> optional(Section spec, String key, String about) {
    return spec.string(key)
        .about(about + ", as a CEL expression with the variable 'event'")
        .optional()
        .map(text -> checked(spec, key, text, EVENT));
  }

  /** The same text; what is wrong with it is reported. */
  static String checked(Section spec, String key, String text, List<String> variables) {
    if (!text.isEmpty()) {
      CelExpression.problem(text, variables).ifPresent(problem -> spec.problem(key, problem));
    }
    return text;
  }

  /** Reports comparisons of the variable "source" with unknown names, which never match. */
  static void checkSourceNames(Section spec, String key, String text, List<EventSource> sources) {
    List<String> names = sources.stream().map(EventSource::name).toList();
    // Invalid expressions and unnamed sources are reported already.
    if (names.contains("")
        || !text.contains(CelExpression.SOURCE)
        || CelExpression.problem(text, TableSource.ROW_VARIABLES).isPresent()) {
      return;
    }
    for (String name :
        ComparedLiterals.of(
            new CelExpression(text, TableSource.ROW_VARIABLES), CelExpression.SOURCE)) {
      if (!names.contains(name)) {
        spec.problem(key, "there is no source '" + name + "'; the sources are " + names);
      }
    }
  }
}
