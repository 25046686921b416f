package io.byssus.replayer.guard;

import io.byssus.definitions.family.Plugins;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Owns the users' classes of one generation, and observes their calls. The classes stay loaded
 * while the generation sleeps. All references to them are held here, so that {@link #unload} frees
 * what they keep. Thread-safe.
 */
public final class GenerationGuard implements Plugins {
  private final ProcessGuard process;
  private final int number;
  private final Set<Instance> instances = Collections.newSetFromMap(new WeakHashMap<>());
  private final AtomicLong allocated = new AtomicLong();

  /** Null until a class is needed. */
  private Plugins classes;

  private volatile boolean unloaded;
  private volatile Optional<String> suspicion;

  GenerationGuard(ProcessGuard process, int number) {
    this.process = process;
    this.number = number;
    this.suspicion = process.journal.suspicion(number);
  }

  /**
   * Whether the generation may have a run. If not, its host closes it and calls {@link #stopped}.
   */
  public boolean mayRun() {
    return !unloaded && suspicion.isEmpty();
  }

  /** Why the generation must be paused; empty if it need not. */
  public Optional<String> suspicion() {
    return suspicion;
  }

  /**
   * Reports that the generation neither runs nor sleeps, which frees its classes.
   *
   * @param pausedOrRemoved whether the control plane has stopped it, which ends a suspicion
   */
  public synchronized void stopped(boolean pausedOrRemoved) {
    unload();
    unloaded = false;
    if (pausedOrRemoved) {
      suspicion = Optional.empty();
      process.journal.clearStrikes(number);
    }
  }

  @Override
  public <T> T create(Class<T> type, String name) {
    Plugins loader;
    var instance = new Instance(name, process.journal.entry(number));
    synchronized (this) {
      if (unloaded) {
        throw new Suspended();
      }
      classes = classes == null ? process.loaders.get() : classes;
      loader = classes;
    }
    instance.entry.addCalls(1);
    try {
      instance.target = loader.create(type, name);
    } finally {
      instance.entry.addCalls(-1);
    }
    synchronized (this) {
      instances.add(instance);
    }
    return type.cast(
        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, instance));
  }

  /** The bytes that calls of the classes have allocated since they were loaded. */
  long allocatedBytes() {
    return allocated.get();
  }

  /** Drops the classes and their instances. Further calls throw until the run is closed. */
  synchronized void unload() {
    unloaded = true;
    classes = null;
    instances.forEach(instance -> instance.target = null);
    instances.clear();
    allocated.set(0);
  }

  void suspect(String reason) {
    suspicion = Optional.of(reason);
  }

  private final class Instance implements InvocationHandler {
    private final String name;
    private final CrashJournal.Entry entry;
    private volatile Object target;

    Instance(String name, CrashJournal.Entry entry) {
      this.name = name;
      this.entry = entry;
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] args) throws Throwable {
      if (method.getDeclaringClass() == Object.class) {
        return method.invoke(this, args);
      }
      process.beforeCall(GenerationGuard.this);
      Object called = target;
      if (called == null) {
        throw new Suspended();
      }
      long before = Heap.allocatedByThisThread();
      entry.addCalls(1);
      try {
        return method.invoke(called, args);
      } catch (InvocationTargetException e) {
        throw e.getCause();
      } finally {
        entry.addCalls(-1);
        long bytes = Heap.allocatedByThisThread() - before;
        allocated.addAndGet(bytes);
        process.allocated(bytes);
      }
    }

    @Override
    public String toString() {
      return name;
    }
  }
}
