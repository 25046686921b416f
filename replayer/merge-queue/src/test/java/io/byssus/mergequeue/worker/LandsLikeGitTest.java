package io.byssus.mergequeue.worker;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.mergequeue.worker.CandidateMaker.ConflictException;
import io.byssus.mergequeue.worker.RandomHistory.Commit;
import io.byssus.proto.mergequeue.v1.MergeMethod;
import io.byssus.proto.mergequeue.v1.Step;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lands the changes of random histories, and compares each tree or conflict with that of {@code git
 * merge}, {@code git merge --squash} or {@code git rebase} in an ordinary clone. Which commits have
 * landed before is taken from the generator, not from the queue's trailers.
 */
@Tag("integration")
@Tag("random")
final class LandsLikeGitTest {
  private static final List<MergeMethod> METHODS =
      List.of(MergeMethod.MERGE, MergeMethod.SQUASH, MergeMethod.REBASE, MergeMethod.SQUASH);
  private static final int CHANGES = 4;
  private static final String CONFLICT = "conflict";
  private static final String NO_CHANGE = "no change";

  @TempDir private Path folder;
  private final Map<String, Integer> outcomes = new TreeMap<>();

  @Test
  void everyMethodLandsWhatGitLands() {
    RandomRuns.of("LandsLikeGitTest", 5, 1_000).run(this::run);
    System.out.println("LandsLikeGitTest: " + outcomes);
  }

  private void run(Seed seed) throws Exception {
    MergeMethod method = METHODS.get(Math.floorMod(seed.value(), METHODS.size()));
    Path root = WorkerFolder.worktree(folder);
    Git git = new SharedRepository(root.resolve("bare")).git;
    OrdinaryClone clone = OrdinaryClone.of(git, root.resolve("clone"));
    RandomHistory history = new RandomHistory(seed.random(), method == MergeMethod.REBASE);
    for (int number = 1; number <= CHANGES; number++) {
      Commit head = history.nextChange();
      history.write(git);
      String stacked = history.landedBelow(head).isEmpty() ? " " : " stacked ";
      String outcome = land(git, clone, method, history, head, number);
      outcomes.merge(method + stacked + outcome, 1, Integer::sum);
    }
    WorkerFolder.remove(root);
  }

  private static String land(
      Git git,
      OrdinaryClone clone,
      MergeMethod method,
      RandomHistory history,
      Commit head,
      int number)
      throws Exception {
    String parent = history.tip().id;
    List<Commit> own = history.own(head);
    String where = "%s of change %d, %s onto %s".formatted(method, number, head.id, parent);
    String landed = "";
    String refusal = "";
    try {
      landed =
          new CandidateMaker(git, "shop", method, false)
              .make(
                  parent,
                  Step.newBuilder().setName("candidate").build(),
                  SharedRepository.change(number, head.id));
    } catch (ConflictException e) {
      refusal = e.getMessage();
    }
    if (refusal.contains("the method rebase requires")) {
      assertFalse(own.size() == 1 && head.parents.size() == 1, where + " is refused: " + refusal);
      return "several commits";
    }
    Optional<String> tree = clone.land(method, parent, head.id, history.landedBelow(head));
    if (landed.isEmpty()) {
      String outcome = refusal.contains("conflicts") ? CONFLICT : NO_CHANGE;
      String expected = tree.orElse(CONFLICT);
      if (tree.isPresent() && expected.equals(git.get("rev-parse", parent + "^{tree}"))) {
        expected = NO_CHANGE;
      }
      assertEquals(expected, outcome, where + " is refused: " + refusal);
      return outcome;
    }
    String[] made =
        git.get("log", "-1", "--format=%T%x00%P%x00%an <%ae>%x00%(trailers:only)%x00%B", landed)
            .split("\0", -1);
    List<Executable> checks = new ArrayList<>();
    checks.add(() -> assertEquals(tree.orElse(CONFLICT), made[0], "tree"));
    String parents = method == MergeMethod.MERGE ? parent + " " + head.id : parent;
    checks.add(() -> assertEquals(parents, made[1], "parents"));
    checks.add(() -> assertTrue(made[3].endsWith("Byssus-Commit: " + head.id + "\n"), "trailers"));
    checks.add(() -> checkMessage(method, own, made[2], made[3], made[4]));
    assertAll(where + "\n" + made[4], checks);
    history.landed(head, landed, method == MergeMethod.MERGE);
    return "landed";
  }

  private static void checkMessage(
      MergeMethod method, List<Commit> own, String author, String trailers, String message) {
    if (method == MergeMethod.MERGE) {
      assertTrue(message.startsWith("Merge "), "subject of a merge commit");
      return;
    }
    if (method == MergeMethod.REBASE && own.size() > 1) {
      // All but one were skipped as cherry-picked.
      assertTrue(own.stream().anyMatch(c -> c.author.equals(author) && keeps(message, c)), "pick");
      return;
    }
    for (Commit commit : own) {
      assertTrue(keeps(message, commit), "message is lost: " + commit.message);
      for (String person : commit.people()) {
        assertTrue(
            author.equals(person) || trailers.contains("Co-authored-by: " + person),
            "author is lost: " + person);
      }
      assertTrue(
          !commit.message.contains("Signed-off-by") || trailers.contains("Signed-off-by: Ada"),
          "sign-off is lost");
    }
    long subjects = message.lines().filter(line -> line.matches("(\\* )?Commit \\d+\\.")).count();
    assertEquals(own.stream().filter(c -> !c.message.isEmpty()).count(), subjects, "messages");
  }

  private static boolean keeps(String message, Commit commit) {
    return message.replace("\n # ---", "\n# ---").contains(commit.message);
  }
}
