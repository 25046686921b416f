package io.byssus.mergequeue.spec;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.Endpoints;
import io.byssus.definitions.Needs;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.proto.definitions.v1.Endpoint;
import io.byssus.runtime.config.ConfigException;
import io.byssus.runtime.config.Section;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A merge queue: changes land on a branch one after another, each checked on exactly what it lands
 * on.
 *
 * @param repository where the repository is, as git takes it
 * @param branch on which changes land
 * @param method how a change becomes a commit
 * @param depth how many changes are checked at the same time
 * @param retries how often a failed check is run again
 * @param checks what has to pass
 */
public record MergeQueueSpec(
    String repository,
    String branch,
    Method method,
    int depth,
    int retries,
    List<QueueCheck> checks) {
  /** The name of its kind. */
  public static final String NAME = "MergeQueue";

  /** Its kind. */
  public static final DefinitionKind<MergeQueueSpec> KIND = new Kind();

  private static final int USUAL_DEPTH = 16;
  private static final int MOST_DEPTH = 200;
  private static final int MOST_RETRIES = 10;
  private static final int MOST_CHECKS = 50;

  /** What git takes for an option, or runs as a command, is no repository. */
  private static final Pattern REPOSITORY =
      Pattern.compile("(?!-)(?!ext::)[^\\s\\x00-\\x1f]{1,1000}");

  /** Names that git allows for a branch, but for the rarest. */
  private static final Pattern BRANCH =
      Pattern.compile(
          "(?![-/.])(?!.*(?:\\.\\.|//|@\\{|/\\.|\\.lock(?:/|$)))[^\\s\\x00-\\x1f\\x7f~^:?*\\[\\\\]{1,200}"
              + "(?<![/.])");

  public MergeQueueSpec {
    checks = List.copyOf(checks);
  }

  /** The namespace in which a queue's workers and external systems record check results. */
  public static String checksNamespace(String queue) {
    return queue + "-checks";
  }

  /** How a change becomes one commit on the branch. */
  public enum Method {
    /** A merge commit. */
    MERGE,
    /** One new commit with all that the change does. */
    SQUASH,
    /** The change's only commit, on another parent. */
    REBASE
  }

  private static final class Kind implements DefinitionKind<MergeQueueSpec> {
    @Override
    public String name() {
      return NAME;
    }

    @Override
    public MergeQueueSpec read(Section spec) {
      spec.about(
          "merges changes into a git branch in order. Each change must first pass the checks on top"
              + " of the commit that it will follow");
      var queue =
          new MergeQueueSpec(
              spec.matching(
                      "repository", REPOSITORY, "a repository URL or path that git clone accepts")
                  .about(
                      "the repository's URL or path, as for git clone; it must be reachable from"
                          + " the workers")
                  .required(),
              spec.matching("branch", BRANCH, "the name of a branch")
                  .about("the branch on which changes land")
                  .orElse("main"),
              spec.oneOf("method", Method.class)
                  .about(
                      "how a change lands: as a merge commit, squashed, or rebased (single commits"
                          + " only)")
                  .orElse(Method.MERGE),
              spec.integer("depth", 1, MOST_DEPTH)
                  .about(
                      "how many changes are checked concurrently; twice the number of workers is"
                          + " recommended")
                  .orElse(USUAL_DEPTH),
              spec.integer("retries", 0, MOST_RETRIES)
                  .about(
                      "how many times a failed check is retried before the change is evicted"
                          + " (removed from the queue)")
                  .orElse(1),
              spec.sections("checks", QueueCheck::read)
                  .about("the checks that a change must pass")
                  .check(checks -> !checks.isEmpty(), "at least one check")
                  .required());
      if (queue.checks().size() > MOST_CHECKS) {
        spec.problem(
            "checks", "has " + queue.checks().size() + " entries; the limit is " + MOST_CHECKS);
      }
      Set<String> names = new HashSet<>();
      queue.checks().stream()
          .map(QueueCheck::name)
          .filter(name -> !names.add(name))
          .forEach(
              name -> spec.problem("checks", "'" + name + "' is already used by another check"));
      return queue;
    }

    /** Only workers connect to the repository, and each can restrict it with --repository. */
    @Override
    public Needs needs(String name, MergeQueueSpec spec) {
      return new Needs().serves(checksNamespace(name));
    }

    @Override
    public List<Endpoint> writes(String name, MergeQueueSpec spec) {
      return List.of(Endpoints.of("repository", RepositoryUrls.redact(spec.repository())));
    }

    @Override
    public boolean writesOutside(MergeQueueSpec spec) {
      return true;
    }

    @Override
    public List<String> refusals(MergeQueueSpec spec) {
      return RepositoryUrls.isRedacted(spec.repository())
          ? List.of(
              "repository: contains *** in place of its credentials, as 'byssus get' prints it;"
                  + " remove them, and configure a git credential helper on the workers")
          : List.of();
    }

    @Override
    public List<String> insecureSettings(MergeQueueSpec spec) {
      return RepositoryUrls.securityProblem(spec.repository()).stream()
          .map(problem -> "repository: " + problem)
          .toList();
    }

    @Override
    public String redact(String yaml) {
      String redacted = RepositoryUrls.redact(yaml);
      if (redacted.equals(yaml)) {
        return yaml;
      }
      try {
        // The URLs in commands stay, so that the text can be applied again.
        String repository = Definitions.readStored(yaml, this).repository();
        return yaml.contains(repository)
            ? yaml.replace(repository, RepositoryUrls.redact(repository))
            : redacted;
      } catch (ConfigException e) {
        return redacted;
      }
    }

    @Override
    public List<String> warnings(MergeQueueSpec spec, Map<DefinitionName, Object> inputs) {
      return spec.repository().startsWith("/") || spec.repository().startsWith("file:")
          ? List.of("the repository is a local directory: every worker must have it at that path")
          : List.of();
    }
  }
}
