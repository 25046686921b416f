package io.byssus.dispatcher.definitions;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.DefinitionSuggestion;
import io.byssus.definitions.Needs;
import io.byssus.definitions.yaml.CheckedDefinition;
import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.definitions.yaml.PlacementSettings;
import io.byssus.model.ByssusException;
import io.byssus.model.FieldProblem;
import io.byssus.model.Permission;
import io.byssus.proto.access.v1.Level;
import io.byssus.proto.definitions.v1.Definition;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.runtime.SecurityMode;
import io.byssus.runtime.access.Caller;
import io.byssus.runtime.kafka.Topics;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Checks one caller's permissions on definitions, and hides those that it may not describe. */
final class DefinitionAccess {
  private static final int MAX_NAMED_PERMISSIONS = 8;

  /** A definition as the control plane's messages name it. */
  private static final Pattern NAMED =
      Pattern.compile(
          "\\b("
              + String.join("|", DefinitionKinds.byName().keySet())
              + ") ([a-z](?:[a-z0-9-]*[a-z0-9])?)");

  private final Caller caller;
  private final String clusterName;

  DefinitionAccess(Caller caller, String clusterName) {
    this.caller = caller;
    this.clusterName = clusterName;
  }

  SecurityMode mode() {
    return caller.mode();
  }

  /** The principal to record in a generation; empty for a caller without credentials. */
  String author() {
    return caller.identity().isAnonymous() ? "" : caller.identity().principal();
  }

  /** Requires everything that the definitions of one text need. */
  void requireToApply(List<CheckedDefinition> definitions) {
    List<Permission> all = new ArrayList<>();
    definitions.forEach(
        each -> all.addAll(needs(each.name(), each.yaml(), each.spec(), each.inputs())));
    requireAll(all);
  }

  void requireManage(DefinitionName name) {
    caller.require(on(Level.MANAGE, name));
  }

  /** Requires everything that the text of a stored generation needs. */
  void requireToServe(DefinitionName name, Generation generation, DefinitionGraph graph) {
    List<DefinitionName> inputs = StoredDefinitions.inputs(generation);
    requireAll(
        StoredDefinitions.spec(name, generation)
            .map(spec -> needs(name, generation.getYaml(), spec, inputs))
            // A text from another release can need anything.
            .orElse(List.of(Permission.MANAGE_CLUSTER)));
    StoredDefinitions.spec(name, generation)
        .ifPresent(spec -> requireIndirect(name, spec, graph.specs(inputs)));
  }

  /** Whether {@link #requireToServe} would pass. */
  boolean mayServe(DefinitionName name, Generation generation, DefinitionGraph graph) {
    List<DefinitionName> inputs = StoredDefinitions.inputs(generation);
    return StoredDefinitions.spec(name, generation)
        .map(
            spec ->
                needs(name, generation.getYaml(), spec, inputs).stream().allMatch(caller::may)
                    && kindOf(name).indirectNeeds(spec, graph.specs(inputs)).stream()
                        .allMatch(caller::may))
        .orElseGet(() -> caller.may(Permission.MANAGE_CLUSTER));
  }

  /** Requires the permissions that depend on the specs of a definition's inputs. */
  void requireIndirect(DefinitionName name, Object spec, Map<DefinitionName, Object> inputs) {
    kindOf(name).indirectNeeds(spec, inputs).forEach(caller::require);
  }

  private List<Permission> needs(
      DefinitionName name, String yaml, Object spec, List<DefinitionName> inputs) {
    List<Permission> all = new ArrayList<>(List.of(on(Level.MANAGE, name)));
    inputs.forEach(input -> all.add(on(Level.READ, input)));
    all.addAll(PlacementSettings.of(yaml, kindOf(name)).needs());
    for (Permission needed : kindOf(name).needs(name.name(), spec).toList()) {
      boolean internal =
          needed.type().equals(Needs.TOPIC) && Topics.isInternal(clusterName, needed.name());
      all.add(internal ? Permission.MANAGE_CLUSTER : needed);
    }
    return all;
  }

  /** The kind of a definition, typed to accept the spec that it has read. */
  @SuppressWarnings("unchecked")
  static DefinitionKind<Object> kindOf(DefinitionName name) {
    return (DefinitionKind<Object>) DefinitionKinds.byName().get(name.kind());
  }

  /** A denial names the other missing permissions too, so that one change of a role suffices. */
  private void requireAll(List<Permission> permissions) {
    List<Permission> distinct = permissions.stream().distinct().toList();
    for (int i = 0; i < distinct.size(); i++) {
      try {
        caller.require(distinct.get(i));
      } catch (ByssusException e) {
        throw withOthers(e, distinct.subList(i + 1, distinct.size()));
      }
    }
  }

  private ByssusException withOthers(ByssusException denial, List<Permission> others) {
    List<Permission> missing = others.stream().filter(each -> !caller.may(each)).toList();
    if (missing.isEmpty()) {
      return denial;
    }
    int omitted = missing.size() - MAX_NAMED_PERMISSIONS;
    return withMessage(
        denial,
        denial.getMessage()
            + missing.stream()
                .limit(MAX_NAMED_PERMISSIONS)
                .map(Permission::toString)
                .collect(Collectors.joining("', '", ". Also missing: '", "'"))
            + (omitted > 0 ? " and " + omitted + " more" : ""));
  }

  private boolean mayDescribe(DefinitionName name) {
    return caller.may(on(Level.DESCRIBE, name));
  }

  List<StoredDefinition> visible(List<StoredDefinition> definitions) {
    return caller.filter(
        definitions, each -> new Permission(Level.DESCRIBE, each.getKind(), each.getName()));
  }

  /** A {@link DefinitionSuggestion} that names no hidden definition. */
  Optional<String> suggestion(
      DefinitionName missing, Collection<DefinitionName> all, Predicate<DefinitionName> usable) {
    return DefinitionSuggestion.of(
        missing, caller.filter(all, name -> on(Level.DESCRIBE, name)), usable);
  }

  /** Adds the properties of its kind to a definition, and removes credentials and hidden names. */
  Definition shown(Definition definition) {
    DefinitionKind<?> kind = DefinitionKinds.byName().get(definition.getKind());
    Definition.Builder shown = definition.toBuilder();
    if (kind != null) {
      shown.setProperties(KindDescriptions.shown(kind));
    }
    for (Generation.Builder generation : shown.getGenerationsBuilderList()) {
      if (kind != null) {
        generation.setYaml(kind.redact(generation.getYaml()));
      }
      generation.clearPlan();
      if (generation.hasConnection()) {
        generation.getConnectionBuilder().clearPreviousYaml();
      }
      generation.getStatusBuilderList().stream()
          // Only the control plane's own status names definitions that the text does not name.
          .filter(status -> status.getNodeId().isEmpty())
          .flatMap(status -> status.getPartsBuilderList().stream())
          .forEach(part -> part.setError(hideNames(part.getError())));
    }
    return shown.build();
  }

  /** Removes the names of hidden definitions from a message of the control plane. */
  String hideNames(String message) {
    return NAMED
        .matcher(message)
        .replaceAll(
            found ->
                mayDescribe(new DefinitionName(found.group(1), found.group(2)))
                    ? found.group()
                    : "a hidden " + found.group(1));
  }

  /** Makes a call to the control plane, and applies {@link #hideNames} to its error. */
  <T> T hidingNames(Supplier<T> call) {
    try {
      return call.get();
    } catch (ByssusException e) {
      throw withMessage(e, e.getMessage());
    }
  }

  private ByssusException withMessage(ByssusException e, String message) {
    return new ByssusException(
        e.code(),
        hideNames(message),
        e.problems().stream()
            .map(each -> new FieldProblem(each.field(), hideNames(each.problem())))
            .toList(),
        e.metadata(),
        e);
  }

  private static Permission on(Level level, DefinitionName name) {
    return new Permission(level, name.kind(), name.name());
  }
}
