package io.byssus.dispatcher;

import io.byssus.definitions.ConnectionSettings;
import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.NamedTable;
import io.byssus.definitions.Needs;
import io.byssus.definitions.family.Family;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.model.Formats;
import io.byssus.runtime.config.Section;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Two kinds for the tests of definitions: a {@code Source}, and a {@code Copy} that reads either.
 */
public final class CopiesFamily implements Family {
  private record Source(String table, int partitions, Optional<List<String>> server) {}

  private record Copy(DefinitionName from, Optional<String> table, boolean stores)
      implements NamedTable {
    @Override
    public Optional<String> whyNoTable() {
      return stores ? Optional.empty() : Optional.of("set 'store: true'");
    }
  }

  private static final class SourceKind implements DefinitionKind<Source> {
    @Override
    public String name() {
      return "Source";
    }

    @Override
    public Needs needs(String name, Source source) {
      return new Needs().topic(source.table());
    }

    @Override
    public boolean capturesTables() {
      return true;
    }

    @Override
    public OptionalInt partitions(Source source) {
      return OptionalInt.of(source.partitions());
    }

    /** The test's cluster has format 1. */
    @Override
    public Map<String, Integer> settingFormats(Source source) {
      return Map.of(
          "partitions", source.partitions() > 100 ? Formats.HIGHEST : Formats.OLDEST_RUNNING);
    }

    @Override
    public List<String> conflicts(Source source, Source running) {
      return source.partitions() < running.partitions()
          ? List.of("partitions: must not decrease")
          : List.of();
    }

    @Override
    public Source read(Section spec) {
      return new Source(
          spec.string("table").required(),
          spec.integer("partitions", 1, 256).orElse(4),
          spec.optionalSection(
              "server",
              server ->
                  Stream.of("user", "address", "database")
                      .map(key -> server.string(key).required())
                      .toList()));
    }

    @Override
    public Optional<ConnectionSettings> connection(Source source) {
      return Optional.of(
          new ConnectionSettings(
              "server", List.of("user"), List.of("address"), List.of("database")));
    }
  }

  private static final class CopyKind implements DefinitionKind<Copy> {
    @Override
    public String name() {
      return "Copy";
    }

    @Override
    public Needs needs(String name, Copy copy) {
      return new Needs().serves(name);
    }

    @Override
    public Copy read(Section spec) {
      Optional<DefinitionName> copy =
          spec.reference("copy", "Copy").optional().map(name -> new DefinitionName("Copy", name));
      return new Copy(
          copy.orElseGet(
              () -> new DefinitionName("Source", spec.reference("from", "Source").required())),
          spec.string("table").optional(),
          spec.flag("store").orElse(false));
    }

    @Override
    public List<String> warnings(Copy copy, Map<DefinitionName, Object> inputs) {
      return copy.table().stream()
          .filter(table -> !table.equals(((Source) inputs.get(copy.from())).table()))
          .map(table -> copy.from() + " does not capture " + table)
          .toList();
    }
  }

  @Override
  public List<DefinitionKind<?>> kinds() {
    return List.of(new SourceKind(), new CopyKind());
  }

  @Override
  public GenerationRun start(RunnableGeneration generation, ReplayerContext context) {
    throw new AssertionError("a dispatcher must not start a generation");
  }

  @Override
  public void remove(RunnableGeneration generation, ReplayerContext context) {
    throw new AssertionError("a dispatcher must not remove a generation");
  }
}
