package io.byssus.runtime.config;

import java.util.Optional;
import java.util.function.Predicate;

/**
 * One setting as found in a configuration file: there, absent, or wrong (and then already
 * reported).
 *
 * @param <T> what it is read as
 */
public final class Setting<T> {
  private final ConfigReader config;
  private final String name;
  private final Place place;
  private final SettingSchema schema;
  private final T value;
  private final T standIn;
  private final boolean present;

  /**
   * {@code value} is null if absent or wrong; {@code standIn} lets reading go on after a problem.
   */
  Setting(
      ConfigReader config,
      String name,
      Place place,
      SettingSchema schema,
      T value,
      T standIn,
      boolean present) {
    this.config = config;
    this.name = name;
    this.place = place;
    this.schema = schema;
    this.value = value;
    this.standIn = standIn;
    this.present = present;
  }

  /** Describes it, for authors of the file: a few words, without a full stop. */
  public Setting<T> about(String text) {
    schema.about(text);
    return this;
  }

  /** Adds a rule; {@code mustBe} completes the sentence "node-id: must be …". */
  public Setting<T> check(Predicate<T> rule, String mustBe) {
    schema.rule(mustBe);
    if (value == null || rule.test(value)) {
      return this;
    }
    config.problem(place, name + ": must be " + mustBe);
    return new Setting<>(config, name, place, schema, null, standIn, true);
  }

  /** The value; its absence is a problem. */
  public T required() {
    schema.require();
    if (!present) {
      config.problem(place, name + ": missing");
    }
    return value == null ? standIn : value;
  }

  /** The value, or this one if it is absent. */
  public T orElse(T fallback) {
    schema.defaultValue(fallback);
    return value == null ? fallback : value;
  }

  /** The value if it is there. */
  public Optional<T> optional() {
    return Optional.ofNullable(value);
  }
}
