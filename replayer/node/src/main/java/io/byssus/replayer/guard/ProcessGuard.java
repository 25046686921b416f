package io.byssus.replayer.guard;

import com.google.common.collect.Sets;
import io.byssus.definitions.family.Plugins;
import io.byssus.definitions.family.RunnableGeneration;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the generation that endangers the process. Thread-safe.
 *
 * <p>If the heap fills up, it unloads the users' classes that have allocated enough to be the
 * cause, one generation at a time. A generation whose classes held much of the heap is suspected;
 * any other is only restarted. What this cannot prevent, the {@link CrashJournal} attributes after
 * the process has ended.
 */
public final class ProcessGuard {
  private static final Logger log = LoggerFactory.getLogger(ProcessGuard.class);

  /** The shares of the heap's capacity that begin a search, and that prove a leak. */
  private static final double FULL = 0.7;

  private static final double LEAK = 0.25;

  /** With this share in use after a collection, the process may end at any time. */
  private static final double CRITICAL = 0.9;

  final CrashJournal journal;
  final Supplier<Plugins> loaders;
  private final Runnable changed;
  private final Map<Integer, GenerationGuard> guards = new ConcurrentHashMap<>();
  private final long capacity = Heap.capacity();
  private final AtomicLong uncheckedBytes = new AtomicLong();

  /** Rises while the heap is legitimately full, so that collections stay rare. */
  private volatile long threshold = (long) (FULL * capacity);

  private Map<String, Long> allocatedByThreads = Map.of();
  private Optional<CrashJournal.Entry> fillsHeap = Optional.empty();

  /**
   * Reads the journal of the previous process.
   *
   * @param loaders each result loads its own copies of the users' classes
   * @param changed called when a generation must stop; must not block
   */
  public ProcessGuard(Path journalFile, Supplier<Plugins> loaders, Runnable changed) {
    this.journal = new CrashJournal(journalFile, Clock.systemUTC().millis());
    this.loaders = loaders;
    this.changed = changed;
  }

  /** The guard of a generation. */
  public GenerationGuard of(int generation) {
    return guards.computeIfAbsent(generation, number -> new GenerationGuard(this, number));
  }

  /**
   * Takes all generations, and notes which one fills the heap. Call it regularly, on one thread.
   */
  public void follow(List<RunnableGeneration> generations) {
    Set<Integer> numbers =
        generations.stream().map(RunnableGeneration::number).collect(Collectors.toSet());
    for (int gone : Sets.difference(guards.keySet(), numbers).immutableCopy()) {
      guards.remove(gone);
      journal.remove(gone);
    }
    if (Math.min(Heap.used(), Heap.usedAfterLastCollection()) < CRITICAL * capacity) {
      allocatedByThreads = Map.of();
      blame(Optional.empty());
      return;
    }
    Map<String, Long> before = allocatedByThreads;
    allocatedByThreads = Heap.allocatedByThreads();
    allocatedByThreads.keySet().stream()
        .sorted(
            Comparator.comparingLong(
                name -> before.getOrDefault(name, 0L) - allocatedByThreads.get(name)))
        .filter(name -> allocatedByThreads.get(name) > before.getOrDefault(name, 0L))
        .flatMap(name -> generations.stream().filter(generation -> generation.isNamedIn(name)))
        .findFirst()
        .ifPresent(generation -> blame(Optional.of(journal.entry(generation.number()))));
  }

  private void blame(Optional<CrashJournal.Entry> next) {
    fillsHeap.ifPresent(entry -> entry.setFillsHeap(false));
    next.ifPresent(entry -> entry.setFillsHeap(true));
    fillsHeap = next;
  }

  /** Reports that the replayer stops. That is no crash, unless a user's class has requested it. */
  public void stopping() {
    if (Thread.getAllStackTraces().values().stream().noneMatch(ProcessGuard::exitsFromClass)) {
      journal.endOrderly();
    }
  }

  private static boolean exitsFromClass(StackTraceElement[] stack) {
    List<String> classes = Arrays.stream(stack).map(StackTraceElement::getClassName).toList();
    return classes.contains("java.lang.Shutdown")
        && classes.stream().anyMatch(name -> name.startsWith(GenerationGuard.class.getName()));
  }

  void allocated(long bytes) {
    uncheckedBytes.addAndGet(bytes);
  }

  /** A leak can fill the heap faster than another thread would notice, so its caller checks. */
  void beforeCall(GenerationGuard caller) {
    if (uncheckedBytes.get() > capacity / 64) {
      search(caller);
    }
  }

  private synchronized void search(GenerationGuard caller) {
    uncheckedBytes.set(0);
    if (Heap.used() < threshold) {
      return;
    }
    long live = Heap.collect();
    List<GenerationGuard> candidates =
        guards.values().stream()
            .filter(guard -> guard.allocatedBytes() > LEAK * capacity)
            .sorted(Comparator.comparing(guard -> !guard.equals(caller)))
            .toList();
    for (GenerationGuard guard : candidates) {
      if (live < FULL * capacity) {
        break;
      }
      guard.unload();
      long freed = live - Heap.collect();
      live -= freed;
      log.warn(
          "Unloaded a definition's classes, because the heap is nearly full: freed-mib={}",
          freed >> 20);
      if (freed > LEAK * capacity) {
        guard.suspect(
            "its class has kept %d MiB of a replayer's heap of %d MiB; correct the class so that it keeps less, or give replayers more heap"
                .formatted(freed >> 20, Runtime.getRuntime().maxMemory() >> 20));
      }
      changed.run();
    }
    threshold = Math.max((long) (FULL * capacity), live + (capacity - live) / 2);
  }
}
