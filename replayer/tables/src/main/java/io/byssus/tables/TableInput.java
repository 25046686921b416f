package io.byssus.tables;

import io.byssus.definitions.DefinitionName;
import io.byssus.keys.TableName;
import io.byssus.runtime.config.Section;
import io.byssus.runtime.config.Setting;
import io.byssus.runtime.config.Spelling;
import io.byssus.tables.TableKind.Trait;
import java.util.List;
import java.util.Optional;

/**
 * A table that can be read: a captured one, or the results of a definition, which are named {@code
 * KIND/NAME}. The topics of both have the same format.
 *
 * @param from the change source, or the definition whose results these are
 * @param table the table's name among the topics of {@code from}
 */
public record TableInput(DefinitionName from, TableName table) {
  public static final String SIGNAL = "Signal";
  public static final String SEGMENT = "Segment";
  public static final String SESSION = "Session";
  public static final String AGGREGATE = "Aggregate";
  public static final String VIEW = "View";
  public static final String SINK = "Sink";

  /** The kinds whose results are tables. Their specs implement {@link DerivedTable}. */
  public static final List<String> KINDS = TableKind.derived();

  /** A table of a change source. */
  public static TableInput captured(String source, TableName table) {
    return new TableInput(new DefinitionName(ChangeTopics.SOURCE_KIND, source), table);
  }

  /** The results of a definition. Those of a segment are its current members. */
  public static TableInput derived(DefinitionName definition) {
    String group = Trait.MEMBERS.holdsFor(definition) ? "members" : "results";
    return new TableInput(definition, new TableName(group, definition.name()));
  }

  /**
   * Parses {@code KIND/NAME}, with the kind in any letter case, or the name of a change source.
   *
   * @throws IllegalArgumentException if the kind has no table; the message lists those that have
   */
  public static DefinitionName parse(String text) {
    int slash = text.indexOf('/');
    if (slash < 0) {
      return new DefinitionName(ChangeTopics.SOURCE_KIND, text);
    }
    String kind = text.substring(0, slash);
    String name = text.substring(slash + 1);
    if (kind.equalsIgnoreCase(ChangeTopics.SOURCE_KIND)) {
      return new DefinitionName(ChangeTopics.SOURCE_KIND, name);
    }
    Optional<String> known = KINDS.stream().filter(kind::equalsIgnoreCase).findFirst();
    if (known.isEmpty() || name.isEmpty()) {
      throw new IllegalArgumentException(
          "'%s' is not KIND/NAME with one of the kinds %s%s"
              .formatted(
                  text,
                  String.join(", ", KINDS),
                  Spelling.nearest(kind, KINDS)
                      .filter(near -> !name.isEmpty())
                      .map(near -> "; did you mean " + near + "/" + name + "?")
                      .orElse("")));
    }
    return new DefinitionName(known.get(), name);
  }

  /** Declares a setting whose text is for {@link #reference}. */
  public static Setting<String> setting(Section spec, String key) {
    return spec.string(key)
        .about("the name of a ChangeSource, or KIND/NAME for the results of another definition");
  }

  /**
   * Parses the text of a setting, and records that the definition reads from what it names.
   *
   * @return empty if the text is invalid, which is reported through {@code spec}
   */
  public static Optional<DefinitionName> reference(Section spec, String key, String text) {
    try {
      DefinitionName from = parse(text);
      spec.refer(key, from.kind(), from.name());
      return Optional.of(from);
    } catch (IllegalArgumentException e) {
      spec.problem(key, e.getMessage());
      return Optional.empty();
    }
  }

  /** Whether a definition's table consists of its results, as opposed to captured rows. */
  public static boolean isDerived(DefinitionName from) {
    return !from.kind().equals(ChangeTopics.SOURCE_KIND);
  }

  /** Whether this table consists of results, as opposed to captured rows. */
  public boolean isDerived() {
    return isDerived(from);
  }

  /**
   * The topics of a generation of a change source, or of a definition whose results are a table.
   */
  public static ChangeTopics topics(String cluster, DefinitionName from, int generation) {
    String family =
        TableKind.of(from)
            .orElseThrow(() -> new IllegalArgumentException(from + " has no table"))
            .topicFamily();
    return new ChangeTopics(
        String.join(".", cluster, family, from.name(), Integer.toUnsignedString(generation), ""));
  }

  /** The table's topic in a generation of {@link #from}. */
  public String topic(String cluster, int generation) {
    return topics(cluster, from, generation).topic(table);
  }

  /** The name that users write: {@code DATABASE.TABLE} or {@code KIND/NAME}. */
  @Override
  public String toString() {
    return isDerived() ? from.table() : table.toString();
  }
}
