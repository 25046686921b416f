package io.byssus.dispatcher.definitions;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.NamedTable;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.StoredDefinition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The definitions and their inputs as they would be after an apply or a rollback. The control plane
 * cannot read specs, so the checks that need them are here; it refuses cycles itself.
 */
final class DefinitionGraph {
  static final int MAX_CHAIN = 8;
  private static final Set<GenerationState> RUNNING =
      Set.of(GenerationState.SERVING, GenerationState.KEPT);

  private final Map<DefinitionName, Generation> stored = new HashMap<>();
  private final Map<DefinitionName, List<DefinitionName>> inputs = new LinkedHashMap<>();
  private final Map<DefinitionName, Optional<Object>> specs = new HashMap<>();
  private final Map<DefinitionName, List<Generation>> generations = new HashMap<>();
  private final Set<DefinitionName> replaced = new HashSet<>();

  // The longest paths from each definition; filled only after the last call of put.
  private final Map<DefinitionName, List<DefinitionName>> upstream = new HashMap<>();
  private final Map<DefinitionName, List<DefinitionName>> downstream = new HashMap<>();

  DefinitionGraph(List<StoredDefinition> definitions) {
    for (StoredDefinition definition : definitions) {
      var name = new DefinitionName(definition.getKind(), definition.getName());
      generations.put(name, definition.getGenerationsList());
      StoredDefinitions.holding(definition)
          .ifPresent(
              generation -> {
                stored.put(name, generation);
                inputs.put(name, StoredDefinitions.inputs(generation));
              });
    }
  }

  /** Adds a definition, or replaces the stored one. */
  void put(DefinitionName name, Object spec, List<DefinitionName> from) {
    replaced.add(name);
    specs.put(name, Optional.of(spec));
    inputs.put(name, from);
  }

  List<DefinitionName> names() {
    return List.copyOf(inputs.keySet());
  }

  boolean contains(DefinitionName name) {
    return inputs.containsKey(name);
  }

  /** The current generation of a definition before the change. */
  Optional<Generation> stored(DefinitionName name) {
    return Optional.ofNullable(stored.get(name));
  }

  /** All generations of a definition before the change, beginning with the current one. */
  List<Generation> generations(DefinitionName name) {
    return generations.getOrDefault(name, List.of());
  }

  /** Empty if there is no such definition, or only another release can read it. */
  Optional<Object> spec(DefinitionName name) {
    return specs.computeIfAbsent(
        name, key -> stored(key).flatMap(generation -> StoredDefinitions.spec(key, generation)));
  }

  /** The definitions that reference one directly. */
  List<DefinitionName> readers(DefinitionName name) {
    return inputs.keySet().stream().filter(other -> inputs.get(other).contains(name)).toList();
  }

  /** The stored definitions that a change of this one rebuilds, up to those that were put. */
  List<DefinitionName> dependents(DefinitionName name) {
    List<DefinitionName> found = new ArrayList<>(List.of(name));
    Set<DefinitionName> seen = new HashSet<>(replaced);
    for (int i = 0; i < found.size(); i++) {
      readers(found.get(i)).stream().filter(seen::add).forEach(found::add);
    }
    return found.subList(1, found.size());
  }

  /** Why a changed definition cannot run beside the generations that it leaves running. */
  List<String> conflicts(DefinitionName name, Object spec) {
    if (stored(name)
        .flatMap(held -> StoredDefinitions.spec(name, held))
        .equals(Optional.of(spec))) {
      return List.of();
    }
    return generations(name).stream()
        .filter(one -> RUNNING.contains(one.getState()) && !one.getFrozen())
        .flatMap(one -> StoredDefinitions.spec(name, one).stream())
        .flatMap(running -> DefinitionAccess.kindOf(name).conflicts(spec, running).stream())
        .distinct()
        .toList();
  }

  /** Why a definition cannot read one of its inputs. */
  Optional<String> unreadable(DefinitionName reader, DefinitionName input) {
    if (!readsInputs(reader)) {
      return Optional.empty();
    }
    return spec(input)
        .filter(spec -> !DefinitionAccess.kindOf(input).capturesTables())
        .flatMap(spec -> NamedTable.problem(input, spec));
  }

  /** Why a definition that was put would leave one of its stored readers without a table. */
  Optional<String> strandedReader(DefinitionName name) {
    return readers(name).stream()
        .filter(reader -> !replaced.contains(reader))
        .flatMap(
            reader ->
                unreadable(reader, name)
                    .map(
                        reason ->
                            "%s reads %s, so change or delete it first; after this change, %s"
                                .formatted(reader, name, reason))
                    .stream())
        .findFirst();
  }

  /**
   * Why an input makes a chain too long. An input that is already stored is always accepted, so
   * that the definitions of a longer chain from an earlier release can still be changed.
   */
  Optional<String> overlongChain(DefinitionName reader, DefinitionName input) {
    boolean known =
        stored(reader).filter(held -> StoredDefinitions.inputs(held).contains(input)).isPresent();
    if (known || !readsInputs(reader)) {
      return Optional.empty();
    }
    List<DefinitionName> chain =
        new ArrayList<>(longest(input, one -> inputs.getOrDefault(one, List.of()), upstream));
    Collections.reverse(chain);
    chain.addAll(
        longest(
            reader,
            one -> readers(one).stream().filter(DefinitionGraph::readsInputs).toList(),
            downstream));
    boolean cycle = Set.copyOf(chain).size() < chain.size();
    if (cycle || chain.size() <= MAX_CHAIN) {
      return Optional.empty();
    }
    return Optional.of(
        "this input makes a chain of %d definitions, but the limit is %d; combine some of them: %s"
            .formatted(
                chain.size(),
                MAX_CHAIN,
                chain.stream().map(DefinitionName::toString).collect(Collectors.joining(", "))));
  }

  /** The longest path that starts at a definition. */
  private static List<DefinitionName> longest(
      DefinitionName start,
      Function<DefinitionName, List<DefinitionName>> next,
      Map<DefinitionName, List<DefinitionName>> known) {
    // The empty entry ends a path that returns to this definition.
    List<DefinitionName> cached = known.putIfAbsent(start, List.of());
    if (cached != null) {
      return cached;
    }
    List<DefinitionName> rest = List.of();
    for (DefinitionName other : next.apply(start)) {
      List<DefinitionName> candidate = longest(other, next, known);
      rest = candidate.size() > rest.size() ? candidate : rest;
    }
    List<DefinitionName> path = new ArrayList<>(List.of(start));
    path.addAll(rest);
    known.put(start, path);
    return path;
  }

  private static boolean readsInputs(DefinitionName reader) {
    DefinitionKind<Object> kind = DefinitionAccess.kindOf(reader);
    return kind == null || kind.readsInputs();
  }

  /** The specs of definitions. The name stands for a spec that cannot be read. */
  Map<DefinitionName, Object> specs(List<DefinitionName> names) {
    Map<DefinitionName, Object> found = new HashMap<>();
    names.forEach(name -> found.put(name, spec(name).orElse(name)));
    return found;
  }
}
