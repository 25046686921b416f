package io.byssus.mergequeue.worker;

import static io.byssus.mergequeue.worker.SharedRepository.change;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.mergequeue.worker.CandidateMaker.ConflictException;
import io.byssus.proto.mergequeue.v1.MergeMethod;
import io.byssus.proto.mergequeue.v1.Step;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Landings with known results. {@link LandsLikeGitTest} compares generated ones with git. */
@Tag("integration")
final class LandingsTest {
  @TempDir private Path folder;
  private SharedRepository shared;
  private String main;

  @BeforeEach
  void begin() throws Exception {
    shared = new SharedRepository(folder.resolve("shared"));
    main = shared.commit("main", "", "Begin", "price=0", "debug=off");
  }

  private String land(MergeMethod method, String parent, String head) throws Exception {
    return new CandidateMaker(shared.git, "shop", method, false)
        .make(parent, Step.newBuilder().setName("name").build(), change(1, head));
  }

  private String message(String commit) throws Exception {
    return shared.git.get("log", "-1", "--format=%B", commit);
  }

  @ParameterizedTest
  @EnumSource(names = {"MERGE", "SQUASH", "REBASE"})
  void aWorkerThatSignsMakesTheSameCommitWithASignature(MergeMethod method) throws Exception {
    String object =
        shared.git.get("cat-file", "commit", shared.commit("first", main, "First", "first=1"));
    String authored = object.replace("author Ada", "author Zoë O'Neil") + "\n\nGröße $HOME\n";
    String head =
        shared
            .git
            .run(List.of("hash-object", "-t", "commit", "-w", "--stdin"), Map.of(), authored)
            .output()
            .strip();
    String unsigned = land(method, main, head);

    SharedRepository.signWith(shared.git, folder.resolve("absent"));
    String refusal = assertThrows(GitException.class, () -> land(method, main, head)).getMessage();
    assertTrue(refusal.contains("commit.gpgSign"), refusal);

    SharedRepository.signWith(shared.git, shared.createKey(folder.resolve("key")));
    Path signers =
        Files.writeString(
            folder.resolve("signers"), "* " + Files.readString(folder.resolve("key.pub")));
    String signed = land(method, main, head);
    shared.git.get("-c", "gpg.ssh.allowedSignersFile=" + signers, "verify-commit", signed);
    assertEquals(
        shared.git.get("cat-file", "commit", unsigned),
        shared.git.get("cat-file", "commit", signed).replaceFirst("gpgsig .*\n( .*\n)+", ""));
  }

  @Test
  void aChangeWhoseAuthorGitCannotSignIsEvicted() throws Exception {
    String object =
        shared.git.get("cat-file", "commit", shared.commit("first", main, "First", "first=1"));
    List<String> write = List.of("hash-object", "-t", "commit", "-w", "--stdin");
    String head =
        shared
            .git
            .run(write, Map.of(), object.replace("author Ada", "author ;") + "\n")
            .output()
            .strip();
    SharedRepository.signWith(shared.git, shared.createKey(folder.resolve("key")));
    var evicted = assertThrows(ConflictException.class, () -> land(MergeMethod.REBASE, main, head));
    assertTrue(evicted.getMessage().contains("correct the author's name"), evicted::getMessage);
  }

  @Test
  void aRevertStaysAfterAStackedChangeMergedTheRevertedCommit() throws Exception {
    String first = shared.commit("first", main, "First", "first=1");
    String mistake = shared.commit("main", main, "Mistake", "price=90");
    String second =
        shared.commit("second", first + " " + mistake, "Update", "price=90", "second=2");
    String tip =
        shared.commit("main", land(MergeMethod.SQUASH, mistake, first), "Revert", "price=0");
    String landed = land(MergeMethod.SQUASH, tip, second);
    assertEquals("second", shared.git.get("diff", "--name-only", tip, landed));
  }

  @Test
  void whatAReviewFixRemovedDoesNotReturnWithAChangeBuiltBeforeTheFix() throws Exception {
    String draft = shared.commit("first", main, "First", "first=1", "debug=on");
    String second = shared.commit("second", draft, "Second", "second=2");
    String tip = land(MergeMethod.SQUASH, main, shared.commit("first", draft, "Fix", "debug=off"));
    String landed = land(MergeMethod.SQUASH, tip, second);
    assertEquals("second", shared.git.get("diff", "--name-only", tip, landed));
    assertTrue(message(landed).startsWith("Change 1\n\nSecond\n\nByssus-"), message(landed));
  }

  @ParameterizedTest
  @EnumSource(names = {"MERGE", "SQUASH", "REBASE"})
  void theMergeAttributesOfTheBranchApply(MergeMethod method) throws Exception {
    String base =
        shared.commit(
            "main",
            main,
            "Attributes",
            ".gitattributes=news merge=union\n",
            "dir/.gitattributes=lock -merge\n",
            "news=0\n",
            "dir/lock=a\n-\n-\nb\n");
    String tip = shared.commit("main", base, "Ours", "news=0\n1\n", "dir/lock=A\n-\n-\nb\n");
    String union = land(method, tip, shared.commit("one", base, "One", "news=0\n2\n"));
    assertEquals("0\n1\n2", shared.file(union, "news"));
    String lock = shared.commit("two", base, "Two", "dir/lock=a\n-\n-\nB\n");
    var conflict = assertThrows(ConflictException.class, () -> land(method, tip, lock));
    assertTrue(conflict.getMessage().endsWith("in dir/lock"), conflict::getMessage);
  }

  @Test
  void aSquashedCommitKeepsMessagesAndCredits() throws Exception {
    String one = shared.commit("one", main, "Add\n\nFixes #12\n\nco-authored-by: Bea <b@x>", "a=1");
    String two = shared.commit("one", one, "typo\n---\nnote", "a=2");
    assertEquals(
        """
        Change 1

        * Add

        Fixes #12

        co-authored-by: Bea <b@x>

        * typo
        ---
        note

        Co-authored-by: Bea <b@x>
        Byssus-Candidate: name
        Byssus-Change: shop/1
        Byssus-Includes: %s
        Byssus-Commit: %s\
        """
            .formatted(one, two),
        message(land(MergeMethod.SQUASH, main, two)));
    assertTrue(message(land(MergeMethod.MERGE, main, two)).startsWith("Merge shop/1: Change 1\n"));
  }

  @Test
  void trailersThatRelease262c6f7PutAboveADividerAreFound() {
    String printed =
        Trailers.COMMITTER_EMAIL
            + "\n"
            + "Title\n\n"
            + "Byssus-Candidate: name\n"
            + "Byssus-Change: shop/1\n"
            + "Byssus-Commit: abc\n"
            + "---\n"
            + "x\n";
    assertEquals(new Trailers("name", List.of("abc")), Trailers.read(printed).orElseThrow());
  }
}
