package io.byssus.changes.commits;

import io.byssus.definitions.DefinitionName;
import io.byssus.model.ByssusException;
import java.util.List;
import java.util.function.Predicate;

/** A wait names a source that is not among the SQL sources of its namespace. */
final class UnknownSourceException extends RuntimeException {
  private final String source;
  private final transient List<DefinitionName> known;

  UnknownSourceException(String source, List<DefinitionName> known) {
    super(source);
    this.source = source;
    this.known = List.copyOf(known);
  }

  /** The error for one caller, which lists only the sources that this caller may describe. */
  ByssusException toError(String namespace, Predicate<DefinitionName> visible) {
    List<String> names = known.stream().filter(visible).map(DefinitionName::name).toList();
    return ByssusException.invalid(
        "commits",
        "names %s, which is not a ChangeSource of a SQL database from which %s derives; use 'now'%s"
            .formatted(
                source,
                namespace,
                names.isEmpty() ? "" : ", or name " + String.join(" or ", names)));
  }
}
