package io.byssus.tables.subscriptions;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.DefinitionSuggestion;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Permission;
import io.byssus.proto.access.v1.Level;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.tables.TableInput;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Adds a suggestion to the error of a subscription whose source does not exist.
 *
 * @param definitions lists all definitions
 * @param may whether the subscriber has a permission
 */
record MissingSource(
    DefinitionName source,
    Supplier<List<StoredDefinition>> definitions,
    Predicate<Permission> may) {
  /** Returns any other error unchanged. */
  ByssusException explain(ByssusException error) {
    if (error.code() != ErrorCode.DEFINITION_NOT_FOUND) {
      return error;
    }
    Map<DefinitionName, List<Generation>> visible = new LinkedHashMap<>();
    try {
      for (StoredDefinition each : definitions.get()) {
        if (may.test(new Permission(Level.DESCRIBE, each.getKind(), each.getName()))) {
          visible.put(
              new DefinitionName(each.getKind(), each.getName()), each.getGenerationsList());
        }
      }
    } catch (ByssusException listingFailed) {
      error.addSuppressed(listingFailed);
      return error;
    }
    return DefinitionSuggestion.of(source, visible.keySet(), it -> hasTable(it, visible.get(it)))
        .map(hint -> new ByssusException(error.code(), error.getMessage() + "; " + hint, error))
        .orElse(error);
  }

  private static boolean hasTable(DefinitionName name, List<Generation> generations) {
    var derived = new DerivedSource(name, () -> generations);
    return !TableInput.isDerived(name)
        || (TableInput.KINDS.contains(name.kind())
            && generations.stream().anyMatch(each -> derived.hasTable(each.getNumber())));
  }
}
