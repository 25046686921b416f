package io.byssus.signals.topology;

import io.byssus.signals.events.EventPlugins;
import io.byssus.signals.spec.EventSpec;
import java.util.List;
import java.util.Map;

/**
 * What a topology reads and writes.
 *
 * @param spec the definition's
 * @param events the topic of each of its sources
 * @param histories by the topics of events: those with events from files, as JSON
 * @param tables the topics of its results
 * @param deadLetters the topic of events that cannot be read
 * @param plugins what the definition names of others
 */
public record SignalPlan(
    EventSpec spec,
    List<String> events,
    Map<String, String> histories,
    List<String> tables,
    String deadLetters,
    EventPlugins plugins) {
  public SignalPlan {
    events = List.copyOf(events);
    histories = Map.copyOf(histories);
    tables = List.copyOf(tables);
  }
}
