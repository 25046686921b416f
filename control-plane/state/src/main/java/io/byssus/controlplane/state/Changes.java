package io.byssus.controlplane.state;

import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.Policy;
import io.byssus.proto.internal.v1.RestorePlan;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.proto.operations.v1.Operation;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a command changes in the state.
 *
 * @param map in the map, in order: what watchers are sent
 * @param definitions the new state of each definition that changes; one without generations is gone
 * @param operations the new state of each operation that changes; one whose state is not set is
 *     gone
 * @param catalog the new catalog, if it changes
 * @param policy the new access policy, if it changes
 * @param restore the new plan of the cluster's restore, if it changes
 */
public record Changes(
    List<MapChange> map,
    List<StoredDefinition> definitions,
    List<Operation> operations,
    Optional<Catalog> catalog,
    Optional<Policy> policy,
    Optional<RestorePlan> restore) {
  /** Nothing. */
  public static final Changes NONE = new Changes(List.of(), List.of(), List.of());

  /** Copies the lists. */
  public Changes {
    map = List.copyOf(map);
    definitions = List.copyOf(definitions);
    operations = List.copyOf(operations);
  }

  /** Changes that leave the catalog and the policy as they are. */
  public Changes(
      List<MapChange> map, List<StoredDefinition> definitions, List<Operation> operations) {
    this(map, definitions, operations, Optional.empty(), Optional.empty(), Optional.empty());
  }

  /** Changes of the map alone. */
  public static Changes of(List<MapChange> map) {
    return new Changes(map, List.of(), List.of());
  }

  static Changes ofOperations(List<Operation> operations) {
    return new Changes(List.of(), List.of(), operations);
  }

  /** These changes, and a new catalog. */
  Changes with(Catalog next) {
    return new Changes(map, definitions, operations, Optional.of(next), policy, restore);
  }

  /** These changes, and a new access policy. */
  Changes with(Policy next) {
    return new Changes(map, definitions, operations, catalog, Optional.of(next), restore);
  }

  /** These changes, and a new plan of the cluster's restore. */
  Changes with(RestorePlan next) {
    return new Changes(map, definitions, operations, catalog, policy, Optional.of(next));
  }

  /** These changes, followed by others. */
  Changes and(Changes later) {
    return new Changes(
        Stream.concat(map.stream(), later.map.stream()).toList(),
        Stream.concat(definitions.stream(), later.definitions.stream()).toList(),
        Stream.concat(operations.stream(), later.operations.stream()).toList(),
        later.catalog.or(() -> catalog),
        later.policy.or(() -> policy),
        later.restore.or(() -> restore));
  }

  /** Whether the state stays as it is. */
  public boolean isEmpty() {
    return map.isEmpty()
        && definitions.isEmpty()
        && operations.isEmpty()
        && catalog.isEmpty()
        && policy.isEmpty()
        && restore.isEmpty();
  }
}
