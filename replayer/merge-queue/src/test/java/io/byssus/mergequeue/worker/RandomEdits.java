package io.byssus.mergequeue.worker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Numbered edits of a small project: lines, renames, deletions, modes, attributes and submodules.
 * Any set of them defines a tree.
 */
final class RandomEdits {
  private static final List<String> PATHS = List.of("a.txt", "dir/b.txt", "dir/ü ö.lock");
  private static final List<String> ATTRIBUTES =
      List.of(
          "*.txt merge=union",
          "*.txt -merge",
          "*.lock binary",
          "b.txt merge=union",
          "* merge=text",
          "* text=auto eol=crlf");
  private static final int SLOTS = 4;
  private static final String REGULAR = "100644";
  private static final String SUBMODULE = "160000";

  private final RandomGenerator random;
  private final List<Consumer<Map<String, File>>> edits = new ArrayList<>();
  private final Map<Integer, Set<Integer>> reverts = new HashMap<>();

  /** A file. Maps of files are keyed by the original path, so that edits follow renames. */
  private static final class File {
    String path;
    String mode;
    final List<String> lines;

    File(String path, String mode, List<String> lines) {
      this.path = path;
      this.mode = mode;
      this.lines = new ArrayList<>(lines);
    }
  }

  RandomEdits(RandomGenerator random) {
    this.random = random;
  }

  Set<Integer> initial() {
    Set<Integer> initial = new TreeSet<>();
    for (String path : PATHS) {
      List<String> lines = IntStream.range(0, 3 * SLOTS).mapToObj(i -> path + " " + i).toList();
      initial.addAll(put(path, REGULAR, lines));
    }
    initial.addAll(put("module", SUBMODULE, List.of("1".repeat(40))));
    if (random.nextBoolean()) {
      initial.addAll(attributes());
    }
    return initial;
  }

  Set<Integer> next() {
    int number = edits.size();
    String path = PATHS.get(random.nextInt(PATHS.size()));
    int line = 3 * random.nextInt(SLOTS);
    String newPath = (random.nextBoolean() ? "dir/" : "") + "new-" + random.nextInt(3) + ".txt";
    return switch (random.nextInt(20)) {
      case 0, 1 -> change(path, file -> file.lines.add("appended " + number));
      case 2, 3 -> put(newPath, REGULAR, List.of("created " + number));
      case 4, 5 -> change(path, file -> file.path = newPath.replace("new", "renamed"));
      case 6 ->
          add(files -> files.values().forEach(f -> f.path = f.path.replace("dir/", "moved/")));
      case 7 -> add(files -> files.remove(path));
      case 8 -> change(path, file -> file.mode = "100755");
      case 9 -> attributes();
      case 10 -> put("module", SUBMODULE, List.of("%040d".formatted(number)));
      case 11 -> put(random.nextBoolean() ? "module" : newPath, "120000", List.of("a.txt"));
      default -> change(path, file -> file.lines.set(line, "edited " + number));
    };
  }

  Set<Integer> revert(Set<Integer> reverted) {
    reverts.put(edits.size(), reverted);
    return add(files -> {});
  }

  private Set<Integer> attributes() {
    String line = ATTRIBUTES.get(random.nextInt(ATTRIBUTES.size()));
    return put((random.nextBoolean() ? "dir/" : "") + ".gitattributes", REGULAR, List.of(line));
  }

  private Set<Integer> put(String path, String mode, List<String> lines) {
    return add(files -> files.put(path, new File(path, mode, lines)));
  }

  private Set<Integer> change(String path, Consumer<File> change) {
    return add(
        files -> {
          if (files.containsKey(path)) {
            change.accept(files.get(path));
          }
        });
  }

  private Set<Integer> add(Consumer<Map<String, File>> edit) {
    edits.add(edit);
    return Set.of(edits.size() - 1);
  }

  /** Returns the tree after some edits, as commands of {@code git fast-import}. */
  String files(Set<Integer> applied) {
    TreeSet<Integer> ordered = new TreeSet<>(applied);
    Set<Integer> reverted = new HashSet<>();
    for (int edit : ordered.descendingSet()) {
      if (!reverted.contains(edit)) {
        reverted.addAll(reverts.getOrDefault(edit, Set.of()));
      }
    }
    ordered.removeAll(reverted);
    Map<String, File> files = new TreeMap<>();
    ordered.forEach(edit -> edits.get(edit).accept(files));
    return files.values().stream().map(RandomEdits::command).collect(Collectors.joining());
  }

  private static String command(File file) {
    String text = String.join("\n", file.lines);
    return file.mode.equals(SUBMODULE)
        ? "M " + SUBMODULE + " " + text + " " + file.path + "\n"
        : "M " + file.mode + " inline " + file.path + "\n" + RandomHistory.data(text + "\n");
  }
}
