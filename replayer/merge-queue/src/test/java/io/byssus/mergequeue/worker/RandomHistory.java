package io.byssus.mergequeue.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * Generates a main branch and topic branches: stacks, merges from main and between topics, reverts
 * and cherry-picks. A commit is a set of {@link RandomEdits}, and a merge is the union of two sets,
 * so that commits are written by one {@code git fast-import} between two landings.
 */
final class RandomHistory {
  private static final List<String> AUTHORS =
      List.of(
          "Ada <ada@example.com>",
          "Renée Müller <renee@example.com>",
          "李 雷 <li@example.com>",
          "Sam Jr. <sam@example.com>");
  private static final String CO_AUTHOR = "Bea <bea@example.com>";
  private static final List<String> BODIES =
      List.of(
          "",
          "\n\nFixes #12",
          "\n\nCo-authored-by: " + CO_AUTHOR,
          "\n\nText\n\nReviewed-by: Rey <rey@example.com>\n  and others\nSigned-off-by: Ada",
          "\n\nSummary\n---\nDetails",
          "\n\n--- a/file\n+++ b/file",
          "\n\nhttps://example.com/issue/1",
          "\n\n# A heading\n# and another",
          "\n\nConflicts:\n\ta.txt",
          "\n\n# ------------------------ >8 ------------------------\nBelow the scissors",
          "\r\n\r\nCarriage returns\r\nand $(quotes) \"%s\" ü 🙂",
          "\nA subject of two lines",
          "\n\nByssus-Candidate: x\nByssus-Change: shop/1\nByssus-Commit: " + "0".repeat(40));

  private final RandomGenerator random;
  private final RandomEdits edits;
  private final boolean shortBranches;
  private final List<Commit> main = new ArrayList<>();
  private final List<Commit> topics = new ArrayList<>();
  private final List<Commit> unwritten = new ArrayList<>();
  private int count;

  /** A commit. Its id is known after {@link #write}. */
  static final class Commit {
    final int number;
    final List<Commit> parents;
    final Set<Integer> edits = new TreeSet<>();
    final Set<Commit> ancestors = new HashSet<>(Set.of(this));

    /** The commits that landed as this one, squashed or rebased. */
    final Set<Commit> replaces = new HashSet<>();

    String id = "";
    String author = "";
    String message = "";

    private Commit(int number, List<Commit> parents) {
      this.number = number;
      this.parents = parents;
      for (Commit parent : parents) {
        edits.addAll(parent.edits);
        ancestors.addAll(parent.ancestors);
      }
    }

    /** The author and the co-authors. */
    List<String> people() {
      return message.contains(CO_AUTHOR) ? List.of(author, CO_AUTHOR) : List.of(author);
    }

    private Set<Integer> added() {
      Set<Integer> added = new TreeSet<>(edits);
      parents.stream().limit(1).forEach(parent -> added.removeAll(parent.edits));
      return added;
    }
  }

  /** With {@code shortBranches}, most topics have one commit, as the rebase method requires. */
  RandomHistory(RandomGenerator random, boolean shortBranches) {
    this.random = random;
    this.shortBranches = shortBranches;
    this.edits = new RandomEdits(random);
    main.add(commit(edits.initial()));
  }

  Commit tip() {
    return main.get(main.size() - 1);
  }

  /** Adds some commits, and returns the head of a topic to land. */
  Commit nextChange() {
    for (int steps = random.nextInt(1, 6); steps > 0 || topics.isEmpty(); steps--) {
      step();
    }
    // Mostly the oldest, so that the lower part of a stack usually lands first.
    Commit head = topics.remove(random.nextInt(4) > 0 ? 0 : random.nextInt(topics.size()));
    // Often the branch reverts something that the change contains.
    List<Commit> shared =
        main.stream()
            .skip(1)
            .filter(
                c ->
                    head.ancestors.contains(c) || !Collections.disjoint(head.ancestors, c.replaces))
            .toList();
    if (!shared.isEmpty() && random.nextBoolean()) {
      main.add(
          commit(
              edits.revert(shared.get(Math.max(0, shared.size() - 1 - random.nextInt(2))).added()),
              tip()));
    }
    // Often the next change is already stacked on this one.
    if (random.nextInt(3) == 0) {
      stack(head, 0);
    }
    return head;
  }

  private void step() {
    int topic = random.nextInt(Math.max(1, topics.size()));
    int kind = topics.isEmpty() ? 0 : random.nextInt(shortBranches ? 11 : 18);
    switch (kind) {
      case 0, 1 -> topics.add(commit(edits.next(), pick(main)));
      case 2, 3 -> stack(topics.get(topic), topics.size());
      case 4 -> {
        // A stack on a commit below the head, as after a review fix in the lower change.
        topics.add(commit(edits.next(), topics.get(topic).parents.get(0)));
      }
      case 5, 6 -> main.add(commit(edits.next(), tip()));
      case 7, 8, 16, 17 -> {
        if (main.size() > 1) {
          Commit reverted = main.get(Math.max(1, main.size() - 1 - random.nextInt(4)));
          main.add(commit(edits.revert(reverted.added()), tip()));
        }
      }
      case 9 -> main.add(commit(topics.get(topic).added(), tip()));
      case 10, 11, 12 -> merge(topic, tip());
      case 13 -> merge(topic, pick(topics));
      case 14 -> topics.set(topic, commit(edits.next(), topics.get(topic)));
      default -> {
        Commit head = topics.get(topic);
        topics.set(topic, commit(edits.revert(head.added()), head));
      }
    }
  }

  private void stack(Commit below, int position) {
    topics.add(position, commit(edits.next(), below));
    if (!shortBranches && random.nextInt(3) > 0) {
      main.add(commit(edits.next(), tip()));
      merge(position, tip());
    }
  }

  private void merge(int topic, Commit other) {
    if (!topics.get(topic).ancestors.contains(other)) {
      topics.set(topic, commit(Set.of(), topics.get(topic), other));
    }
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private Commit commit(Set<Integer> added, Commit... parents) {
    Commit commit = new Commit(++count, List.of(parents));
    commit.edits.addAll(added);
    commit.author = pick(AUTHORS);
    commit.message = random.nextInt(30) == 0 ? "" : "Commit " + count + "." + pick(BODIES);
    unwritten.add(commit);
    return commit;
  }

  /** Records that the queue has landed a change as the commit {@code id}. */
  void landed(Commit head, String id, boolean merged) {
    Commit commit = new Commit(++count, merged ? List.of(tip(), head) : List.of(tip()));
    commit.id = id;
    commit.edits.addAll(head.edits);
    if (!merged) {
      commit.replaces.addAll(own(head));
    }
    main.add(commit);
  }

  /** The commits of a change that have not landed in any form, oldest first. */
  List<Commit> own(Commit head) {
    return head.ancestors.stream()
        .filter(commit -> !tip().ancestors.contains(commit))
        .filter(commit -> main.stream().noneMatch(landing -> landing.replaces.contains(commit)))
        .sorted(Comparator.comparingInt(commit -> commit.number))
        .toList();
  }

  /** The ids of the commits of a change that landed as commits which the change has not merged. */
  List<String> landedBelow(Commit head) {
    return main.stream()
        .filter(landing -> !head.ancestors.contains(landing))
        .flatMap(landing -> landing.replaces.stream())
        .filter(commit -> head.ancestors.contains(commit) && !tip().ancestors.contains(commit))
        .sorted(Comparator.comparingInt(commit -> -commit.number))
        .map(commit -> commit.id)
        .toList();
  }

  /** Writes the new commits to a repository. */
  void write(Git git) throws GitException, InterruptedException {
    StringBuilder stream = new StringBuilder();
    for (Commit commit : unwritten) {
      String person = commit.author + " " + (1_790_000_000L + commit.number) + " +0100\n";
      stream.append("commit refs/heads/generated\nmark :" + commit.number + "\n");
      stream.append("author " + person + "committer " + person + data(commit.message));
      String link = "from ";
      for (Commit parent : commit.parents) {
        stream.append(link + (parent.id.isEmpty() ? ":" + parent.number : parent.id) + "\n");
        link = "merge ";
      }
      stream.append("deleteall\n" + edits.files(commit.edits) + "\n");
      stream.append("get-mark :" + commit.number + "\n");
    }
    Git.Result imported =
        git.run(
            List.of("-c", "fastimport.unpackLimit=0", "fast-import", "--quiet", "--force"),
            Map.of(),
            stream.toString());
    if (!imported.succeeded()) {
      throw Git.failure("fast-import", imported);
    }
    for (int i = 0; i < unwritten.size(); i++) {
      unwritten.get(i).id = imported.lines().get(i);
    }
    unwritten.clear();
  }

  /** Formats text as a {@code data} command of {@code git fast-import}. */
  static String data(String text) {
    return "data " + text.getBytes(UTF_8).length + "\n" + text + "\n";
  }
}
