package io.byssus.cli.imports;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The names of an input's columns, in their order. A name is found in any letter case, and with
 * blanks or dashes in the place of underscores, where no column has exactly that name.
 */
record Columns(List<String> names) {
  Columns {
    names = List.copyOf(names);
  }

  /** The column that a name means; empty where there is none or more than one. */
  Optional<String> find(String name) {
    if (names.contains(name)) {
      return Optional.of(name);
    }
    List<String> alike = new ArrayList<>(1);
    for (String candidate : names) {
      if (plain(candidate).equals(plain(name))) {
        alike.add(candidate);
      }
    }
    return alike.size() == 1 ? Optional.of(alike.get(0)) : Optional.empty();
  }

  /** These columns, followed by those of {@code more} that they lack. */
  Columns with(List<String> more) {
    List<String> all = new ArrayList<>(names);
    more.stream().filter(name -> !names.contains(name)).forEach(all::add);
    return new Columns(all);
  }

  boolean has(String name) {
    return find(name).isPresent();
  }

  /** A name without what does not count. */
  static String plain(String name) {
    return name.strip().toLowerCase(Locale.ROOT).replaceAll("[\\s\\u00A0-]+", "_");
  }

  @Override
  public String toString() {
    return String.join(", ", names);
  }
}
