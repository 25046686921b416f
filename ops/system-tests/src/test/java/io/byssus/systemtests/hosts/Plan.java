package io.byssus.systemtests.hosts;

import java.time.Duration;
import java.util.List;

/**
 * What a scenario does. It is passed to the client's JVM as JSON.
 *
 * @param faults applied one after another
 * @param holdSeconds how long each fault lasts; null for each fault's default
 * @param prompt whether a function has resumed only once its calls are no longer late
 */
record Plan(List<Fault> faults, Integer holdSeconds, boolean prompt) {
  Duration hold(Fault fault) {
    return holdSeconds == null ? fault.usualHold() : Duration.ofSeconds(holdSeconds);
  }
}
