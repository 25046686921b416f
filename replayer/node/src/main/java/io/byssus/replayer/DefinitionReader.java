package io.byssus.replayer;

import com.google.common.hash.Hashing;
import com.google.protobuf.CodedOutputStream;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.Pages;
import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.Family;
import io.byssus.definitions.family.Ownership;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.definitions.family.StoredGenerations;
import io.byssus.definitions.yaml.AlertSettings;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.definitions.yaml.PlacementSettings;
import io.byssus.model.Formats;
import io.byssus.proto.definitions.v1.ConnectionChange;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationInput;
import io.byssus.proto.internal.v1.ListStoredDefinitionsRequest;
import io.byssus.proto.internal.v1.ListStoredDefinitionsResponse;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.runtime.config.ConfigException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Lists the stored definitions, and reads them by the kinds that the families here know. */
final class DefinitionReader {

  private final ControlPlaneClient controlPlane;
  private final Map<String, Reading> kinds = new HashMap<>();

  /** The last listing. Reading a text compiles its expressions, so only changes are read. */
  private Map<StoredDefinition, List<ReadGeneration>> known = Map.of();

  private record Reading(Family family, DefinitionKind<?> kind) {}

  /**
   * What is stored.
   *
   * @param generations of all definitions
   * @param revision of the definitions, when the first of them were listed
   * @param entries what {@link Ownership} needs of each generation
   */
  record Listing(
      List<ReadGeneration> generations, long revision, Map<Integer, Ownership.Entry> entries) {}

  DefinitionReader(ControlPlaneClient controlPlane, List<Family> families) {
    this.controlPlane = controlPlane;
    for (Family family : families) {
      family.kinds().forEach(kind -> kinds.put(kind.name(), new Reading(family, kind)));
    }
  }

  /**
   * Lists all generations.
   *
   * @throws io.byssus.model.ByssusException where the control plane does not answer
   */
  Listing list() {
    List<ReadGeneration> generations = new ArrayList<>();
    Map<Integer, Ownership.Entry> entries = new HashMap<>();
    List<ListStoredDefinitionsResponse> pages =
        Pages.all(
            ListStoredDefinitionsRequest.getDefaultInstance(),
            request -> StoredGenerations.page(controlPlane, request));
    Map<StoredDefinition, List<ReadGeneration>> listed = new HashMap<>();
    for (ListStoredDefinitionsResponse page : pages) {
      for (StoredDefinition definition : page.getDefinitionsList()) {
        StoredDefinition stored = withoutStatus(definition);
        listed.put(stored, known.containsKey(stored) ? known.get(stored) : read(stored));
        generations.addAll(listed.get(stored));
        for (Generation generation : definition.getGenerationsList()) {
          entries.put(
              generation.getNumber(),
              new Ownership.Entry(generation.getCreatorClusterId(), generation.getFrozen()));
        }
      }
    }
    known = listed;
    // A change between two pages raises the revision, and everything is listed again.
    return new Listing(generations, pages.get(0).getRevision(), Map.copyOf(entries));
  }

  private static StoredDefinition withoutStatus(StoredDefinition definition) {
    StoredDefinition.Builder stored = definition.toBuilder();
    stored.getGenerationsBuilderList().forEach(one -> one.clearStatus().clearProblems());
    return stored.build();
  }

  /** The same in every process of a release. Another release may sleep by other rules. */
  private static long digest(StoredDefinition definition) {
    byte[] bytes = new byte[definition.getSerializedSize()];
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    out.useDeterministicSerialization();
    try {
      definition.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Hashing.farmHashFingerprint64().hashBytes(bytes).asLong() + Formats.HIGHEST;
  }

  private static ReadGeneration.Settings settings(StoredDefinition stored, DefinitionKind<?> kind) {
    String newest = stored.getGenerations(0).getYaml();
    return new ReadGeneration.Settings(
        AlertSettings.of(newest, kind),
        PlacementSettings.of(newest, kind),
        kind.runsInConnect(),
        digest(stored));
  }

  private List<ReadGeneration> read(StoredDefinition definition) {
    return definition.getGenerationsList().stream().map(one -> read(definition, one)).toList();
  }

  private ReadGeneration read(StoredDefinition definition, Generation generation) {
    Reading reading = kinds.get(definition.getKind());
    if (reading == null) {
      return new ReadGeneration(
          generation(definition, generation, yaml -> ""),
          Optional.empty(),
          "this replayer does not support the kind "
              + definition.getKind()
              + "; it may run an older release, or lack a jar");
    }
    try {
      return new ReadGeneration(
          generation(definition, generation, yaml -> Definitions.readStored(yaml, reading.kind())),
          Optional.of(reading.family()),
          "",
          settings(definition, reading.kind()));
    } catch (ConfigException e) {
      return new ReadGeneration(
          generation(definition, generation, yaml -> ""), Optional.empty(), e.getMessage());
    }
  }

  private static RunnableGeneration generation(
      StoredDefinition definition, Generation generation, Function<String, Object> specs) {
    Map<DefinitionName, Integer> inputs = new HashMap<>();
    for (GenerationInput input : generation.getInputsList()) {
      inputs.put(new DefinitionName(input.getKind(), input.getName()), input.getGeneration());
    }
    ConnectionChange connection = generation.getConnection();
    return new RunnableGeneration(
        generation.getNumber(),
        new DefinitionName(definition.getKind(), definition.getName()),
        specs.apply(generation.getYaml()),
        inputs,
        generation.getState(),
        generation.getFrozen(),
        generation.getEpoch(),
        new RunnableGeneration.Connection(
            connection.getRevision(),
            connection.getAddressRevision(),
            Optional.of(connection.getPreviousYaml()).filter(yaml -> !yaml.isEmpty()).map(specs)),
        generation.hasTypes(),
        definition.hasPause());
  }
}
