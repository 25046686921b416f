package io.byssus.signals.topology;

import io.byssus.signals.epochs.Draft;
import io.byssus.signals.events.EventPlugins;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SpecTypes;
import io.byssus.tables.types.StoredTypes;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a topology reads and writes.
 *
 * @param spec the definition's
 * @param events the topic of each of its sources
 * @param histories by the topics of events: those with events from files, as JSON
 * @param tables the topics of its results
 * @param deadLetters the topic of events that cannot be read
 * @param plugins what the definition names of others
 * @param retraction whether it follows corrections of the signals that it reads
 * @param gated whether it reads whole commits, and writes the results to the {@link Draft}
 */
public record SignalPlan(
    EventSpec spec,
    List<String> events,
    Map<String, String> histories,
    List<String> tables,
    String deadLetters,
    EventPlugins plugins,
    Retraction retraction,
    boolean gated) {
  public SignalPlan {
    events = List.copyOf(events);
    histories = Map.copyOf(histories);
    tables = List.copyOf(tables);
  }

  /** A plan that is not gated. */
  public SignalPlan(
      EventSpec spec,
      List<String> events,
      Map<String, String> histories,
      List<String> tables,
      String deadLetters,
      EventPlugins plugins,
      Retraction retraction) {
    this(spec, events, histories, tables, deadLetters, plugins, retraction, false);
  }

  /** A plan with {@link Retraction#NONE}. */
  public SignalPlan(
      EventSpec spec,
      List<String> events,
      Map<String, String> histories,
      List<String> tables,
      String deadLetters,
      EventPlugins plugins) {
    this(spec, events, histories, tables, deadLetters, plugins, Retraction.NONE);
  }

  /** This plan with the types of its generation; see {@link SpecTypes#apply}. */
  public SignalPlan with(Optional<StoredTypes> types) {
    return new SignalPlan(
        SpecTypes.apply(spec, types),
        events,
        histories,
        tables,
        deadLetters,
        plugins,
        retraction,
        gated);
  }

  /** This plan with another retraction. */
  public SignalPlan with(Retraction other) {
    return new SignalPlan(spec, events, histories, tables, deadLetters, plugins, other, gated);
  }

  /** This plan with or without a gate. */
  public SignalPlan gated(boolean other) {
    return new SignalPlan(spec, events, histories, tables, deadLetters, plugins, retraction, other);
  }
}
