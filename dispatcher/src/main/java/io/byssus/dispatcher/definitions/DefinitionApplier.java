package io.byssus.dispatcher.definitions;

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
import io.byssus.proto.definitions.v1.GenerationInput;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.DefinitionText;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.runtime.SecurityMode;
import io.byssus.runtime.config.ConfigException;
import io.byssus.runtime.config.ConfigProblem;
import io.byssus.runtime.config.SettingReference;
import io.byssus.runtime.kafka.Topics;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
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

  /** The specs of the text and of what it reads from; empty: there is none. */
  private final Map<DefinitionName, Optional<Object>> specs = new HashMap<>();

  /**
   * Reads the text, and checks the caller's permissions before anything is looked up.
   *
   * @throws ByssusException INVALID_REQUEST with every problem; PERMISSION_DENIED
   */
  DefinitionApplier(StoredDefinitions stored, DefinitionAccess access, String yaml) {
    this.stored = stored;
    this.access = access;
    try {
      definitions = Definitions.read(yaml);
    } catch (ConfigException e) {
      throw DefinitionProblems.refusal(e.problems());
    }
    access.requireToApply(definitions);
    definitions.forEach(each -> specs.put(each.name(), Optional.of(each.spec())));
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

  /** What became of each document, in the order of the text. */
  List<AppliedDefinition> apply(boolean validateOnly) {
    requireInputs();
    List<AppliedDefinition> applied =
        access.hidingNames(
            () -> stored.store(definitions.stream().map(this::text).toList(), validateOnly));
    Map<DefinitionName, List<String>> readers = readersOfChanged(applied);
    Map<Integer, AppliedDefinition> byLine = new TreeMap<>();
    for (int i = 0; i < applied.size(); i++) {
      CheckedDefinition definition = definitions.get(i);
      List<String> warnings = warnings(definition);
      List<Generation> generations = applied.get(i).getDefinition().getGenerationsList();
      if (generations.stream()
          .limit(1)
          .anyMatch(g -> g.getFrozen() && g.getState() != GenerationState.REMOVING)) {
        warnings.add(
            "this definition is frozen, and does not run until 'byssus admin rebuild-definitions'"
                + " (in a restore drill, with --drill)");
      }
      readers.getOrDefault(definition.name(), List.of()).stream()
          .distinct()
          .forEach(
              reader -> warnings.add(reader + " reads from this definition, and is rebuilt too"));
      AppliedDefinition.Builder result = applied.get(i).toBuilder().addAllWarnings(warnings);
      byLine.put(
          definition.line(), result.setDefinition(access.shown(result.getDefinition())).build());
    }
    return List.copyOf(byLine.values());
  }

  private void requireInputs() {
    List<ConfigProblem> problems = new ArrayList<>();
    for (CheckedDefinition definition : definitions) {
      for (SettingReference reference : definition.references()) {
        DefinitionName input = DefinitionName.of(reference);
        if (specs.computeIfAbsent(input, this::storedSpec).isEmpty()) {
          problems.add(
              new ConfigProblem(
                  reference.line(),
                  reference.column(),
                  "there is no "
                      + input
                      + near(input)
                      + "; declare it in this file, or apply it first"));
        }
      }
    }
    if (!problems.isEmpty()) {
      problems.sort(Comparator.comparingInt(ConfigProblem::line));
      throw DefinitionProblems.refusal(problems);
    }
  }

  private String near(DefinitionName missing) {
    return access
        .nearest(missing.name(), stored.all(missing.kind()))
        .map(name -> " (did you mean " + name + "?)")
        .orElse("");
  }

  private Optional<Object> storedSpec(DefinitionName name) {
    return holding(name).map(generation -> StoredDefinitions.spec(name, generation).orElse(name));
  }

  private Optional<Generation> holding(DefinitionName name) {
    return stored.find(name, false).flatMap(StoredDefinitions::holding);
  }

  private DefinitionText text(CheckedDefinition definition) {
    DefinitionName name = definition.name();
    int sameAs =
        holding(name)
            .filter(
                held -> StoredDefinitions.spec(name, held).equals(Optional.of(definition.spec())))
            .map(Generation::getNumber)
            .orElse(0);
    DefinitionText.Builder text =
        DefinitionText.newBuilder()
            .setKind(name.kind())
            .setName(name.name())
            .setYaml(definition.yaml())
            .setAuthor(access.author())
            .setSameAs(sameAs);
    definition
        .inputs()
        .forEach(input -> text.addInputsBuilder().setKind(input.kind()).setName(input.name()));
    return text.build();
  }

  private List<String> warnings(CheckedDefinition definition) {
    Map<DefinitionName, Object> inputs = new HashMap<>();
    definition.inputs().forEach(input -> inputs.put(input, specs.get(input).orElseThrow()));
    DefinitionKind<Object> kind = DefinitionAccess.kindOf(definition.name());
    List<String> warnings = new ArrayList<>(kind.warnings(definition.spec(), inputs));
    if (access.mode() != SecurityMode.OFF) {
      kind.insecureSettings(definition.spec())
          .forEach(text -> warnings.add("security mode 'enforce' will refuse this: " + text));
    }
    return warnings;
  }

  /** Who reads from what is changed, and is not in this text. */
  private Map<DefinitionName, List<String>> readersOfChanged(List<AppliedDefinition> applied) {
    Map<DefinitionName, List<String>> readers = new HashMap<>();
    for (int i = 0; i < applied.size(); i++) {
      if (applied.get(i).getChange() == DefinitionChange.CHANGED) {
        readers.put(definitions.get(i).name(), new ArrayList<>());
      }
    }
    if (readers.isEmpty()) {
      return readers;
    }
    for (StoredDefinition other : stored.all("")) {
      DefinitionName name = new DefinitionName(other.getKind(), other.getName());
      List<GenerationInput> inputs =
          StoredDefinitions.holding(other).map(Generation::getInputsList).orElse(List.of());
      for (GenerationInput input : inputs) {
        List<String> found = readers.get(new DefinitionName(input.getKind(), input.getName()));
        if (found != null && definitions.stream().noneMatch(each -> each.name().equals(name))) {
          found.add(access.hideNames(name.toString()));
        }
      }
    }
    return readers;
  }
}
