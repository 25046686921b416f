package io.byssus.controlplane.state;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.DefinitionText;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Puts definitions behind those that they read from. */
final class DependencyOrder {
  private final Map<DefinitionKey, DefinitionText> texts;
  private final Set<DefinitionKey> ordered = new LinkedHashSet<>();
  private final Set<DefinitionKey> entered = new LinkedHashSet<>();

  private DependencyOrder(Map<DefinitionKey, DefinitionText> texts) {
    this.texts = texts;
  }

  /**
   * The order.
   *
   * @throws ByssusException DEFINITION_NOT_FOUND for an input that is not there, INVALID_REQUEST
   *     where definitions read from each other in a circle
   */
  static Set<DefinitionKey> of(Map<DefinitionKey, DefinitionText> texts) {
    DependencyOrder order = new DependencyOrder(texts);
    texts.keySet().forEach(order::add);
    return order.ordered;
  }

  private void add(DefinitionKey key) {
    if (ordered.contains(key)) {
      return;
    }
    if (!entered.add(key)) {
      String path =
          entered.stream()
              .dropWhile(other -> !other.equals(key))
              .map(other -> other + " -> ")
              .collect(Collectors.joining());
      throw ByssusException.invalid(
          "definitions",
          "must not form a dependency cycle: " + path + key + "; remove one of these inputs");
    }
    texts
        .get(key)
        .getInputsList()
        .forEach(
            input -> {
              DefinitionKey from = DefinitionKey.of(input);
              if (!texts.containsKey(from)) {
                throw new ByssusException(
                    ErrorCode.DEFINITION_NOT_FOUND,
                    "there is no " + from + ", which " + key + " reads from");
              }
              add(from);
            });
    entered.remove(key);
    ordered.add(key);
  }
}
