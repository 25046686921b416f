package io.byssus.controlplane.state;

import io.byssus.model.ByssusException;
import io.byssus.proto.definitions.v1.ConnectionChange;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.internal.v1.ConnectionCheck;
import io.byssus.proto.internal.v1.DefinitionText;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.Reconnection;
import io.byssus.proto.internal.v1.SettleConnectionCommand;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Changes the connection settings of existing generations. Pure.
 *
 * <p>A change is pending until replayers have connected with it, and the generation keeps its
 * previous text meanwhile. If the new address leads to another database, the generation returns to
 * that text, and a new generation is built with the new text.
 */
public final class ConnectionRules {
  private ConnectionRules() {}

  /** Whether a generation runs, and replayers have not confirmed its connection settings. */
  public static boolean isPending(Generation generation) {
    return !generation.getConnection().getPreviousYaml().isEmpty()
        && Definitions.runs(generation)
        && !generation.getFrozen();
  }

  static void reconnect(DefinitionDraft draft, DefinitionKey key, DefinitionText text) {
    for (Reconnection change : text.getReconnectionsList()) {
      draft.change(
          key,
          generation -> {
            if (generation.getNumber() == change.getGeneration()
                && generation.getConnection().getRevision() == change.getRevision()) {
              reconnect(generation, change);
              generation.setAuthor(text.getAuthor());
            }
          });
      draft.checkSize(key);
    }
  }

  private static void reconnect(Generation.Builder generation, Reconnection change) {
    ConnectionChange.Builder connection =
        generation.getConnectionBuilder().setRevision(change.getRevision() + 1);
    if (change.getNewAddress()) {
      connection.setAddressRevision(connection.getRevision());
    }
    if (connection.getPreviousYaml().isEmpty()) {
      connection.setPreviousYaml(generation.getYaml());
    }
    generation.setYaml(change.getYaml());
  }

  /** The command that the reports of a generation call for, without its time to keep. */
  static Optional<SettleConnectionCommand> due(Generation generation, GenerationReports reports) {
    if (!isPending(generation)) {
      return Optional.empty();
    }
    int revision = generation.getConnection().getRevision();
    List<GenerationReport> all = reports.all(generation.getNumber());
    List<ConnectionCheck> checks =
        all.stream()
            .filter(report -> report.getConnectionRevision() == revision)
            .map(GenerationReport::getConnectionCheck)
            .toList();
    boolean passed = checks.contains(ConnectionCheck.CONNECTION_CHECK_PASSED);
    // Other replayers connect too, for example to verify a sink.
    boolean settled =
        passed
            ? reports.isComplete() && checks.size() == all.size()
            : checks.contains(ConnectionCheck.CONNECTION_CHECK_OTHER_DATABASE);
    return Optional.of(
            SettleConnectionCommand.newBuilder()
                .setGeneration(generation.getNumber())
                .setRevision(revision)
                .setOtherDatabase(!passed)
                .build())
        .filter(command -> settled);
  }

  /** Whether a command would be accepted and change the state. */
  static boolean hasEffect(ControlPlaneState state, SettleConnectionCommand command) {
    return refusal(state, command).isEmpty() && !settle(state, command, 0).isEmpty();
  }

  /** Why a command would be rejected: the rebuild can exceed the limits of a definition. */
  static Optional<String> refusal(ControlPlaneState state, SettleConnectionCommand command) {
    try {
      settle(state, command, 0);
      return Optional.empty();
    } catch (ByssusException e) {
      return Optional.of("the rebuild from the new database cannot start: " + e.getMessage());
    }
  }

  static Changes settle(ControlPlaneState state, SettleConnectionCommand command, long nowMs) {
    int number = command.getGeneration();
    Optional<Definitions.Owned> found =
        state
            .definitions()
            .generation(number)
            .filter(owned -> isPending(owned.generation()))
            .filter(
                owned -> owned.generation().getConnection().getRevision() == command.getRevision());
    if (found.isEmpty()) {
      return Changes.NONE;
    }
    DefinitionKey key = found.get().definition();
    var draft = new DefinitionDraft(state.definitions(), nowMs, command.getKeepMs());
    boolean current = draft.wanted(key).orElseThrow().getNumber() == number;
    draft.change(key, number, generation -> settle(generation, command.getOtherDatabase()));
    if (command.getOtherDatabase() && current) {
      draft.renew(key, found.get().generation());
      DefinitionRules.build(state.definitions(), draft, Map.of(), other -> false);
    }
    return DefinitionRules.changes(state, draft);
  }

  private static void settle(Generation.Builder generation, boolean otherDatabase) {
    ConnectionChange.Builder connection = generation.getConnectionBuilder();
    if (!otherDatabase) {
      connection.clearPreviousYaml();
    } else if (!connection.getPreviousYaml().equals(generation.getYaml())) {
      // The way back is checked too: capture may have begun at an address that was never confirmed.
      generation.setYaml(connection.getPreviousYaml());
      connection.setRevision(connection.getRevision() + 1);
      connection.setAddressRevision(connection.getRevision());
    }
  }
}
