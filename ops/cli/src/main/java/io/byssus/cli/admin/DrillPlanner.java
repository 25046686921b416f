package io.byssus.cli.admin;

import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.runtime.config.ConfigException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Decides which frozen definitions a restore drill leaves frozen. Pure. */
final class DrillPlanner {
  private static final String SOURCE = "ChangeSource";
  private static final String OUTSIDE = "it would write outside the cluster";

  private final Map<String, DefinitionDescription> frozen = new HashMap<>();
  private final Map<String, Optional<String>> obstacles = new HashMap<>();

  DrillPlanner(List<DefinitionDescription> definitions) {
    definitions.stream()
        .filter(each -> each.current().filter(GenerationDescription::frozen).isPresent())
        .forEach(each -> frozen.put(each.kind() + "/" + each.name(), each));
  }

  /**
   * Why the definition KIND/NAME must stay frozen; empty if it may be rebuilt, or is not frozen.
   */
  Optional<String> obstacle(String path) {
    if (frozen.containsKey(path) && !obstacles.containsKey(path)) {
      obstacles.put(path, examine(frozen.get(path)));
    }
    return obstacles.getOrDefault(path, Optional.empty());
  }

  /**
   * The frozen change sources whose rebuild creates objects in a database, by KIND/NAME, each with
   * the database's address.
   */
  Map<String, String> sourceDatabases() {
    Map<String, String> databases = new HashMap<>();
    frozen.forEach(
        (path, definition) -> {
          if (definition.kind().equals(SOURCE) && obstacle(path).equals(Optional.of(OUTSIDE))) {
            String yaml = definition.current().orElseThrow().yaml();
            databases.put(path, database(DefinitionKinds.byName().get(SOURCE), yaml));
          }
        });
    return databases;
  }

  private static <T> String database(DefinitionKind<T> kind, String yaml) {
    return kind.reads(Definitions.readStored(yaml, kind)).get(0).getName();
  }

  private Optional<String> examine(DefinitionDescription definition) {
    GenerationDescription current = definition.current().orElseThrow();
    DefinitionKind<?> kind = DefinitionKinds.byName().get(definition.kind());
    try {
      if (kind == null) {
        return Optional.of("this command does not support its kind");
      }
      if (writesOutside(kind, current.yaml())) {
        return Optional.of(OUTSIDE);
      }
    } catch (ConfigException e) {
      return Optional.of("this command cannot read its text: " + e.getMessage());
    }
    return current.inputs().stream()
        .filter(input -> obstacle(input.kind() + "/" + input.name()).isPresent())
        .findFirst()
        .map(input -> "it reads from " + input.kind() + " " + input.name());
  }

  private static <T> boolean writesOutside(DefinitionKind<T> kind, String yaml) {
    return kind.writesOutside(Definitions.readStored(yaml, kind));
  }
}
