package io.byssus.replayer.connect;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What brings the connectors of a group in line with those that there are to be. */
final class ConnectorPlanner {
  private ConnectorPlanner() {}

  /** One step. */
  sealed interface Step {
    /** The connector's name in the group. */
    String connector();
  }

  /** Creates a connector, or gives it another configuration. */
  record Put(String connector, Map<String, String> configuration) implements Step {}

  /** Deletes a connector. */
  record Delete(String connector) implements Step {}

  /** Stops a connector and its tasks, or lets them run again. */
  record SetStopped(String connector, boolean stopped) implements Step {}

  /** Restarts what has failed of a connector. */
  record Restart(String connector) implements Step {}

  /**
   * The steps that are missing. A connector whose configuration is as it should be is left alone:
   * writing it again would restart it.
   *
   * @param present the configurations of the connectors that there are
   * @param failed those that failed, or a task of theirs
   * @param stopped those whose target state is STOPPED
   */
  static List<Step> plan(
      WantedConnectors wanted,
      Map<String, Map<String, String>> present,
      Set<String> failed,
      Set<String> stopped) {
    List<Step> steps = new ArrayList<>();
    wanted
        .running()
        .forEach(
            (owner, connectors) ->
                connectors.forEach(
                    (name, configuration) -> {
                      ConnectorName connector = new ConnectorName(owner, name);
                      String inGroup =
                          connector
                              .among(present.keySet())
                              .orElseGet(() -> connector.inGroup(wanted.newest()));
                      Map<String, String> named = named(inGroup, configuration);
                      if (!named.equals(present.get(inGroup))) {
                        steps.add(new Put(inGroup, named));
                      } else if (stopped.contains(inGroup)) {
                        steps.add(new SetStopped(inGroup, false));
                      } else if (failed.contains(inGroup)) {
                        steps.add(new Restart(inGroup));
                      }
                    }));
    for (String connector : present.keySet()) {
      ConnectorName.parse(connector)
          .ifPresent(
              name -> {
                if (toGo(name, wanted) || isSecond(name, connector, present.keySet())) {
                  steps.add(new Delete(connector));
                } else if (wanted.paused().contains(name.owner()) && !stopped.contains(connector)) {
                  steps.add(new SetStopped(connector, true));
                }
              });
    }
    return steps;
  }

  /** A configuration as Kafka Connect has it: the name is a part of it. */
  static Map<String, String> named(String inGroup, Map<String, String> configuration) {
    Map<String, String> named = new HashMap<>(configuration);
    named.put("name", inGroup);
    return Map.copyOf(named);
  }

  /** Whether two leaders have created the same connector, and this is not the one that stays. */
  private static boolean isSecond(ConnectorName name, String inGroup, Set<String> present) {
    return name.among(present).filter(first -> !first.equals(inGroup)).isPresent();
  }

  private static boolean toGo(ConnectorName connector, WantedConnectors wanted) {
    String owner = connector.owner();
    if (wanted.running().containsKey(owner)) {
      return !wanted.running().get(owner).containsKey(connector.name());
    }
    // A live one that does not run here is another replayer's to know: this may be an older
    // release.
    return !wanted.live().contains(owner)
        && (wanted.removing().contains(owner)
            || (connector.ofGeneration()
                && Long.parseLong(owner) <= Integer.toUnsignedLong(wanted.newest())));
  }
}
