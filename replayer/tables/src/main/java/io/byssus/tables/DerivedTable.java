package io.byssus.tables;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.NamedTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The spec of a definition whose results other definitions can read as a {@link TableInput}. */
public interface DerivedTable extends NamedTable {
  /** What two generations of a definition share if their inputs have the same current rows. */
  enum Reproduced {
    /** The rows depend on the history of the inputs. */
    NOTHING,
    /** The same rows exist, but their values can differ. */
    KEYS,
    /** The rows are equal. */
    ROWS
  }

  /** The tables that the definition reads. */
  List<TableInput> inputTables();

  /** What a rebuild of its change sources, which loses their history, leaves unchanged. */
  default Reproduced reproduced() {
    return Reproduced.NOTHING;
  }

  /** False if it is set to skip the results that are replaced before they are committed. */
  default boolean publishesEveryChange() {
    return true;
  }

  /** The warning for a reader that acts on each change of an input; empty if it gets all. */
  static List<String> skippedChanges(DefinitionName input, Object spec) {
    return spec instanceof DerivedTable table && !table.publishesEveryChange()
        ? List.of(
            input
                + " sets 'publish: latest', so this definition does not receive every change;"
                + " remove that setting if it needs them")
        : List.of();
  }

  /** The age at which a row of the table expires; empty if rows do not expire. */
  default Optional<Duration> rowAge() {
    return Optional.empty();
  }
}
