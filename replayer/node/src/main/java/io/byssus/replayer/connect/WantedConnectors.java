package io.byssus.replayer.connect;

import java.util.Map;
import java.util.Set;

/**
 * The connectors that there are to be, as one replayer knows them, by their owners: see {@link
 * ConnectorName}.
 *
 * @param running of each owner that runs here: its connectors' configurations by name
 * @param live the owners whose connectors are to stay, whether they run here or not
 * @param removing the owners whose connectors are to go
 * @param frozen the owners whose connectors must not start; they keep their offsets
 * @param paused the owners whose connectors are to stop; they keep their offsets
 * @param newest the highest generation that is known: higher ones are news that has not come yet
 */
public record WantedConnectors(
    Map<String, Map<String, Map<String, String>>> running,
    Set<String> live,
    Set<String> removing,
    Set<String> frozen,
    Set<String> paused,
    int newest) {
  /** Nothing is known yet. */
  public static final WantedConnectors NONE =
      new WantedConnectors(Map.of(), Set.of(), Set.of(), Set.of(), Set.of(), 0);

  /** Copies what it is given. */
  public WantedConnectors {
    running = Map.copyOf(running);
    live = Set.copyOf(live);
    removing = Set.copyOf(removing);
    frozen = Set.copyOf(frozen);
    paused = Set.copyOf(paused);
  }

  /** Whether the connector with this name in the group must not start. */
  boolean mustNotStart(String inGroup) {
    return ConnectorName.parse(inGroup)
        .filter(name -> frozen.contains(name.owner()) || paused.contains(name.owner()))
        .isPresent();
  }

  /** Whether there is work for a worker: connectors to run, or to look for and delete. */
  boolean needsWorker() {
    return !removing.isEmpty()
        || running.values().stream().anyMatch(connectors -> !connectors.isEmpty());
  }
}
