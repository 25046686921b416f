package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.byssus.model.ByssusException;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.ControlSnapshot;
import io.byssus.proto.internal.v1.DefinitionText;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.RaiseFormatCommand;
import io.byssus.proto.internal.v1.RebuildDefinitionsCommand;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A state with a source "db" and a sink "copy" of it, which a test freezes and restores. */
final class RecoveredDefinitions {
  static final DefinitionKey SOURCE = new DefinitionKey("Source", "db");
  static final DefinitionKey SINK = new DefinitionKey("Sink", "copy");

  ControlPlaneState state = LiveState.ready(1, 1, 1).state();
  long now = 1_000;

  /** Generation 1 of the source and 2 of the sink serve; the sink has the name "films". */
  RecoveredDefinitions() {
    raiseFormat(3);
    apply(source("a"), sink("a"));
    serve(1);
    serve(2, "films");
  }

  static DefinitionText source(String yaml) {
    return DefinitionCommands.text("Source", "db", yaml);
  }

  static DefinitionText sink(String yaml) {
    return DefinitionCommands.text("Sink", "copy", yaml, "Source db");
  }

  ControlCommand sealed(ControlCommand.Builder command) {
    return ControlPlaneStateMachine.sealed(command.setNowMs(now++).build());
  }

  void grant(ControlCommand command) {
    Decision decision = ControlPlaneStateMachine.decide(state, command);
    replay(assertInstanceOf(Decision.Accepted.class, decision, decision::toString).changes());
  }

  ByssusException refuse(ControlCommand command) {
    return assertInstanceOf(
            Decision.Rejected.class, ControlPlaneStateMachine.decide(state, command))
        .reason();
  }

  /** Also passes the state through a snapshot, as a restarting member does. */
  private void replay(Changes changes) {
    state = ControlPlaneState.of(ControlPlaneStateMachine.replay(state, changes).toSnapshot());
  }

  void apply(DefinitionText... texts) {
    grant(DefinitionCommands.store(now++, texts));
  }

  /** Serves a generation under names, and creates its namespaces. */
  void serve(int generation, String... names) {
    Map<String, String> namespaces = new HashMap<>();
    for (String name : names) {
      String own = "_g" + generation + "-" + name;
      if (state.image().namespace(own).isEmpty()) {
        grant(Commands.namespace(own));
      }
      namespaces.put(name, own);
    }
    grant(DefinitionCommands.serve(now++, generation, namespaces));
  }

  void freeze() {
    replay(DefinitionRecovery.freeze(state));
  }

  void rebuild(String... names) {
    grant(rebuildCommand(names));
  }

  ControlCommand rebuildCommand(String... names) {
    return sealed(
        ControlCommand.newBuilder()
            .setRebuildDefinitions(
                RebuildDefinitionsCommand.newBuilder()
                    .setKeepMs(DefinitionCommands.KEEP_MS)
                    .addAllDefinitions(List.of(names))));
  }

  void raiseFormat(int format) {
    grant(
        sealed(
            ControlCommand.newBuilder()
                .setRaiseFormat(RaiseFormatCommand.newBuilder().setFormat(format))));
  }

  /** Continues with a new cluster, from a backup that has the current control state. */
  void restore(long backupStartedMs) {
    ControlSnapshot backup = state.toSnapshot();
    state = ControlPlaneState.initial();
    grant(Commands.register("new-server", now));
    Changes restored = RestoredState.of(state, backup, backupStartedMs, now);
    MapChange cluster = MapChange.newBuilder().setCluster(backup.getMap().getCluster()).build();
    replay(Changes.of(List.of(cluster)).and(restored));
  }

  /** The generations of a definition, such as "3 BUILDING, 1 SERVING frozen". */
  String generations(DefinitionKey key) {
    return state.definitions().get(key).stream()
        .flatMap(definition -> definition.getGenerationsList().stream())
        .map(g -> g.getNumber() + " " + g.getState() + (g.getFrozen() ? " frozen" : ""))
        .collect(Collectors.joining(", "));
  }

  Generation generation(int number) {
    return state.definitions().generation(number).orElseThrow().generation();
  }

  /** The own name of the namespace that a name leads to, or "none". */
  String served(String name) {
    return state.image().namespace(name).map(entry -> entry.getRules().getName()).orElse("none");
  }
}
