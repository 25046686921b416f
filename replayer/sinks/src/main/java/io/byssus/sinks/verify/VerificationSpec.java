package io.byssus.sinks.verify;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.Needs;
import io.byssus.keys.TableName;
import io.byssus.model.Permission;
import io.byssus.proto.access.v1.Level;
import io.byssus.runtime.config.Section;
import io.byssus.sinks.SinkSpec;
import io.byssus.tables.TableInput;
import io.byssus.tables.TablePattern;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Verifies a sink or a view periodically.
 *
 * <p>A definition of its own: a changed sink is built anew, and this may change at any time.
 *
 * @param subject the sink or view
 * @param tables which tables: {@code DATABASE.TABLE}, in which * stands for any characters; empty:
 *     all
 * @param every from one beginning to the next
 * @param repair whether rows that differ are read anew from the database
 */
public record VerificationSpec(
    DefinitionName subject, List<String> tables, Duration every, boolean repair) {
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
    public boolean schedulesVerifications() {
      return true;
    }

    @Override
    public VerificationSpec read(Section spec) {
      spec.about(
          "periodically compares a sink's copies with the source database, or a view's documents"
              + " with its rows");
      Optional<DefinitionName> sink = subject(spec, "sink", TableInput.SINK);
      Optional<DefinitionName> view = subject(spec, "view", TableInput.VIEW);
      if (!spec.isDescribing() && spec.hasKey("sink") == spec.hasKey("view")) {
        spec.problem("sink", "set exactly one of 'sink' and 'view'");
      } else if (!spec.isDescribing() && view.isPresent() && spec.hasKey("tables")) {
        spec.problem("tables", "applies only to a sink; remove it");
      }
      return new VerificationSpec(
          sink.or(() -> view).orElseGet(() -> new DefinitionName(TableInput.SINK, "")),
          TablePattern.tables(spec, "tables")
              .about("the tables to verify, by default all; * matches any characters")
              .orElse(List.of()),
          spec.duration("every", SHORTEST, LONGEST)
              .about("the interval between the starts of two verifications")
              .orElse(USUAL),
          spec.flag("repair")
              .about("whether to repair differences, by recapturing rows or rebuilding documents")
              .orElse(false));
    }

    private static Optional<DefinitionName> subject(Section spec, String key, String kind) {
      return spec.reference(key, kind).optional().map(name -> new DefinitionName(kind, name));
    }

    /** The repair of a sink requests snapshots. */
    @Override
    public List<Permission> indirectNeeds(
        VerificationSpec spec, Map<DefinitionName, Object> inputs) {
      return spec.repair() && inputs.get(spec.subject()) instanceof SinkSpec sink
          ? List.of(new Permission(Level.MANAGE, sink.from().kind(), sink.from().name()))
          : List.of();
    }

    @Override
    public boolean readsInputs() {
      return false;
    }

    @Override
    public List<String> warnings(VerificationSpec spec, Map<DefinitionName, Object> inputs) {
      DefinitionName name = spec.subject();
      if (inputs.get(name) instanceof SinkSpec other && other.whyUnverifiable().isPresent()) {
        return List.of(
            name + " cannot be verified, because " + other.whyUnverifiable().orElseThrow());
      }
      return inputs.get(name) instanceof SinkSpec sink
          ? spec.tables().stream()
              .filter(table -> !TablePattern.isPattern(table))
              .filter(table -> !sink.carries(TableName.parse(table)))
              .map(table -> name + " does not copy " + table)
              .toList()
          : List.of();
    }

    /** Replayers start the operations that only a manager of the subject can start. */
    @Override
    public Needs needs(String name, VerificationSpec spec) {
      return new Needs()
          .add(new Permission(Level.MANAGE, spec.subject().kind(), spec.subject().name()));
    }
  }
}
