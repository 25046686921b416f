package io.byssus.signals.spec;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionKind.DeadLetterRecovery;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.Endpoints;
import io.byssus.definitions.Needs;
import io.byssus.model.Alert;
import io.byssus.proto.definitions.v1.Endpoint;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.DerivedTable;
import io.byssus.tables.TableInput;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** What the kinds of definitions that read events have in common. */
abstract class EventKind<T extends EventSpec> implements DefinitionKind<T> {
  @Override
  public Needs needs(String name, T spec) {
    return spec.needs(name);
  }

  @Override
  public OptionalInt partitions(T spec) {
    return OptionalInt.of(spec.partitions());
  }

  @Override
  public boolean buildsSame(T one, T other) {
    return one.withoutPublishing().equals(other.withoutPublishing());
  }

  @Override
  public boolean isSelfContained() {
    return true;
  }

  @Override
  public DeadLetterRecovery deadLetters() {
    return DeadLetterRecovery.REBUILD;
  }

  @Override
  public List<Alert> alerts() {
    return List.of(Alert.LAG, Alert.STALENESS, Alert.SILENCE, Alert.DEAD_LETTERS);
  }

  @Override
  public List<String> refusals(T spec) {
    return S3Spec.refusals(spec.sources());
  }

  @Override
  public List<Endpoint> reads(T spec) {
    return Stream.concat(
            DefinitionKind.super.reads(spec).stream(),
            captured(spec).map(table -> Endpoints.table(table.from().name(), table.toString())))
        .toList();
  }

  @Override
  public List<String> warnings(T spec, Map<DefinitionName, Object> inputs) {
    Stream<String> uncaptured =
        captured(spec)
            .filter(
                table ->
                    inputs.get(table.from()) instanceof ChangeSourceSpec source
                        && !source.captures(table.table()))
            .map(table -> table.from() + " does not capture " + table);
    Stream<String> skipping =
        spec.tables().stream()
            .filter(table -> table.mode() == TableSource.Mode.CHANGES)
            .map(table -> table.input().from())
            .distinct()
            .flatMap(from -> DerivedTable.skippedChanges(from, inputs.get(from)).stream());
    return Stream.of(
            spec.warnings().stream(), Publishing.warnings(spec).stream(), uncaptured, skipping)
        .flatMap(warnings -> warnings)
        .toList();
  }

  private static Stream<TableInput> captured(EventSpec spec) {
    return spec.tables().stream()
        .map(TableSource::input)
        .filter(table -> !table.isDerived())
        .distinct();
  }
}
