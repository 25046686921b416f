package io.byssus.mergequeue.worker;

import com.google.common.base.Splitter;
import io.byssus.mergequeue.spec.RepositoryUrls;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The git command in one repository. It knows the user's credentials, proxies and merge drivers,
 * which no library does.
 */
final class Git {
  private static final Pattern VERSION =
      Pattern.compile("git version (\\d+)\\.(\\d+).*", Pattern.DOTALL);
  private static final String ALLOW_PROTOCOL = "GIT_ALLOW_PROTOCOL";
  private static final int LEAST_MINOR = 38;

  /** So long it may be silent. A command that takes longer has to show its progress. */
  private static final Duration LIMIT = Duration.ofMinutes(10);

  private static final Pattern PROGRESS = Pattern.compile("(?m)^.*\\d+% \\(\\d+/\\d+\\).*\\R?");
  private static final int MOST_MESSAGE = 500;
  private static final int MAX_NAMED_FILES = 5;

  /** Overrides personal settings that run hooks or change the output. */
  private static final List<String> SETTINGS =
      List.of(
          "core.hooksPath=/dev/null",
          "core.quotePath=false",
          "i18n.logOutputEncoding=UTF-8",
          "log.showSignature=false");

  private final Path directory;
  private final Duration limit;
  private final Map<String, String> restrictions;

  /**
   * What a command came to.
   *
   * @param exit its exit code
   * @param output what it wrote to standard output
   * @param errors and to standard error
   */
  record Result(int exit, String output, String errors) {
    boolean succeeded() {
      return exit == 0;
    }

    /** Returns this result, or throws if the named command has failed. */
    Result orThrow(String command) throws GitException {
      if (!succeeded()) {
        throw failure(command, this);
      }
      return this;
    }

    List<String> lines() {
      return output.lines().toList();
    }

    /** The end of what git said, on one line, for people. */
    String message() {
      String text =
          PROGRESS
              .matcher(RepositoryUrls.redact(errors))
              .replaceAll("")
              .replaceAll("[\\s\\p{Cntrl}]+", " ")
              .strip();
      return text.length() <= MOST_MESSAGE
          ? text
          : "…" + text.substring(text.length() - MOST_MESSAGE);
    }
  }

  Git(Path directory) {
    this(directory, LIMIT);
  }

  Git(Path directory, Duration limit) {
    this(directory, limit, Map.of());
  }

  private Git(Path directory, Duration limit, Map<String, String> restrictions) {
    this.restrictions = restrictions;
    this.directory = directory.toAbsolutePath();
    this.limit = limit;
  }

  /**
   * Restricts this repository, its clones and their submodules to the network transports and that
   * of {@code repository}. The worker's own {@code GIT_ALLOW_PROTOCOL} takes precedence.
   */
  Git restrictedFor(String repository) {
    Set<String> transports = new TreeSet<>(RepositoryUrls.NETWORK_TRANSPORTS);
    transports.add(RepositoryUrls.transport(repository));
    String allowed = System.getenv().getOrDefault(ALLOW_PROTOCOL, String.join(":", transports));
    return new Git(directory, limit, Map.of(ALLOW_PROTOCOL, allowed));
  }

  Path directory() {
    return directory;
  }

  /**
   * Makes sure that there is a git that can do what workers need.
   *
   * @throws GitException which names what to install
   */
  static void requireVersion() throws GitException, InterruptedException {
    Result version = new Git(Path.of(".")).run(List.of("--version"), Map.of(), "");
    Matcher found = VERSION.matcher(version.output());
    if (!found.matches()) {
      throw new GitException(
          "cannot determine the git version; 'git --version' printed: " + version.output().strip());
    }
    int major = Integer.parseInt(found.group(1));
    if (major < 2 || (major == 2 && Integer.parseInt(found.group(2)) < LEAST_MINOR)) {
      throw new GitException(
          version.output().strip() + " is too old: install git 2." + LEAST_MINOR + " or newer");
    }
  }

  /** The output of a command that has to succeed, without the last line's end. */
  String get(String... arguments) throws GitException, InterruptedException {
    return run(arguments).orThrow(arguments[0]).output().strip();
  }

  /** Returns the output lines of a command that has to succeed. */
  List<String> lines(String... arguments) throws GitException, InterruptedException {
    return get(arguments).lines().toList();
  }

  /** Returns one string for each commit that {@code git log} lists. Dates are in raw format. */
  List<String> log(String format, List<String> revisions, String... options)
      throws GitException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of("log", "-z", "--date=raw", "--format=" + format, "--stdin"));
    command.addAll(List.of(options));
    Result listed = run(command, Map.of(), String.join("\n", revisions) + "\n").orThrow("log");
    return Splitter.on('\0').omitEmptyStrings().splitToList(listed.output());
  }

  /**
   * Clones this repository, with its unreferenced objects and without a checkout.
   *
   * @param objects {@code --shared} to borrow the objects, {@code --no-hardlinks} to copy them
   */
  Git cloneTo(Path folder, String objects) throws GitException, InterruptedException {
    Git clone = new Git(folder, LIMIT, restrictions);
    String target = clone.directory.toString();
    // Older git takes the object format of a repository without branches from the environment.
    run(
            List.of("clone", "--quiet", "--no-checkout", "--origin=origin", objects, ".", target),
            Map.of(
                "GIT_DEFAULT_HASH",
                get("rev-parse", "--show-object-format"),
                ALLOW_PROTOCOL,
                "file"),
            "")
        .orThrow("clone");
    return clone;
  }

  /**
   * Whether this bare repository is missing or has unreadable refs or objects, as after a power
   * failure. Packed files are not verified: git syncs packs, and old history may be malformed.
   */
  boolean isDamaged() throws GitException, InterruptedException {
    List<String> fsck = List.of("fsck", "--no-full", "--no-dangling", "--progress");
    return !Files.isDirectory(directory) || !run(fsck, Map.of("GIT_DIR", "."), "").succeeded();
  }

  /** Joins the first file names of a list for a message. */
  static String firstOf(List<String> files) {
    int shown = Math.min(MAX_NAMED_FILES, files.size());
    return String.join(", ", files.subList(0, shown))
        + (files.size() > shown ? " and " + (files.size() - shown) + " more" : "");
  }

  static GitException failure(String command, Result result) {
    return new GitException("git " + command + " failed: " + result.message());
  }

  Result run(String... arguments) throws GitException, InterruptedException {
    return run(List.of(arguments), Map.of(), "");
  }

  /** Runs a command to its end. Its files are temporary ones, so that no full pipe can stop it. */
  Result run(List<String> arguments, Map<String, String> environment, String input)
      throws GitException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("git"));
    SETTINGS.forEach(setting -> command.addAll(List.of("-c", setting)));
    command.addAll(arguments);
    Process process = null;
    try (OutputFile output = new OutputFile();
        OutputFile errors = new OutputFile()) {
      ProcessBuilder builder =
          new ProcessBuilder(command)
              .directory(directory.toFile())
              .redirectOutput(output.path().toFile())
              .redirectError(errors.path().toFile());
      // Its words are read, and nobody is there to type a password.
      builder.environment().putAll(Map.of("LC_ALL", "C", "GIT_TERMINAL_PROMPT", "0"));
      builder.environment().putAll(restrictions);
      builder.environment().putAll(environment);
      process = builder.start();
      output.hide();
      errors.hide();
      try (OutputStream stdin = process.getOutputStream()) {
        stdin.write(input.getBytes(StandardCharsets.UTF_8));
      }
      long written = 0;
      while (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
        long now = errors.size();
        if (now == written) {
          throw new GitException(
              "git "
                  + arguments.get(0)
                  + " produced no output for "
                  + limit.toSeconds()
                  + " s and was stopped");
        }
        written = now;
      }
      return new Result(process.exitValue(), output.read(), errors.read());
    } catch (IOException e) {
      throw new GitException("git cannot be run: " + e.getMessage() + "; is it installed?", e);
    } finally {
      if (process != null && process.isAlive()) {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
      }
    }
  }
}
