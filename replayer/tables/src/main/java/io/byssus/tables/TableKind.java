package io.byssus.tables;

import com.google.common.collect.ImmutableSet;
import io.byssus.definitions.DefinitionName;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What readers need to know about the tables of each kind. It is not part of the {@code
 * DefinitionKind}, because a family must read and check a table without the family that writes it.
 */
public enum TableKind {
  CAPTURED(ChangeTopics.SOURCE_KIND, "changes"),
  SIGNAL(TableInput.SIGNAL, "signals", Trait.KEYED_BY_USER, Trait.TIME_IN_KEY),
  SEGMENT(TableInput.SEGMENT, "signals", Trait.KEYED_BY_USER, Trait.MEMBERS, Trait.ATOMICITY),
  SESSION(TableInput.SESSION, "signals", Trait.KEYED_BY_USER, Trait.TIME_IN_KEY),
  AGGREGATE(TableInput.AGGREGATE, "signals", Trait.ATOMICITY),
  VIEW(TableInput.VIEW, DocumentNotifications.VIEWS, Trait.DOCUMENTS, Trait.ATOMICITY),
  SINK(TableInput.SINK, "sink", Trait.UNTYPED);

  /** A property of a kind's rows. */
  public enum Trait {
    /** The partition key is a user. */
    KEYED_BY_USER,
    /** A partition key has many rows, whose sort keys begin with their time. */
    TIME_IN_KEY,
    /** The rows are the current members of a set. */
    MEMBERS,
    /**
     * The rows change in place, never expire, and can be verified. {@link DocumentNotifications}
     * computes them again.
     */
    DOCUMENTS,
    /** A generation can have {@code atomicity: transaction}, and then writes marks. */
    ATOMICITY,
    /** The rows are any JSON. */
    UNTYPED;

    /** Whether the table of a definition has this property; false if it has no table. */
    public boolean holdsFor(DefinitionName definition) {
      return of(definition).filter(kind -> kind.traits.contains(this)).isPresent();
    }
  }

  private final String kind;
  private final String topicFamily;
  private final ImmutableSet<Trait> traits;

  TableKind(String kind, String topicFamily, Trait... traits) {
    this.kind = kind;
    this.topicFamily = topicFamily;
    this.traits = ImmutableSet.copyOf(traits);
  }

  static Optional<TableKind> of(DefinitionName definition) {
    return Stream.of(values()).filter(each -> each.kind.equals(definition.kind())).findFirst();
  }

  /** The names of the kinds whose results are tables. */
  static List<String> derived() {
    return Stream.of(values()).filter(each -> each != CAPTURED).map(each -> each.kind).toList();
  }

  /** The second part of the names of its topics, which are stored. */
  String topicFamily() {
    return topicFamily;
  }
}
