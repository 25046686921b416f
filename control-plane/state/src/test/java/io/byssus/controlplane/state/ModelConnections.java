package io.byssus.controlplane.state;

import io.byssus.controlplane.state.GenerationWorld.Flaw;
import io.byssus.proto.definitions.v1.ConnectionChange;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.internal.v1.ConnectionCheck;
import io.byssus.proto.internal.v1.Reconnection;
import io.byssus.proto.internal.v1.StoredDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Capture's check of a new address, for {@link GenerationWorld}. A source's text ends with its
 * address. The addresses {@code @0} and {@code @1} lead to one database, {@code @2} and {@code @3}
 * to another.
 */
final class ModelConnections {
  /** What a generation has stored with its position. */
  private record Position(int database, int revision) {}

  private final Flaw flaw;
  private final Map<Integer, Position> positions = new HashMap<>();
  private final Map<List<Integer>, ConnectionCheck> checks = new HashMap<>();

  ModelConnections(Flaw flaw) {
    this.flaw = flaw;
  }

  static String address(String yaml) {
    return yaml.substring(yaml.indexOf('@'));
  }

  private static int database(String yaml) {
    return Integer.parseInt(address(yaml).substring(1)) / 2;
  }

  /** What a dispatcher plans for a new address. */
  static List<Reconnection> move(StoredDefinition source, String from, String to) {
    return source.getGenerationsList().stream()
        .filter(generation -> !from.equals(to) && generation.getYaml().endsWith(from))
        .map(
            generation ->
                Reconnection.newBuilder()
                    .setGeneration(generation.getNumber())
                    .setRevision(generation.getConnection().getRevision())
                    .setYaml(generation.getYaml().replace(from, to))
                    .setNewAddress(true)
                    .build())
        .toList();
  }

  /**
   * Starts capture with a text that may be outdated, and returns whether it captures.
   *
   * @param live whether the generation still runs, so that its results may be read
   */
  boolean resumes(Generation generation, boolean live) {
    int number = generation.getNumber();
    ConnectionChange connection = generation.getConnection();
    var next = new Position(database(generation.getYaml()), connection.getRevision());
    Position stored = positions.getOrDefault(number, next);
    boolean checked =
        (stored.revision < connection.getAddressRevision() && flaw != Flaw.TRUSTS_NEW_ADDRESS)
            || (stored.revision > next.revision && flaw != Flaw.TRUSTS_OUTDATED_ADDRESS);
    boolean same = stored.database == next.database;
    if (!same && !checked && live) {
      throw new AssertionError("generation " + number + " mixes two databases");
    }
    checks.put(
        List.of(number, next.revision),
        same
            ? ConnectionCheck.CONNECTION_CHECK_PASSED
            : ConnectionCheck.CONNECTION_CHECK_OTHER_DATABASE);
    if (same) {
      positions.put(number, next);
    }
    return same;
  }

  ConnectionCheck check(Generation generation) {
    return checks.getOrDefault(
        List.of(generation.getNumber(), generation.getConnection().getRevision()),
        ConnectionCheck.CONNECTION_CHECK_UNSPECIFIED);
  }
}
