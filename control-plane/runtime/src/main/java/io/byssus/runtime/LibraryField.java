package io.byssus.runtime;

import java.lang.reflect.Field;
import java.util.Optional;

/**
 * A private field of a library. Keep it in a static field, so that a version of the library that
 * lacks it fails when the class is loaded. Thread-safe.
 */
public final class LibraryField {
  private final Field field;

  /**
   * Finds a field that a class declares.
   *
   * @throws LinkageError if there is none, or it is not accessible
   */
  public LibraryField(Class<?> type, String name) {
    try {
      field = type.getDeclaredField(name);
      field.setAccessible(true);
    } catch (NoSuchFieldException | RuntimeException e) {
      throw unsupported(type.getName(), name, e);
    }
  }

  /** Finds a field of a class that is not public. */
  public static LibraryField of(String className, String name) {
    try {
      return new LibraryField(Class.forName(className), name);
    } catch (ClassNotFoundException e) {
      throw unsupported(className, name, e);
    }
  }

  /** Whether an object has this field. */
  public boolean isIn(Object owner) {
    return field.getDeclaringClass().isInstance(owner);
  }

  /** Returns the field's value, or empty if it is null. */
  public Optional<Object> get(Object owner) {
    try {
      return Optional.ofNullable(field.get(owner));
    } catch (IllegalAccessException e) {
      throw unsupported(field.getDeclaringClass().getName(), field.getName(), e);
    }
  }

  /** Sets the field's value. */
  public void set(Object owner, Object value) {
    try {
      field.set(owner, value);
    } catch (IllegalAccessException e) {
      throw unsupported(field.getDeclaringClass().getName(), field.getName(), e);
    }
  }

  private static LinkageError unsupported(String type, String name, Exception cause) {
    return new LinkageError(
        "cannot access %s.%s; use the launcher, the libraries and the Java version of the distribution"
            .formatted(type, name),
        cause);
  }
}
