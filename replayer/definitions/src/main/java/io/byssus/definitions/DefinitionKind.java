package io.byssus.definitions;

import io.byssus.runtime.config.Section;
import java.util.List;
import java.util.Map;

/**
 * One kind of definition. What it reads is also its JSON Schema, so every setting has a few words
 * of {@code about}.
 *
 * @param <T> what its spec is read as; two that are equal build the same
 */
public interface DefinitionKind<T> {
  /** As it stands in {@code kind}. */
  String name();

  /**
   * Reads a spec, and reports everything that is wrong with it through the section. The definitions
   * that it reads from are asked for by {@link Section#reference}.
   */
  T read(Section spec);

  /** Reports what is wrong with a spec only together with its definition's name. */
  default void check(String name, T value, Section spec) {}

  /**
   * What is allowed, and may surprise: a sentence each.
   *
   * @param inputs the specs of the definitions that it reads from
   */
  default List<String> warnings(T spec, Map<DefinitionName, Object> inputs) {
    return List.of();
  }
}
