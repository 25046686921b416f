package io.byssus.definitions;

import io.byssus.runtime.config.Spelling;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Suggests what was meant by the name of a definition that does not exist. */
public final class DefinitionSuggestion {
  private DefinitionSuggestion() {}

  /**
   * Returns "did you mean …?" with the definitions of other kinds that have this name, as {@code
   * KIND/NAME}, or else with a similar name of the same kind.
   *
   * @param visible the definitions that the caller may describe
   * @param usable whether a definition of another kind could be used instead
   */
  public static Optional<String> of(
      DefinitionName missing,
      Collection<DefinitionName> visible,
      Predicate<DefinitionName> usable) {
    List<DefinitionName> others = visible.stream().filter(it -> !it.equals(missing)).toList();
    List<String> sameKind =
        others.stream()
            .filter(it -> it.kind().equals(missing.kind()))
            .map(DefinitionName::name)
            .toList();
    return others.stream()
        .filter(it -> it.name().equals(missing.name()) && usable.test(it))
        .map(DefinitionName::table)
        .sorted()
        .reduce((first, second) -> first + " or " + second)
        .or(() -> Spelling.nearest(missing.name(), sameKind))
        .map(name -> "did you mean " + name + "?");
  }
}
