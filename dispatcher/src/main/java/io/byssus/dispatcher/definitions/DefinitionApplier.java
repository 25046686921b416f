package io.byssus.dispatcher.definitions;

import io.byssus.clustermap.ClusterImage;
import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.ReadsTopics;
import io.byssus.definitions.yaml.CheckedDefinition;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.definitions.v1.AppliedDefinition;
import io.byssus.proto.definitions.v1.DefinitionChange;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.DefinitionText;
import io.byssus.proto.internal.v1.Reconnection;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.runtime.SecurityMode;
import io.byssus.runtime.config.ConfigException;
import io.byssus.runtime.config.ConfigProblem;
import io.byssus.runtime.config.SettingReference;
import io.byssus.runtime.kafka.Topics;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Applies one text of definitions: reads it, looks up what it refers to, and has all of it stored,
 * or nothing.
 */
final class DefinitionApplier {
  private final StoredDefinitions stored;
  private final DefinitionAccess access;
  private final List<CheckedDefinition> definitions;

  /**
   * Reads the text, and checks the caller's permissions before anything is looked up.
   *
   * @throws ByssusException INVALID_REQUEST with every problem; PERMISSION_DENIED
   */
  DefinitionApplier(StoredDefinitions stored, DefinitionAccess access, String yaml) {
    this.stored = stored;
    this.access = access;
    try {
      definitions = new ArrayList<>(Definitions.read(yaml));
    } catch (ConfigException e) {
      throw DefinitionProblems.refusal(e.problems());
    }
    access.requireToApply(definitions);
  }

  /** Throws INVALID_REQUEST if a definition has a setting that only stored ones may keep. */
  void refuseUnsafeSettings(String clusterName) {
    List<ConfigProblem> problems = new ArrayList<>();
    for (CheckedDefinition definition : definitions) {
      DefinitionKind<Object> kind = DefinitionAccess.kindOf(definition.name());
      List<String> refusals = new ArrayList<>(kind.refusals(definition.spec()));
      if (access.mode() == SecurityMode.ENFORCE) {
        refusals.addAll(kind.insecureSettings(definition.spec()));
      }
      refusals.forEach(text -> problems.add(new ConfigProblem(definition.line(), 1, text)));
      if (definition.spec() instanceof ReadsTopics reader) {
        for (String topic : reader.topics()) {
          if (Topics.isInternal(clusterName, topic)) {
            String text =
                "topic: "
                    + topic
                    + " is an internal topic of Byssus; specify one of your event topics. To read"
                    + " the results of another Signal, use the setting 'signal' instead of 'topic'";
            problems.add(new ConfigProblem(definition.line(), 1, text));
          }
        }
      }
    }
    if (!problems.isEmpty()) {
      throw DefinitionProblems.refusal(problems);
    }
  }

  /** Throws FORMAT_NOT_RAISED if a process that cannot read one of the settings may still run. */
  void refuseNewerSettings(int clusterFormat) {
    for (CheckedDefinition definition : definitions) {
      DefinitionAccess.kindOf(definition.name())
          .settingFormats(definition.spec())
          .forEach(
              (setting, format) -> {
                if (format > clusterFormat) {
                  throw new ByssusException(
                      ErrorCode.FORMAT_NOT_RAISED,
                      ("'%s' in %s needs cluster format %d; upgrade all processes, then run"
                              + " 'byssus admin finish-upgrade'")
                          .formatted(setting, definition.name(), format));
                }
              });
    }
  }

  List<CheckedDefinition> definitions() {
    return List.copyOf(definitions);
  }

  /** Adds the definitions to the graph, and checks what depends on their inputs. */
  void link(DefinitionGraph graph) {
    definitions.forEach(each -> graph.put(each.name(), each.spec(), each.inputs()));
    requireInputs(graph);
    for (CheckedDefinition each : definitions) {
      access.requireIndirect(each.name(), each.spec(), graph.specs(each.inputs()));
    }
  }

  /** What became of each document, in the order of the text. */
  List<AppliedDefinition> apply(
      boolean validateOnly,
      List<StoredDefinition> before,
      ClusterImage cluster,
      DefaultPartitions partitions) {
    var graph = new DefinitionGraph(before);
    definitions.replaceAll(each -> partitions.resolve(each, graph.generations(each.name())));
    link(graph);
    List<DefinitionText> texts = definitions.stream().map(each -> text(each, graph)).toList();
    List<DefinitionText> storable = new ArrayList<>();
    for (DefinitionText text : texts) {
      DefinitionText.Builder kept = text.toBuilder().clearReconnections();
      text.getReconnectionsList().stream()
          .filter(change -> isPermitted(text, change, graph))
          .forEach(kept::addReconnections);
      storable.add(kept.build());
    }
    List<AppliedDefinition> applied =
        access.hidingNames(() -> stored.store(storable, validateOnly));
    Map<Integer, AppliedDefinition> byLine = new TreeMap<>();
    for (int i = 0; i < applied.size(); i++) {
      CheckedDefinition definition = definitions.get(i);
      List<String> warnings = warnings(definition, graph);
      List<Generation> generations = applied.get(i).getDefinition().getGenerationsList();
      if (generations.stream()
          .limit(1)
          .anyMatch(g -> g.getFrozen() && g.getState() != GenerationState.REMOVING)) {
        warnings.add(
            "this definition is frozen, and does not run until 'byssus admin rebuild-definitions'"
                + " (in a restore drill, with --drill)");
      }
      List<Reconnection> reconnections = texts.get(i).getReconnectionsList();
      for (Reconnection change : reconnections) {
        if (!storable.get(i).getReconnectionsList().contains(change)) {
          warnings.add(
              ("generation %d keeps its connection settings, because you lack a permission for"
                      + " something that it uses; to change them, apply with those permissions")
                  .formatted(change.getGeneration()));
        }
      }
      if (applied.get(i).getInPlace()) {
        if (reconnections.stream().anyMatch(Reconnection::getNewAddress)) {
          warnings.add(
              "if the new settings lead to another database, this definition and those that"
                  + " depend on it are rebuilt");
        }
      } else if (applied.get(i).getChange() == DefinitionChange.CHANGED) {
        warnings.addAll(rebuilt(definition.name(), graph));
      }
      AppliedDefinition.Builder result = applied.get(i).toBuilder().addAllWarnings(warnings);
      if (result.getChange() == DefinitionChange.UNCHANGED && changesSpec(definition, graph)) {
        result.setChange(DefinitionChange.CHANGED).setInPlace(true);
      }
      new PlacementCheck(cluster).addTo(result, definition, graph.stored(definition.name()));
      byLine.put(
          definition.line(), result.setDefinition(access.shown(result.getDefinition())).build());
    }
    return List.copyOf(byLine.values());
  }

  private static boolean changesSpec(CheckedDefinition definition, DefinitionGraph graph) {
    return graph
        .stored(definition.name())
        .flatMap(held -> StoredDefinitions.spec(definition.name(), held))
        .filter(spec -> !spec.equals(definition.spec()))
        .isPresent();
  }

  /** Checks the new text, because the caller may have lost access to the replaced secret. */
  private boolean isPermitted(DefinitionText text, Reconnection change, DefinitionGraph graph) {
    var name = new DefinitionName(text.getKind(), text.getName());
    return graph.generations(name).stream()
        .filter(generation -> generation.getNumber() == change.getGeneration())
        .map(generation -> generation.toBuilder().setYaml(change.getYaml()).build())
        .allMatch(generation -> access.mayServe(name, generation, graph));
  }

  private void requireInputs(DefinitionGraph graph) {
    List<ConfigProblem> problems = new ArrayList<>();
    for (CheckedDefinition definition : definitions) {
      for (SettingReference reference : definition.references()) {
        inputProblem(definition.name(), DefinitionName.of(reference), graph)
            .ifPresent(
                text ->
                    problems.add(new ConfigProblem(reference.line(), reference.column(), text)));
      }
      graph
          .conflicts(definition.name(), definition.spec())
          .forEach(text -> problems.add(new ConfigProblem(definition.line(), 1, text)));
      graph
          .strandedReader(definition.name())
          .map(access::hideNames)
          .ifPresent(text -> problems.add(new ConfigProblem(definition.line(), 1, text)));
    }
    if (!problems.isEmpty()) {
      problems.sort(Comparator.comparingInt(ConfigProblem::line));
      throw DefinitionProblems.refusal(problems);
    }
  }

  private Optional<String> inputProblem(
      DefinitionName reader, DefinitionName input, DefinitionGraph graph) {
    if (!graph.contains(input)) {
      return Optional.of(
          "there is no "
              + input
              + near(reader, input, graph)
              + "; declare it in this file, or apply it first");
    }
    return graph
        .unreadable(reader, input)
        .or(() -> graph.overlongChain(reader, input))
        .map(access::hideNames);
  }

  private String near(DefinitionName reader, DefinitionName missing, DefinitionGraph graph) {
    List<DefinitionName> others = graph.names().stream().filter(it -> !it.equals(reader)).toList();
    return access
        .suggestion(missing, others, other -> graph.unreadable(reader, other).isEmpty())
        .map(question -> " (" + question + ")")
        .orElse("");
  }

  private DefinitionText text(CheckedDefinition definition, DefinitionGraph graph) {
    DefinitionName name = definition.name();
    Generation same =
        graph
            .stored(name)
            .filter(
                held ->
                    StoredDefinitions.spec(name, held)
                        .filter(
                            spec ->
                                DefinitionAccess.kindOf(name).buildsSame(spec, definition.spec()))
                        .isPresent())
            .orElse(Generation.getDefaultInstance());
    DefinitionText.Builder text =
        DefinitionText.newBuilder()
            .setKind(name.kind())
            .setName(name.name())
            .setYaml(definition.yaml())
            .setAuthor(access.author())
            .setProperties(KindDescriptions.stored(DefinitionAccess.kindOf(name)))
            .setSameAs(same.getNumber())
            .setSameAsRevision(same.getConnection().getRevision())
            .addAllReconnections(ReconnectionPlanner.plan(definition, graph.generations(name)));
    definition
        .inputs()
        .forEach(input -> text.addInputsBuilder().setKind(input.kind()).setName(input.name()));
    return text.build();
  }

  private List<String> warnings(CheckedDefinition definition, DefinitionGraph graph) {
    DefinitionKind<Object> kind = DefinitionAccess.kindOf(definition.name());
    List<String> warnings =
        new ArrayList<>(kind.warnings(definition.spec(), graph.specs(definition.inputs())));
    if (access.mode() != SecurityMode.OFF) {
      kind.insecureSettings(definition.spec())
          .forEach(text -> warnings.add("security mode 'enforce' will refuse this: " + text));
    }
    return warnings;
  }

  /** A warning for each definition outside this text that a change rebuilds. */
  private List<String> rebuilt(DefinitionName changed, DefinitionGraph graph) {
    List<DefinitionName> direct = graph.readers(changed);
    return graph.dependents(changed).stream()
        .map(
            other ->
                access.hideNames(other.toString())
                    + (direct.contains(other) ? " reads from" : " depends on")
                    + " this definition, and is rebuilt too")
        .distinct()
        .toList();
  }
}
