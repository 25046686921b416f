package io.byssus.changes.verify;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.Needs;
import io.byssus.model.Permission;
import io.byssus.proto.access.v1.Level;
import io.byssus.runtime.config.Section;
import io.byssus.sinks.SinkSpec;
import io.byssus.tables.TableName;
import io.byssus.tables.TablePattern;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Has a sink's mirrors compared with their tables again and again.
 *
 * <p>A definition of its own: a changed sink is built anew, and this may change at any time.
 *
 * @param sink whose mirrors
 * @param tables which tables: {@code DATABASE.TABLE}, in which * stands for any characters; empty:
 *     all
 * @param every from one beginning to the next
 * @param repair whether rows that differ are read anew from the database
 */
public record VerificationSpec(String sink, List<String> tables, Duration every, boolean repair) {
  /** Its kind. */
  public static final DefinitionKind<VerificationSpec> KIND = new Kind();

  private static final Duration SHORTEST = Duration.ofMinutes(1);

  /** Operations are remembered for as long. */
  private static final Duration LONGEST = Duration.ofDays(7);

  private static final Duration USUAL = Duration.ofDays(1);

  public VerificationSpec {
    tables = List.copyOf(tables);
  }

  private static final class Kind implements DefinitionKind<VerificationSpec> {
    @Override
    public String name() {
      return "Verification";
    }

    @Override
    public VerificationSpec read(Section spec) {
      spec.about(
          "periodically compares the table copies (mirrors) that a sink keeps in Byssus with the"
              + " tables in the source database");
      return new VerificationSpec(
          spec.reference("sink", SinkSpec.KIND.name()).required(),
          TablePattern.tables(spec, "tables")
              .about("the tables to verify, by default all; * matches any characters")
              .orElse(List.of()),
          spec.duration("every", SHORTEST, LONGEST)
              .about("the interval between the starts of two verifications")
              .orElse(USUAL),
          spec.flag("repair")
              .about(
                  "whether to repair rows that differ, by capturing them from the database again")
              .orElse(false));
    }

    @Override
    public boolean readsInputs() {
      return false;
    }

    @Override
    public List<String> warnings(VerificationSpec spec, Map<DefinitionName, Object> inputs) {
      var name = new DefinitionName(/* kind= */ SinkSpec.KIND.name(), /* name= */ spec.sink());
      return inputs.get(name) instanceof SinkSpec sink
          ? spec.tables().stream()
              .filter(table -> !TablePattern.isPattern(table))
              .filter(table -> !sink.carries(TableName.parse(table)))
              .map(table -> name + " does not copy " + table)
              .toList()
          : List.of();
    }

    /** Replayers start the operations that only a manager of the sink can start. */
    @Override
    public Needs needs(String name, VerificationSpec spec) {
      return new Needs().add(new Permission(Level.MANAGE, SinkSpec.KIND.name(), spec.sink()));
    }
  }
}
