package io.byssus.cli.core;

import io.byssus.cli.imports.SmallText;
import io.byssus.client.InvalidRequestException;
import io.byssus.client.definitions.DefinitionProblem;
import io.byssus.definitions.yaml.CheckedDefinition;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.runtime.config.ConfigException;
import io.byssus.runtime.config.ConfigProblem;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Files with definitions, as {@code -f} names them: put together to one text. */
public final class DefinitionFiles {
  /** No cluster takes more; so a file that was named by mistake does not fill the memory. */
  private static final int MOST_CHARACTERS = 1 << 20;

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = {
        "A definition file, a directory of such files (*.yaml, *.yml, *.json), or -"
            + " for standard input. May be repeated."
      })
  private List<String> named = List.of();

  /** The names of the parts, by the lines of the text where they begin. */
  private final TreeMap<Integer, String> parts = new TreeMap<>();

  private final StringBuilder text = new StringBuilder();
  private int lines;

  /** For use as a picocli mixin. */
  public DefinitionFiles() {}

  /** For a command that declares its own option. */
  public DefinitionFiles(List<String> named) {
    this.named = List.copyOf(named);
  }

  /** Whether any is named. */
  public boolean given() {
    return !named.isEmpty();
  }

  /**
   * Reads them.
   *
   * @return all of them as one text
   * @throws BadDefinitions where one is no text
   */
  public String read(InputStream standardInput) throws IOException {
    for (String name : named) {
      if (name.equals("-")) {
        add("<stdin>", standardInput);
        continue;
      }
      for (Path file : files(Path.of(name))) {
        try (InputStream in = Files.newInputStream(file)) {
          add(file.toString(), in);
        }
      }
    }
    return text.toString();
  }

  /** Reads and checks the definitions without a cluster; problems are reported by file. */
  public List<CheckedDefinition> definitions(InputStream standardInput) throws IOException {
    try {
      return Definitions.read(read(standardInput));
    } catch (ConfigException e) {
      throw refusal(e.problems());
    }
  }

  private static List<Path> files(Path path) throws IOException {
    if (!Files.exists(path)) {
      throw new NoSuchFileException(path.toString());
    }
    if (!Files.isDirectory(path)) {
      return List.of(path);
    }
    try (Stream<Path> entries = Files.list(path)) {
      List<Path> files =
          entries.filter(file -> file.toString().matches(".*[.](yaml|yml|json)")).sorted().toList();
      if (files.isEmpty()) {
        throw new NoSuchFileException(path.resolve("*.yaml").toString());
      }
      return files;
    }
  }

  private void add(String name, InputStream in) throws IOException {
    SmallText read = SmallText.read(in, MOST_CHARACTERS);
    // A marker in front: whatever the part before ends with, a new document begins.
    text.append("---\n");
    lines++;
    parts.put(lines + 1, name);
    if (read.text().length() > MOST_CHARACTERS) {
      throw new BadDefinitions(List.of(name + ": exceeds the size limit of 1 MiB"));
    }
    if (read.firstBadCharacter().isPresent()) {
      int bad = read.firstBadCharacter().getAsInt();
      String before = read.text().substring(0, bad);
      throw new BadDefinitions(
          List.of(
              place(lines + 1 + (int) breaks(before), bad - before.lastIndexOf('\n'))
                  + ": is not valid UTF-8; save the file as UTF-8"));
    }
    text.append(read.text()).append('\n');
    lines += (int) breaks(read.text()) + 1;
  }

  private static long breaks(String text) {
    return text.chars().filter(c -> c == '\n').count();
  }

  /** The problems that the cluster found, as those of the files. */
  public BadDefinitions refusal(InvalidRequestException refusal) {
    return new BadDefinitions(
        DefinitionProblem.of(refusal.problems()).stream().map(this::show).toList());
  }

  /** A problem of the whole text, with its place in its file. */
  public String show(DefinitionProblem problem) {
    return place(problem.line(), problem.column()) + ": " + problem.text();
  }

  /** The problems that were found here, as those of the files. */
  public BadDefinitions refusal(List<ConfigProblem> problems) {
    return new BadDefinitions(
        problems.stream()
            .map(problem -> place(problem.line(), problem.column()) + ": " + problem.text())
            .toList());
  }

  private String place(int line, int column) {
    var part = parts.floorEntry(Math.max(line, parts.firstKey()));
    return part.getValue() + ":" + Math.max(1, line - part.getKey() + 1) + ":" + column;
  }

  /** The name of the file in which a line of the text stands. */
  public String file(int line) {
    return parts.floorEntry(Math.max(line, parts.firstKey())).getValue();
  }

  /** Files whose definitions cannot be used; a line for each problem, with its place. */
  public static final class BadDefinitions extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public BadDefinitions(List<String> problems) {
      super(String.join("\n", problems));
    }
  }
}
