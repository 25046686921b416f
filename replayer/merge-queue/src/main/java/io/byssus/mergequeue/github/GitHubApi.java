package io.byssus.mergequeue.github;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.mergequeue.github.GitHubException.Kind;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** The operations of GitHub's REST API that a queue needs, for one repository. */
final class GitHubApi {
  private static final int MAX_DESCRIPTION = 140;

  /** GitHub reports the role Maintain as write, and the role Triage as read. */
  private static final Set<String> WRITE_PERMISSIONS = Set.of("admin", "write");

  private final GitHubConnection connection;

  GitHubApi(GitHubConnection connection) {
    this.connection = connection;
  }

  /** The state of a commit status. */
  enum State {
    PENDING,
    SUCCESS,
    FAILURE
  }

  /** The event in which a user added a label to a pull request. */
  record LabelEvent(long id, String actor, Instant time) {}

  /**
   * A check run.
   *
   * @param conclusion empty while the run is not complete
   */
  record CheckRun(long id, long suite, String conclusion, String url) {}

  /**
   * The check runs that one push has started for one workflow or app.
   *
   * @param running whether it is a workflow of GitHub Actions that can still create runs. The
   *     suites of other apps stay queued for ever if they have nothing to run
   */
  record CheckSuite(long id, String branch, boolean running) {}

  /** The current {@code owner/name} of the repository, which may have been renamed. */
  String repositoryName() throws GitHubException, InterruptedException {
    return connection.call("GET", "", "").path("full_name").asText();
  }

  /** Replaces the status of a commit in one context. */
  void setStatus(String commit, String context, State state, String description)
      throws GitHubException, InterruptedException {
    // GitHub rejects descriptions with characters outside the Basic Multilingual Plane.
    String text = description.replaceAll("[^\\x{0}-\\x{FFFF}]", "");
    if (text.length() > MAX_DESCRIPTION) {
      text = text.substring(0, MAX_DESCRIPTION - 1) + "…";
    }
    write(
        "POST",
        "/statuses/" + commit,
        object()
            .put("state", state.name().toLowerCase(Locale.ROOT))
            .put("context", context)
            .put("description", text));
  }

  void comment(long pullRequest, String text) throws GitHubException, InterruptedException {
    write("POST", "/issues/" + pullRequest + "/comments", object().put("body", text));
  }

  void close(long pullRequest) throws GitHubException, InterruptedException {
    write("PATCH", "/pulls/" + pullRequest, object().put("state", "closed"));
  }

  void removeLabel(long pullRequest, String label) throws GitHubException, InterruptedException {
    connection.call("DELETE", "/issues/" + pullRequest + "/labels/" + encode(label), "");
  }

  /** All open pull requests, oldest first. */
  List<PullRequest> open() throws GitHubException, InterruptedException {
    return connection.list("/pulls?state=open&direction=asc", "").stream()
        .map(PullRequest::read)
        .toList();
  }

  /** Empty if the repository is visible and the pull request is not, as after its deletion. */
  Optional<PullRequest> pullRequest(long number) throws GitHubException, InterruptedException {
    return find("/pulls/" + number).map(PullRequest::read);
  }

  boolean mayWrite(String user) throws GitHubException, InterruptedException {
    return !user.isEmpty()
        && find("/collaborators/" + encode(user) + "/permission")
            .filter(found -> WRITE_PERMISSIONS.contains(found.path("permission").asText()))
            .isPresent();
  }

  /** The latest event that added the label to a pull request. */
  Optional<LabelEvent> labelEvent(long pullRequest, String label)
      throws GitHubException, InterruptedException {
    return connection.list("/issues/" + pullRequest + "/events", "").stream()
        .filter(event -> event.path("event").asText().equals("labeled"))
        .filter(event -> event.path("label").path("name").asText().equalsIgnoreCase(label))
        .map(
            event ->
                new LabelEvent(
                    event.path("id").asLong(),
                    event.path("actor").path("login").asText(""),
                    Instant.parse(event.path("created_at").asText())))
        .max(Comparator.comparing(LabelEvent::time).thenComparingLong(LabelEvent::id));
  }

  /** The commits that a pull request adds to its base, oldest first; at most 250. */
  List<String> commits(long pullRequest) throws GitHubException, InterruptedException {
    return connection.list("/pulls/" + pullRequest + "/commits", "").stream()
        .map(commit -> commit.path("sha").asText())
        .toList();
  }

  /** The heads of the branches whose names start with a prefix. */
  List<String> branchHeads(String prefix) throws GitHubException, InterruptedException {
    return connection.list("/git/matching-refs/heads/" + prefix, "").stream()
        .map(ref -> ref.path("object").path("sha").asText())
        .toList();
  }

  /** The check runs of a commit with one name, without those that were run again. */
  List<CheckRun> checkRuns(String commit, String name)
      throws GitHubException, InterruptedException {
    return connection
        .list("/commits/" + commit + "/check-runs?check_name=" + encode(name), "/check_runs")
        .stream()
        .map(
            run ->
                new CheckRun(
                    run.path("id").asLong(),
                    run.path("check_suite").path("id").asLong(),
                    run.path("conclusion").asText(""),
                    run.path("html_url").asText("")))
        .toList();
  }

  List<CheckSuite> checkSuites(String commit) throws GitHubException, InterruptedException {
    return connection.list("/commits/" + commit + "/check-suites", "/check_suites").stream()
        .map(
            suite ->
                new CheckSuite(
                    suite.path("id").asLong(),
                    suite.path("head_branch").asText(""),
                    suite.path("app").path("slug").asText().equals("github-actions")
                        && !suite.path("status").asText().equals("completed")))
        .toList();
  }

  private Optional<JsonNode> find(String path) throws GitHubException, InterruptedException {
    try {
      return Optional.of(connection.call("GET", path, ""));
    } catch (GitHubException e) {
      if (e.kind() != Kind.NOT_FOUND) {
        throw e;
      }
      // Fails if the 404 means that the token has no access to the repository.
      repositoryName();
      return Optional.empty();
    }
  }

  private void write(String method, String path, JsonNode body)
      throws GitHubException, InterruptedException {
    connection.call(method, path, body.toString());
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
