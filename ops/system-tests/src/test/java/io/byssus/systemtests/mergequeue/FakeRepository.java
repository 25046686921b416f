package io.byssus.systemtests.mergequeue;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The pull requests, permissions and check runs of a repository at GitHub. Each user action returns
 * the webhook that GitHub would send, and the test decides whether and when to deliver it.
 */
final class FakeRepository {
  static final String LABEL = "merge";
  static final String WRITER = "writer";
  static final String TRIAGER = "triager";
  private static final AtomicLong IDS = new AtomicLong();

  private final Map<Integer, Pull> pulls = new TreeMap<>();
  private final Map<String, String> permissions =
      new HashMap<>(Map.of(WRITER, "write", TRIAGER, "read"));
  private final Map<Long, ObjectNode> checkSuites = new TreeMap<>();
  private final Map<Long, ObjectNode> checkRuns = new TreeMap<>();
  private Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS).minus(1, ChronoUnit.DAYS);
  final AtomicLong checkRunReads = new AtomicLong();
  volatile String name = "acme/project";
  volatile Supplier<List<String>> candidates = List::of;

  /** A webhook: the header {@code X-GitHub-Event} and the body. */
  record Delivery(String type, String body) {}

  /** The state of a pull request. */
  static final class Pull {
    String head = "";
    String base = "main";
    boolean open = true;
    boolean draft;
    boolean labelled;
    private Instant updated = Instant.EPOCH;
    private final ArrayNode events = JsonNodeFactory.instance.arrayNode();
  }

  /** Changes a pull request, and creates it if necessary. */
  synchronized Delivery edit(int number, String sender, String action, Consumer<Pull> edit) {
    Pull pull = pulls.computeIfAbsent(number, absent -> new Pull());
    edit.accept(pull);
    now = now.plusSeconds(2);
    pull.updated = now;
    ObjectNode body = webhook(action, sender).set("pull_request", describe(number));
    if (action.endsWith("labeled")) {
      body.putObject("label").put("name", LABEL);
      ObjectNode event = pull.events.addObject().put("id", IDS.incrementAndGet());
      event.put("event", action).put("created_at", now.toString());
      event.putObject("label").put("name", LABEL);
      event.putObject("actor").put("login", sender);
    }
    return new Delivery("pull_request", body.toString());
  }

  Delivery push(int number, String commit) {
    return edit(number, "author", "synchronize", pull -> pull.head = commit);
  }

  Delivery label(int number, String user) {
    return edit(number, user, "labeled", pull -> pull.labelled = true);
  }

  Delivery unlabel(int number) {
    return edit(number, WRITER, "unlabeled", pull -> pull.labelled = false);
  }

  /** Opens a pull request, and a writer labels it. */
  synchronized Delivery propose(int number, String commit) {
    push(number, commit);
    return label(number, WRITER);
  }

  synchronized Pull pull(int number) {
    return pulls.get(number);
  }

  synchronized void setPermission(String user, String permission) {
    permissions.put(user, permission);
  }

  /** Starts a workflow of GitHub Actions for a push, and returns the id of its check suite. */
  synchronized long startWorkflow(String commit, String branch) {
    long id = IDS.incrementAndGet();
    ObjectNode suite = object().put("id", id).put("head_sha", commit).put("head_branch", branch);
    suite.put("status", "in_progress").putObject("app").put("slug", "github-actions");
    checkSuites.put(id, suite);
    return id;
  }

  /** Completes a workflow with its last job, which replaces an earlier run of that job. */
  synchronized Delivery finishWorkflow(long suite, String job, String conclusion) {
    String commit = checkSuites.get(suite).put("status", "completed").get("head_sha").asText();
    ObjectNode run = object().put("id", IDS.incrementAndGet()).put("name", job);
    run.putObject("check_suite").put("id", suite);
    checkRuns.put(suite, run.put("head_sha", commit).put("conclusion", conclusion));
    return new Delivery("check_run", webhook("completed", "ci").set("check_run", run).toString());
  }

  /** Runs a workflow with one job. */
  Delivery runWorkflow(String commit, String branch, String job, String conclusion) {
    return finishWorkflow(startWorkflow(commit, branch), job, conclusion);
  }

  /** The resource at a path of the API: an object, or a list of objects. */
  synchronized Optional<Object> read(String path, Map<String, String> query) {
    String[] part = path.split("/", -1);
    if (path.isEmpty()) {
      return Optional.of(object().put("full_name", name));
    } else if (path.equals("/pulls")) {
      return Optional.of(
          pulls.keySet().stream().filter(n -> pulls.get(n).open).map(this::describe).toList());
    } else if (part[1].equals("collaborators")) {
      return Optional.ofNullable(permissions.get(part[2])).map(p -> object().put("permission", p));
    } else if (path.startsWith("/git/matching-refs/heads/byssus/")) {
      return Optional.of(
          candidates.get().stream()
              .map(commit -> object().set("object", object().put("sha", commit)))
              .toList());
    } else if (path.endsWith("/check-suites")) {
      return Optional.of(
          checkSuites.values().stream()
              .filter(suite -> suite.get("head_sha").asText().equals(part[2]))
              .map(ObjectNode::deepCopy)
              .toList());
    } else if (path.endsWith("/check-runs")) {
      checkRunReads.incrementAndGet();
      return Optional.of(
          checkRuns.values().stream()
              .filter(run -> run.get("head_sha").asText().equals(part[2]))
              .filter(run -> run.get("name").asText().equals(query.get("check_name")))
              .toList());
    }
    int number = Integer.parseInt(part[2]);
    return Optional.ofNullable(pulls.get(number))
        .map(
            pull ->
                path.endsWith("/commits")
                    ? List.of(object().put("sha", pull.head))
                    : path.endsWith("/events")
                        ? pull.events.deepCopy().valueStream().toList()
                        : describe(number));
  }

  private ObjectNode describe(int number) {
    Pull pull = pulls.get(number);
    ObjectNode node = object().put("number", number).put("title", "A change");
    node.put("state", pull.open ? "open" : "closed").put("draft", pull.draft);
    node.put("updated_at", pull.updated.toString());
    node.putObject("user").put("login", "author");
    node.putObject("head").put("sha", pull.head);
    node.putObject("base").put("ref", pull.base);
    ArrayNode labels = node.putArray("labels");
    if (pull.labelled) {
      labels.addObject().put("name", LABEL);
    }
    return node;
  }

  private ObjectNode webhook(String action, String sender) {
    ObjectNode body = object().put("action", action);
    body.putObject("repository").put("full_name", name);
    body.putObject("sender").put("login", sender);
    return body;
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
