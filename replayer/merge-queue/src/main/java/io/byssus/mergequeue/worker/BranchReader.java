package io.byssus.mergequeue.worker;

import io.byssus.proto.mergequeue.v1.BranchSeen;
import io.byssus.proto.mergequeue.v1.Change;
import io.byssus.proto.mergequeue.v1.GetQueueResponse;
import io.byssus.proto.mergequeue.v1.Step;
import io.byssus.proto.mergequeue.v1.WaitingChange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Finds out how the branch has moved, by the queue or by hand. */
final class BranchReader {
  /** More are reported in several pieces. */
  private static final int MOST_STEPS = 500;

  /** Some servers show an old branch for a moment. */
  private static final long SURE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final RepositoryCopy repository;
  private final LongSupplier nanoTime;
  private String doubted = "";
  private long doubtedAt;

  BranchReader(RepositoryCopy repository, LongSupplier nanoTime) {
    this.repository = repository;
    this.nanoTime = nanoTime;
  }

  /** Whether it needs to know, the next time, what has ended. */
  boolean isInDoubt() {
    return !doubted.isEmpty();
  }

  /**
   * What the queue does not know yet of the branch.
   *
   * @param known what the queue has said before the branch is read
   */
  Optional<BranchSeen> look(GetQueueResponse known) throws GitException, InterruptedException {
    String head = repository.head();
    String tip = known.getTip().getCommit();
    if (head.equals(tip)) {
      doubted = "";
      return Optional.empty();
    }
    repository.fetch(head);
    BranchSeen.Builder seen = BranchSeen.newBuilder().setVersion(known.getVersion());
    Git git = repository.git();
    if (tip.isEmpty()) {
      return Optional.of(seen.addLine(Step.newBuilder().setCommit(head)).build());
    }
    if (!repository.has(tip) || !git.run("merge-base", "--is-ancestor", tip, head).succeeded()) {
      return isSure(tip + " " + head)
          ? Optional.of(
              seen.setRewritten(true)
                  .setLost(tip)
                  .addAllDropped(dropped(known.getEndedList(), head))
                  .addLine(Step.newBuilder().setCommit(head))
                  .build())
          : Optional.empty();
    }
    seen.addLine(Step.newBuilder().setCommit(tip));
    Map<String, Long> heads = new HashMap<>();
    for (WaitingChange waiting : known.getWaitingList()) {
      heads.put(waiting.getChange().getCommit(), waiting.getChange().getNumber());
    }
    String before = tip;
    for (String commit : steps(tip, head)) {
      seen.addLine(
          Step.newBuilder().setCommit(commit).addAllChanges(changes(before, commit, heads)));
      before = commit;
    }
    return Optional.of(seen.build());
  }

  /** The changes that have landed and are not on the branch now. */
  private List<Long> dropped(List<Change> ended, String head)
      throws GitException, InterruptedException {
    List<String> commits =
        ended.stream().map(Change::getLandedAs).filter(as -> !as.isEmpty()).distinct().toList();
    Set<String> gone = repository.notOn(head, commits);
    return ended.stream()
        .filter(change -> gone.contains(change.getLandedAs()))
        .map(Change::getNumber)
        .toList();
  }

  private boolean isSure(String doubt) {
    if (!doubted.equals(doubt)) {
      doubted = doubt;
      doubtedAt = nanoTime.getAsLong();
    }
    return nanoTime.getAsLong() - doubtedAt > SURE_NANOS;
  }

  private List<String> steps(String tip, String head) throws GitException, InterruptedException {
    List<String> listed =
        repository
            .git()
            .lines("rev-list", "--first-parent", "--reverse", "--parents", tip + ".." + head);
    List<String> steps = new ArrayList<>();
    for (String line : listed) {
      String[] ids = line.split(" ", -1);
      if (steps.isEmpty() && (ids.length < 2 || !ids[1].equals(tip))) {
        // Somebody has merged the branch into another, and made that one the branch.
        return List.of(head);
      }
      steps.add(ids[0]);
      if (steps.size() == MOST_STEPS) {
        break;
      }
    }
    return Collections.unmodifiableList(steps);
  }

  /** The changes that came with a commit: their heads came with it, or it was made of them. */
  private List<Long> changes(String before, String commit, Map<String, Long> heads)
      throws GitException, InterruptedException {
    List<String> added = repository.git().lines("rev-list", before + ".." + commit);
    String printed = repository.git().log(Trailers.FORMAT, List.of(commit), "-1").get(0);
    return Stream.concat(
            added.stream(),
            Trailers.read(printed).map(Trailers::commits).orElse(List.of()).stream())
        .distinct()
        .filter(heads::containsKey)
        .map(heads::get)
        .toList();
  }
}
