package io.byssus.fakes;

import io.byssus.runtime.FaultInjector;
import io.byssus.runtime.FaultPoint;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A fault that stays planted until it is closed.
 *
 * <p>A test plants a fault in another process with a system property: {@code
 * byssus.test.skip-barriers=true} for {@link FaultPoint#SKIP_BARRIERS}, and so on. The exception is
 * {@link FaultPoint#SKIP_WRITE}: {@code byssus.test.skip-every=N} skips every Nth offset.
 */
public final class PlantedFault implements AutoCloseable {
  private static final Map<FaultPoint, String> PROPERTIES = properties();

  /** The faults of each thread, with the values that their properties would have. */
  private static final ThreadLocal<Map<FaultPoint, String>> IN_THREAD =
      ThreadLocal.withInitial(() -> new EnumMap<>(FaultPoint.class));

  private static final List<Map.Entry<FaultPoint, Delay>> DELAYS = new CopyOnWriteArrayList<>();

  private final Runnable removal;

  /** Runs in the thread that reaches a fault point, and may block it. */
  @FunctionalInterface
  public interface Delay {
    /** Returns when the thread may pass on this number of records of a definition. */
    void await(String definition, int records) throws InterruptedException;
  }

  private PlantedFault(Runnable removal) {
    this.removal = removal;
  }

  /** Plants a fault for all threads. The test class must be {@code @Isolated}. */
  public static PlantedFault inThisJvm(FaultPoint point) {
    System.setProperty(PROPERTIES.get(point), "true");
    return new PlantedFault(() -> System.clearProperty(PROPERTIES.get(point)));
  }

  /** Plants a delay for all threads of this JVM. */
  public static PlantedFault delay(FaultPoint point, Delay delay) {
    Map.Entry<FaultPoint, Delay> planted = Map.entry(point, delay);
    DELAYS.add(planted);
    return new PlantedFault(() -> DELAYS.remove(planted));
  }

  /** Plants a fault for the calling thread only. */
  public static PlantedFault inThisThread(FaultPoint point) {
    return inThisThread(point, "true");
  }

  /** Makes the calling thread skip the write at every Nth offset. */
  public static PlantedFault skipEveryInThisThread(int n) {
    return inThisThread(FaultPoint.SKIP_WRITE, Integer.toString(n));
  }

  private static PlantedFault inThisThread(FaultPoint point, String value) {
    Map<FaultPoint, String> planted = IN_THREAD.get();
    planted.put(point, value);
    return new PlantedFault(() -> planted.remove(point));
  }

  @Override
  public void close() {
    removal.run();
  }

  private static Map<FaultPoint, String> properties() {
    Map<FaultPoint, String> names = new EnumMap<>(FaultPoint.class);
    for (FaultPoint point : FaultPoint.values()) {
      names.put(point, "byssus.test." + point.name().toLowerCase(Locale.ROOT).replace('_', '-'));
    }
    names.put(FaultPoint.SKIP_WRITE, "byssus.test.skip-every");
    return names;
  }

  /** The service through which the product finds the planted faults. */
  public static final class Injector implements FaultInjector {
    @Override
    public boolean injects(FaultPoint point, long offset) {
      String value = IN_THREAD.get().getOrDefault(point, System.getProperty(PROPERTIES.get(point)));
      if (value == null || value.equals("false")) {
        return false;
      }
      return value.equals("true") || (offset + 1) % Integer.parseInt(value) == 0;
    }

    @Override
    public void delay(FaultPoint point, String definition, int records)
        throws InterruptedException {
      for (Map.Entry<FaultPoint, Delay> planted : DELAYS) {
        if (planted.getKey() == point) {
          planted.getValue().await(definition, records);
        }
      }
    }
  }
}
