package io.byssus.ci;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The two committed tables: the areas of the source tree, and the slow tests.
 *
 * @param areas the area of each path prefix
 */
record Catalog(Map<String, String> areas, List<SlowTest> tests) {
  /** The area of a path that matches no prefix. */
  static final String DEFAULT_AREA = "store";

  /** Reads {@code areas.txt} and {@code tests.txt} from a directory. */
  static Catalog read(Path directory) throws IOException {
    Map<String, String> areas = new HashMap<>();
    readRows(
        directory.resolve("areas.txt"),
        row -> row.subList(1, row.size()).forEach(prefix -> areas.put(prefix, row.get(0))));
    List<SlowTest> tests = new ArrayList<>();
    readRows(directory.resolve("tests.txt"), row -> tests.add(parseTest(row, areas)));
    return new Catalog(Map.copyOf(areas), List.copyOf(tests));
  }

  /** Returns the area of the longest prefix that matches a path. */
  String areaOf(String path) {
    return areas.keySet().stream()
        .filter(path::startsWith)
        .max(Comparator.comparingInt(String::length))
        .map(areas::get)
        .orElse(DEFAULT_AREA);
  }

  private static SlowTest parseTest(List<String> row, Map<String, String> areas) {
    if (row.size() < 4) {
      throw new IllegalArgumentException("a row needs a group, seconds, a test and its areas");
    }
    List<String> own = row.subList(3, row.size());
    for (String area : own) {
      if (!area.equals(DEFAULT_AREA) && !areas.containsValue(area)) {
        throw new IllegalArgumentException("area '" + area + "' is not in areas.txt");
      }
    }
    int seconds = Integer.parseInt(row.get(1).replaceFirst("^~", ""));
    return new SlowTest(row.get(2), seconds, Integer.parseInt(row.get(0)), own);
  }

  private static void readRows(Path file, Consumer<List<String>> reader) throws IOException {
    List<String> lines = Files.readAllLines(file);
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).strip();
      try {
        if (!line.isEmpty() && !line.startsWith("#")) {
          reader.accept(List.of(line.split("\\s+", -1)));
        }
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(file + ":" + (i + 1) + ": " + e.getMessage(), e);
      }
    }
  }
}
