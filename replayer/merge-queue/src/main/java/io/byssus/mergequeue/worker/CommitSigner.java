package io.byssus.mergequeue.worker;

import io.byssus.mergequeue.worker.CandidateMaker.ConflictException;
import io.byssus.mergequeue.worker.Git.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Signs a queue's commits if the worker's git has {@code commit.gpgSign}. */
final class CommitSigner {
  /**
   * A git alias that repeats a commit with a signature. The shell copies the identities, because
   * Java would encode environment variables by the worker's locale. Without a configured key,
   * OpenPGP and X.509 select one by the worker's own address, as {@code git commit} does.
   */
  private static final String SCRIPT =
      """
      !sign() {
        unsigned=$1; shift
        field() { git log -1 --date=raw --format="$1" "$unsigned"; }
        key=$(git config user.signingKey)
        [ -n "$key" ] || [ "$(git config gpg.format)" = ssh ] || key=$(git config user.email)
        git cat-file commit "$unsigned" | LC_ALL=C sed '1,/^$/d' |
          GIT_AUTHOR_NAME=$(field %an) GIT_AUTHOR_EMAIL=$(field %ae) GIT_AUTHOR_DATE=@$(field %ad) \\
          GIT_COMMITTER_NAME=$(field %cn) GIT_COMMITTER_EMAIL=$(field %ce) GIT_COMMITTER_DATE=@$(field %cd) \\
          git -c i18n.commitEncoding=UTF-8 commit-tree "-S$key" "$@" "$unsigned^{tree}"
      }; sign\
      """;

  /** A signer that waits longer is probably asking for a passphrase. */
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private static final Pattern REFUSED_NAME =
      Pattern.compile("name consists only of disallowed characters|empty ident name");

  private CommitSigner() {}

  /** Returns a signed copy of a commit, or the commit itself if git is not configured to sign. */
  static String signIfConfigured(Git git, String commit, List<String> parents)
      throws ConflictException, GitException, InterruptedException {
    if (!git.get("config", "--type=bool", "--default=false", "commit.gpgSign").equals("true")) {
      return commit;
    }
    List<String> command =
        new ArrayList<>(List.of("-c", "alias.byssus-sign=" + SCRIPT, "byssus-sign", commit));
    parents.forEach(parent -> command.addAll(List.of("-p", parent)));
    Result signed = new Git(git.directory(), LIMIT).run(command, Map.of(), "");
    if (!signed.succeeded() && REFUSED_NAME.matcher(signed.errors()).find()) {
      throw new ConflictException(
          "git cannot sign a commit of this author: "
              + signed.message()
              + "; correct the author's name, then enqueue the change again");
    }
    if (!signed.succeeded()) {
      throw new GitException(
          "git could not sign a commit: "
              + signed.message()
              + "; give the worker a key that needs no passphrase, or set commit.gpgSign to false");
    }
    return signed.output().strip();
  }
}
