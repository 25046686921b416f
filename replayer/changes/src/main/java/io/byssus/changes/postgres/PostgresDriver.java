package io.byssus.changes.postgres;

import io.byssus.changes.database.Database;
import io.byssus.changes.database.SourceDriver;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.postgres.PostgresOrigin;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Captures PostgreSQL, in which each generation has a replication slot. */
public final class PostgresDriver implements SourceDriver {
  private final SlotRemoval slots = new SlotRemoval();

  @Override
  public Class<PostgresOrigin> originType() {
    return PostgresOrigin.class;
  }

  @Override
  public String id() {
    return PostgresSettings.ORIGIN;
  }

  @Override
  public Map<String, String> settings(
      ChangeSourceSpec spec,
      String identity,
      UnaryOperator<String> secrets,
      Map<String, String> clients) {
    return PostgresSettings.of((PostgresOrigin) spec.origin(), spec, secrets);
  }

  @Override
  public Database database(Map<String, String> config) {
    return new PostgresDatabase(config);
  }

  @Override
  public Optional<GenerationRun> monitor(RunnableGeneration generation, ReplayerContext context) {
    var origin = (PostgresOrigin) ((ChangeSourceSpec) generation.spec()).origin();
    return Optional.of(new SlotMonitor(origin, generation, context));
  }

  @Override
  public void remove(
      RunnableGeneration generation,
      ReplayerContext context,
      Set<String> topics,
      Function<Object, Map<String, String>> configs) {
    slots.remove(generation, context, topics, configs.andThen(PostgresDatabase::new));
  }
}
