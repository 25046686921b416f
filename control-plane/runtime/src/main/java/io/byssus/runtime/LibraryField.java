package io.byssus.runtime;

import java.lang.reflect.Field;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A private field of a library that an optimisation needs. If the field is missing, or the JVM
 * refuses access to it (JEP 500), this logs one warning and then does nothing. Thread-safe.
 */
public final class LibraryField {
  private static final Logger log = LoggerFactory.getLogger(LibraryField.class);

  private final String name;
  private final String consequence;
  private volatile Optional<Field> field = Optional.empty();

  /**
   * Finds a field that a class declares.
   *
   * @param consequence what happens without the optimisation, for the warning
   */
  public LibraryField(Class<?> type, String field, String consequence) {
    this.name = type.getName() + "." + field;
    this.consequence = consequence;
    try {
      Field found = type.getDeclaredField(field);
      found.setAccessible(true);
      this.field = Optional.of(found);
    } catch (NoSuchFieldException | RuntimeException e) {
      disable(e);
    }
  }

  /** Returns the field's value, or empty if it is null or cannot be read. */
  public Optional<Object> get(Object owner) {
    Optional<Field> usable = field;
    try {
      return usable.isPresent() ? Optional.ofNullable(usable.get().get(owner)) : Optional.empty();
    } catch (IllegalAccessException | IllegalArgumentException e) {
      disable(e);
      return Optional.empty();
    }
  }

  /** Sets the field's value, if that is possible. */
  public void set(Object owner, Object value) {
    Optional<Field> usable = field;
    try {
      if (usable.isPresent()) {
        usable.get().set(owner, value);
      }
    } catch (IllegalAccessException | IllegalArgumentException e) {
      disable(e);
    }
  }

  private void disable(Exception cause) {
    field = Optional.empty();
    log.warn("Cannot access {}, so {}: {}", name, consequence, cause.toString());
  }
}
