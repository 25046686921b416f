package io.byssus.mergequeue.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.byssus.proto.mergequeue.v1.MergeMethod;
import io.byssus.proto.mergequeue.v1.QueueSettings;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
@Tag("slow")
final class CheckIsolationTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Starts four processes that each evade another way of finding them. All hold a lock. */
  private static final String DAEMONS =
      """
      exec 9> ../lock; flock 9
      (sleep 300 &); (setsid sleep 300 &); (env -i sleep 300 &); (env -i timeout 300 sleep 300 &)
      echo started
      """;

  @TempDir private Path folder;
  private SharedRepository shared;
  private QueueRepository worker;
  private QueueSettings settings;
  private String main;
  private CheckOutput output;

  @BeforeEach
  void begin() throws Exception {
    shared = new SharedRepository(folder.resolve("shared"));
    main = shared.commit("main", "", "Begin", "a.txt=a\n");
    worker = shared.worker(WorkerFolder.repository(folder), MergeMethod.MERGE);
    settings = worker.settings();
  }

  private CheckProcess start(String command, Path directory, CheckIsolation isolation)
      throws IOException {
    output = new CheckOutput(OutputStream.nullOutputStream());
    return CheckProcess.start(
        command, directory, Map.of("BYSSUS_QUEUE", "shop"), isolation, output);
  }

  /** Runs a check that must pass on the branch, and returns its output. */
  private String check(String command, CheckIsolation isolation) throws Exception {
    worker.copy().fetch(main);
    worker.copy().fetchTags();
    CheckRepository.requireUsablePrefix(folder, isolation);
    Path directory = WorkerFolder.worktree(folder);
    try (var clone = new CheckRepository(directory, isolation)) {
      assertEquals(Optional.empty(), clone.checkOut(worker.copy().git(), settings, main, main));
      assertEquals("", start(command, directory, isolation).await(TIMEOUT), output::text);
    }
    assertFalse(Files.exists(directory));
    return output.text().strip();
  }

  private boolean isLockFree() throws Exception {
    return new ProcessBuilder("flock", "-n", folder + "/lock", "true").start().waitFor() == 0;
  }

  private void awaitStart() {
    Awaitility.await().atMost(TIMEOUT).until(() -> output.text().contains("started"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void processesEndWhenTheCommandExits(int code) throws Exception {
    CheckProcess check =
        start(DAEMONS + "exit " + code, WorkerFolder.worktree(folder), CheckIsolation.NONE);
    assertEquals(code == 0 ? "" : "exit code 3: started", check.await(TIMEOUT));
    assertTrue(isLockFree());
  }

  @Test
  void processesEndAtTheTimeout() throws Exception {
    CheckProcess check =
        start(DAEMONS + "sleep 300", WorkerFolder.worktree(folder), CheckIsolation.NONE);
    awaitStart();
    assertEquals("it did not end within 0.1s", check.await(Duration.ofMillis(100)));
    assertTrue(isLockFree());
  }

  @Test
  void processesEndWhenTheCheckIsStoppedOrItsThreadIsInterrupted() throws Exception {
    Path directory = WorkerFolder.worktree(folder);
    CheckProcess stopped =
        start(DAEMONS + "sleep 300", directory, new CheckIsolation("nice", List.of()));
    awaitStart();
    stopped.stop();
    assertFalse(stopped.await(TIMEOUT).isEmpty());
    assertTrue(isLockFree());

    CheckProcess interrupted = start(DAEMONS + "sleep 300", directory, CheckIsolation.NONE);
    awaitStart();
    Thread.currentThread().interrupt();
    assertThrows(InterruptedException.class, () -> interrupted.await(TIMEOUT));
    assertTrue(isLockFree());
  }

  @Test
  void aCheckHasEmptyInputAndCanTrapSignals() throws Exception {
    String command = "cat; echo one; echo two > /dev/stderr; trap 'echo three' INT; kill -INT 0";
    assertEquals("one\ntwo\nthree", check(command, CheckIsolation.NONE));
  }

  @ParameterizedTest
  @ValueSource(strings = {"INT", "QUIT", "HUP"})
  void aCheckDoesNotInheritAnIgnoredSignal(String signal) throws Exception {
    var ignoring = new CheckIsolation("trap '' " + signal + "; env", List.of());
    assertEquals(
        "caught", check("trap 'echo caught' %1$s; kill -%1$s $$".formatted(signal), ignoring));
  }

  @Test
  void aPrefixThatDropsStandardInputDoesNotEndTheCheck() throws Exception {
    assertEquals(
        "done", check("sleep 0.3; echo done", new CheckIsolation("</dev/null env", List.of())));
  }

  @Test
  void nothingThatACheckDoesWithGitOutlastsIt() throws Exception {
    String before = worker.copy().git().get("config", "--list");
    check(
        """
        set -e
        git config --global byssus.test changed; git config remote.origin.fetch changed
        git config user.name Check; git config user.email check@example.com
        echo b > a.txt; git stash -q; git tag left; git commit -q --allow-empty -m left
        if git push origin HEAD:main; then exit 1; fi
        git gc -q --prune=now
        mkdir -p cache/module; chmod -R a-w cache
        """,
        CheckIsolation.NONE);
    assertEquals(before, worker.copy().git().get("config", "--list"));
    assertEquals(main, worker.copy().head());
    String state = "git for-each-ref --format='%(refname)'; git config byssus.test; git fsck; ls";
    assertEquals("refs/remotes/origin/main\na.txt", check(state, CheckIsolation.NONE));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "env"})
  void aCheckSeesTagsThatWereAddedMovedAndDeleted(String prefix) throws Exception {
    var isolation = new CheckIsolation(prefix, List.of());
    shared.git.get("config", "user.name", "Ada");
    shared.git.get("config", "user.email", "ada@example.com");
    shared.git.get("tag", "-a", "-m", "Release", "v1.0", main);
    shared.git.get("tag", "rc", shared.commit("side", main, "Side", "s.txt=s"));
    main = shared.commit("main", main, "Next", "b.txt=b");
    String command = "git describe; git tag";
    assertEquals(shared.git.get("describe", main) + "\nrc\nv1.0", check(command, isolation));

    shared.git.get("tag", "-f", "-a", "-m", "Release", "v1.0", main);
    shared.git.get("tag", "-d", "rc");
    shared.git.get("tag", "rc/2", main);
    assertEquals("v1.0\nrc/2\nv1.0", check(command, isolation));
  }

  @Test
  void submodulesAreCheckedOutAndAMissingCommitFailsTheCheck() throws Exception {
    String library =
        new SharedRepository(folder.resolve("library")).commit("main", "", "One", "lib.txt=one\n");
    String modules = "[submodule \"lib\"]\npath = lib\nurl = ../library\n";
    main = shared.commit("main", main, "Add", ".gitmodules=" + modules, "lib=commit " + library);
    assertEquals("one", check("cat lib/lib.txt", CheckIsolation.NONE));

    String missing = shared.commit("main", main, "Unpushed", "lib=commit " + "1".repeat(40));
    assertTrue(unusable(missing).startsWith("git submodule update failed"));
  }

  @Test
  void noCheckInheritsTheWorkersLoginToByssus() {
    for (List<String> passed : List.of(List.<String>of(), List.of("BYSSUS_CONTEXT", "LANG"))) {
      var environment =
          new HashMap<>(Map.of("BYSSUS_CONTEXT", "prod", "BYSSUS_CONFIG", "/c", "LANG", "C"));
      new CheckIsolation("", passed).limit(environment);
      assertEquals(Map.of("LANG", "C"), environment);
    }
  }

  @Test
  void aWorkerOfANetworkRepositoryAndItsClonesReachNoLocalOne() throws Exception {
    Git restricted = shared.git.restrictedFor("https://git.invalid/shop");
    for (Git git : List.of(restricted, restricted.cloneTo(folder.resolve("clone"), "--shared"))) {
      String errors = git.run("ls-remote", shared.folder.toString()).errors();
      assertTrue(errors.contains("transport 'file' not allowed"), errors);
    }
    String local = shared.folder.toString();
    assertTrue(shared.git.restrictedFor(local).get("ls-remote", local).contains(main));
  }

  @Test
  void aCommitThatCannotBeCheckedOutFailsTheCheck() throws Exception {
    assertTrue(unusable(shared.commit("a", main, "A", ".Git/config=x")).contains("invalid path"));
    assertTrue(
        unusable(shared.commit("b", main, "B", "n".repeat(300) + "=x")).contains("too long"));
    assertTrue(unusable(shared.commit("c", main, "C", "to-nothing=link ")).contains("symlink"));
  }

  private String unusable(String commit) throws Exception {
    worker.copy().fetch(commit);
    try (var clone = new CheckRepository(WorkerFolder.worktree(folder), CheckIsolation.NONE)) {
      return clone.checkOut(worker.copy().git(), settings, commit, main).orElseThrow();
    }
  }

  @Test
  void aLimitedEnvironmentHasOnlyTheNamedVariablesAndNoPassword() throws Exception {
    settings = settings.toBuilder().setRepository("https://bot:secret@git.invalid/shop").build();
    String printed =
        check(
            "echo \"$MODE\"; git remote get-url origin; env | cut -d= -f1 | grep -vxE '_|PWD|SHLVL'"
                + " | sort",
            new CheckIsolation("", List.of("MODE=a b, $c", "NOT_SET_ANYWHERE")));
    assertEquals(
        """
        a b, $c
        https://git.invalid/shop
        BYSSUS_CHECK_ID
        BYSSUS_QUEUE
        GIT_CONFIG_GLOBAL
        MODE
        PATH\
        """,
        printed);
    assertThrows(IllegalArgumentException.class, () -> new CheckIsolation("", List.of("A B")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "runuser -u nobody --",
        "setpriv --reuid=65534 --regid=65534 --clear-groups env -i PATH=$PATH"
      })
  void aCheckOfAnotherUserCanUseItsCloneButNotTheWorkersCopy(String prefix) throws Exception {
    assumeTrue(System.getProperty("user.name").equals("root"), "only root can change the user");
    Files.setPosixFilePermissions(
        Files.createFile(folder.resolve("lock")), PosixFilePermissions.fromString("rw-rw-rw-"));
    var isolation = new CheckIsolation(prefix, List.of("LANG"));
    String printed =
        check(
            DAEMONS
                + "id -u; echo $BYSSUS_QUEUE; git show HEAD:a.txt; touch built; test ! -r"
                + " ../repository/config",
            isolation);
    assertEquals("started\n65534\nshop\na", printed);
    assertTrue(isLockFree());
  }

  @ParameterizedTest
  @ValueSource(strings = {"no-such-program", "true", "echo 'unbalanced"})
  void aPrefixThatDoesNotRunTheCommandIsRefused(String prefix) {
    IOException refused =
        assertThrows(
            IOException.class,
            () ->
                CheckRepository.requireUsablePrefix(folder, new CheckIsolation(prefix, List.of())));
    assertTrue(refused.getMessage().startsWith("--check-prefix must"), refused::getMessage);
  }

  @Test
  void theWarningStaysUntilBothOptionsAreSet() {
    assertTrue(CheckIsolation.NONE.warning().orElseThrow().contains("can push"));
    assertTrue(
        new CheckIsolation("", List.of("LANG")).warning().orElseThrow().contains("can push"));
    assertTrue(new CheckIsolation("nice", List.of()).warning().isPresent());
    assertEquals(Optional.empty(), new CheckIsolation("nice", List.of("LANG")).warning());
  }

  @Test
  void longOutputKeepsItsBeginningAndEndAsPlainText() throws Exception {
    String command =
        "printf '\\033[31mfirst\\033[0m\\r"
            + "\\n"
            + "'; head -c 5000000 /dev/zero | tr '\\0' '\\377'; echo last";
    String text = check(command, CheckIsolation.NONE);
    int kept = CheckOutput.HEAD_BYTES + CheckOutput.TAIL_BYTES;
    assertTrue(text.startsWith("first\n???") && text.endsWith("???last"));
    assertTrue(text.contains("[" + (5_000_021 - kept) + " bytes omitted]"));
    assertTrue(text.length() < kept + 100);
  }
}
