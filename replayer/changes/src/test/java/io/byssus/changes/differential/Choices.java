package io.byssus.changes.differential;

import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The random decisions of one seed.
 *
 * @param mysql whether the statements are for MySQL rather than MariaDB
 */
record Choices(RandomGenerator random, boolean mysql) {
  /** From {@code min} to {@code max}, inclusive. */
  int between(int min, int max) {
    return random.nextInt(min, max + 1);
  }

  boolean oneIn(int n) {
    return random.nextInt(n) == 0;
  }

  <T> T of(List<T> options) {
    return options.get(random.nextInt(options.size()));
  }

  String of(String... options) {
    return of(List.of(options));
  }

  /** The text one time in {@code n}, otherwise the empty string. */
  String maybe(int n, String text) {
    return oneIn(n) ? text : "";
  }

  String several(int min, int max, String separator, Supplier<String> item) {
    return Stream.generate(item).limit(between(min, max)).collect(Collectors.joining(separator));
  }
}
