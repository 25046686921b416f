package io.byssus.dispatcher.definitions;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.NamedTable;
import io.byssus.proto.definitions.v1.Definition;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.internal.v1.StoredDefinition;

/**
 * Finds what definitions read and write. Results are cached, because consoles list all definitions
 * every few seconds, and reading a spec compiles its expressions.
 */
final class DefinitionEndpoints {
  private static final long MAX_CACHED_CHARACTERS = 8 << 20;

  /** By the YAML text, which includes the kind and the name. */
  private final Cache<String, Definition> cache =
      Caffeine.newBuilder()
          .maximumWeight(MAX_CACHED_CHARACTERS)
          .weigher((String yaml, Definition endpoints) -> yaml.length())
          .executor(Runnable::run)
          .build();

  /** Returns a definition with only its endpoints and its table. */
  Definition of(StoredDefinition definition) {
    DefinitionName name = new DefinitionName(definition.getKind(), definition.getName());
    return StoredDefinitions.holding(definition)
        .map(newest -> cache.get(newest.getYaml(), yaml -> read(name, newest)))
        .orElse(Definition.getDefaultInstance());
  }

  private static Definition read(DefinitionName name, Generation generation) {
    Definition.Builder endpoints = Definition.newBuilder();
    DefinitionKind<Object> kind = DefinitionAccess.kindOf(name);
    StoredDefinitions.spec(name, generation)
        .ifPresent(
            spec -> {
              endpoints.addAllReads(kind.reads(spec)).addAllWrites(kind.writes(name.name(), spec));
              if (NamedTable.problem(name, spec).isEmpty()) {
                endpoints
                    .setTable(name.table())
                    .setTableNamespace(kind.tableNamespace(name.name()));
              }
            });
    return endpoints.build();
  }
}
