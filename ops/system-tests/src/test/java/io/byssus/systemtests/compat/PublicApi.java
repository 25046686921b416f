package io.byssus.systemtests.compat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a build makes public, as lines of the form {@code SUBJECT: FACT}.
 *
 * <p>Facts are chosen so that a compatible change only adds lines. The exception is a fact that
 * starts with {@code requires}: it is a demand on the user, so a later build may drop it, but may
 * not add one to a released subject.
 *
 * <p>RPCs, fields and enum values are not included; {@code ProtocolTest} checks them.
 */
final class PublicApi {
  /** Holds {@code COMMIT.txt} for each release. */
  static final Path LISTS = Path.of("src", "test", "resources", "releases");

  private static final String SEPARATOR = ": ";
  private static final String REQUIRES = SEPARATOR + "requires ";

  /**
   * Released defaults that did harm. The first cut lists, sums and counts; the second filled the
   * search cluster's heap.
   */
  private static final Pattern CORRECTED =
      Pattern.compile(
          "definition View\\.spec(\\.joins\\[])+\\.limit: defaults to 10000"
              + "|definition Sink\\.spec\\.openSearch\\.rememberDeletes: defaults to 7d");

  private final SortedSet<String> lines;

  PublicApi(Collection<String> lines) {
    this.lines = new TreeSet<>(lines);
  }

  /** Extracts the API from a build. */
  static PublicApi of(Build build) throws Exception {
    PublicApi api = new PublicApi(List.of());
    Thread thread = Thread.currentThread();
    ClassLoader previous = thread.getContextClassLoader();
    // ServiceLoader must find the families and commands of that build.
    thread.setContextClassLoader(build.loader());
    try {
      SdkFacts.collect(build, api);
      CommandFacts.collect(build, api);
      SettingFacts.collect(build, api);
      PluginFacts.collect(build, api);
      MetricFacts.collect(build, api);
    } finally {
      thread.setContextClassLoader(previous);
    }
    return api;
  }

  /** The commits that have a checked-in list. */
  static List<String> releases() throws IOException {
    try (Stream<Path> files = Files.list(LISTS)) {
      return files.map(file -> file.getFileName().toString().replace(".txt", "")).sorted().toList();
    }
  }

  /** Reads the checked-in list of a release. */
  static PublicApi recorded(String commit) throws IOException {
    return new PublicApi(Files.readAllLines(LISTS.resolve(commit + ".txt")));
  }

  /** Writes this API as the list of a release. */
  void recordAs(String commit) throws IOException {
    Files.write(Files.createDirectories(LISTS).resolve(commit + ".txt"), lines);
  }

  void add(String subject, String fact) {
    lines.add(subject + SEPARATOR + fact);
  }

  /** Adds something that users of the subject must supply. */
  void require(String subject, String what) {
    lines.add(subject + REQUIRES + what);
  }

  List<String> lines() {
    return List.copyOf(lines);
  }

  Set<String> subjects() {
    return lines.stream().map(PublicApi::subject).collect(Collectors.toSet());
  }

  /** The differences that break programs written against a release; empty if there are none. */
  List<String> breaksSince(PublicApi released) {
    Set<String> releasedSubjects = released.subjects();
    return Stream.concat(
            released.lines.stream()
                .filter(line -> !line.contains(REQUIRES) && !lines.contains(line))
                .filter(CORRECTED.asMatchPredicate().negate())
                .map(line -> "removed or changed: " + line),
            lines.stream()
                .filter(line -> line.contains(REQUIRES) && !released.lines.contains(line))
                .filter(line -> releasedSubjects.contains(subject(line)))
                .map(line -> "new requirement: " + line))
        .toList();
  }

  private static String subject(String line) {
    return line.substring(0, line.indexOf(SEPARATOR));
  }
}
