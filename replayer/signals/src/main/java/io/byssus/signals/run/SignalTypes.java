package io.byssus.signals.run;

import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.runtime.ServiceLoop;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.TypeWarnings;
import io.byssus.tables.TableInput;
import io.byssus.tables.plan.InputTypes;
import io.byssus.tables.types.StoredTypes;
import io.byssus.tables.types.Values;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns where a rebuild with the current types would compute other results. It owns a thread for
 * that, because a database can take a minute to respond.
 */
final class SignalTypes implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SignalTypes.class);
  private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);
  private static final String REBUILD =
      "To rebuild it, apply a changed definition, for example with an expression in parentheses";

  private final EventSpec spec;
  private final InputTypes inputs;
  private final LongSupplier events;
  private final ServiceLoop checks;
  private boolean started;
  private volatile Optional<StoredTypes> types = Optional.empty();
  private long checkedEvents = -1;
  private volatile List<String> keyWarning = List.of();
  private volatile List<String> schemaWarnings = List.of();

  /** Starts nothing yet; {@code events} counts those that this process has read. */
  SignalTypes(RunnableGeneration generation, InputTypes inputs, LongSupplier events) {
    this.events = events;
    this.checks =
        ServiceLoop.named("types-" + generation.definition().name())
            .interval(CHECK_INTERVAL)
            .build(this::check);
    this.spec = (EventSpec) generation.spec();
    this.inputs = inputs;
  }

  /** Takes the types of the generation's plan, and starts the checks. */
  void use(Optional<StoredTypes> planned) {
    types = planned;
    String key = spec instanceof AggregateSpec ? "the group key" : "the user";
    keyWarning =
        types.flatMap(known -> Values.collationWarning(key, known.results().firstKey())).stream()
            .toList();
    startChecks();
  }

  private synchronized void startChecks() {
    if (!started
        && spec.inputTables().stream().anyMatch(table -> !table.isDerived() || types.isEmpty())) {
      started = true;
      checks.start();
    }
  }

  /** An idle generation is checked only once, because a migration is followed by rows. */
  private void check() {
    long read = events.getAsLong();
    if (read == checkedEvents) {
      return;
    }
    try {
      List<TableInput> captured =
          spec.inputTables().stream().filter(table -> !table.isDerived()).distinct().toList();
      schemaWarnings =
          TypeWarnings.of(spec, types, inputs.current(captured)).stream()
              .map(warning -> warning + REBUILD)
              .toList();
      checkedEvents = read;
    } catch (RuntimeException e) {
      // The change source reports an unreachable database; the last warnings stay.
      log.info("Failed to check the column types of a definition: {}", e.toString());
    }
  }

  void addTo(PartStatus.Builder part) {
    part.addAllWarnings(keyWarning).addAllWarnings(schemaWarnings);
  }

  /** Does not wait for a database that hangs. */
  @Override
  public synchronized void close() {
    started = true;
    checks.stop();
  }
}
