package io.byssus.mergequeue.spec;

import io.byssus.runtime.config.Section;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One check of a queue.
 *
 * @param name unique within the queue
 * @param command what a worker runs by the shell, in a clone of its own; empty: the result is
 *     reported from outside
 * @param timeout how long it may take once it has begun
 * @param paths what it reads of the repository; empty: everything
 */
public record QueueCheck(String name, String command, Duration timeout, List<String> paths) {
  /**
   * Admits the names of CI jobs, such as {@code test (3.11, ubuntu-latest)}. An eviction's reason
   * puts the name in single quotes, and keys that start with {@code #} are reserved.
   */
  private static final Pattern NAME =
      Pattern.compile("(?![# ])(?!.* $)[^\\x00-\\x1f\\x7f-\\x9f']{1,100}");

  /** Neither beyond the repository, nor a pattern: git looks them up in trees. */
  private static final Pattern PATH =
      Pattern.compile("(?![/:])(?!.*(?:^|/)\\.{1,2}(?:/|$))(?!.*//)[^\\x00-\\x1f*?\\[\\\\]{1,500}");

  private static final Duration USUAL_TIMEOUT = Duration.ofHours(1);
  private static final Duration LONGEST_TIMEOUT = Duration.ofDays(1);

  public QueueCheck {
    paths = List.copyOf(paths);
  }

  static QueueCheck read(Section r) {
    return new QueueCheck(
        r.matching(
                "name",
                NAME,
                "a name of up to 100 characters, with no single quote, no # at the start, and no"
                    + " space at the start or end")
            .about("the check's name, which must be unique within the queue")
            .required(),
        r.string("command")
            .about(
                "the shell command that a worker runs in a separate clone of the repository. If it"
                    + " is omitted, an external system such as your CI must report the result with"
                    + " 'byssus mq report'")
            .orElse(""),
        r.duration("timeout", Duration.ofSeconds(1), LONGEST_TIMEOUT)
            .about("how long the check may run")
            .orElse(USUAL_TIMEOUT),
        r.allMatching("paths", PATH, "a file or directory of the repository, without * or ..")
            .about(
                "the files and directories that the check depends on, by default the whole"
                    + " repository. The check is skipped if it has already passed on a commit with"
                    + " identical content at these paths")
            .orElse(List.of()));
  }
}
