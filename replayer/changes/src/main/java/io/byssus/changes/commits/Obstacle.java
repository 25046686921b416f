package io.byssus.changes.commits;

import io.byssus.definitions.DefinitionName;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Why a wait has not ended.
 *
 * @param holder the definition that is behind; empty if {@code text} suits the caller as it is
 * @param text can name the holder's tables and consumer groups
 */
record Obstacle(Optional<DefinitionName> holder, String text) {
  static final Obstacle NO_RESPONSE = of("the control plane or Kafka has not responded");

  static Obstacle of(String text) {
    return new Obstacle(Optional.empty(), text);
  }

  static Obstacle of(DefinitionName holder, String text) {
    return new Obstacle(Optional.of(holder), text);
  }

  /**
   * The text for one caller.
   *
   * @param visible whether the caller may describe a definition
   */
  String describe(Predicate<DefinitionName> visible) {
    if (holder.isPresent() && !visible.test(holder.get())) {
      return "a definition of the kind %s is behind; its name needs the permission 'describe' on it"
          .formatted(holder.get().kind());
    }
    return text;
  }
}
