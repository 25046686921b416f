package io.byssus.definitions.family;

import java.lang.reflect.Proxy;

/** Creates the instances of the users' classes that a generation names. Thread-safe. */
public interface Plugins {
  /**
   * Returns a new instance of a class. Its methods can throw a {@link Suspended}.
   *
   * @param type the interface that the class implements
   * @throws IllegalArgumentException if there is none; the message names the reason and the next
   *     step
   */
  <T> T create(Class<T> type, String name);

  /** The name of an instance's class, also if {@link #create} has returned a proxy for it. */
  static String className(Object instance) {
    return Proxy.isProxyClass(instance.getClass())
        ? instance.toString()
        : instance.getClass().getName();
  }

  /**
   * The replayer has unloaded the class, and is about to stop the generation. This is no failure of
   * the record that is being processed, so it must not be turned into a result or a dead letter.
   */
  final class Suspended extends LinkageError {
    private static final long serialVersionUID = 1;

    /** Creates the error. */
    public Suspended() {
      super("the replayer has unloaded the definition's classes, because its heap is nearly full");
    }
  }
}
