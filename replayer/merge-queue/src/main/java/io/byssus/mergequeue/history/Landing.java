package io.byssus.mergequeue.history;

import io.byssus.proto.mergequeue.v1.CheckResult;
import java.util.List;

/**
 * A commit of the branch, or one that was on it, as an audit finds it.
 *
 * @param commit its id
 * @param base the commit on which it stands
 * @param tree its content
 * @param changes the changes of the queue that came with it
 * @param checks what has passed on exactly this commit; empty where it was pushed by hand
 * @param byHand who pushed it past the queue, as far as the commit says; empty: the queue did
 * @param dropped whether it has landed, and the branch was rewritten without it
 * @param notRecomputed why the tree of a landing was not compared with git's result; empty if it
 *     was
 * @param problems what should not be
 */
public record Landing(
    String commit,
    String base,
    String tree,
    List<Long> changes,
    List<CheckResult> checks,
    String byHand,
    boolean dropped,
    String notRecomputed,
    List<String> problems) {
  public Landing {
    changes = List.copyOf(changes);
    checks = List.copyOf(checks);
    problems = List.copyOf(problems);
  }
}
