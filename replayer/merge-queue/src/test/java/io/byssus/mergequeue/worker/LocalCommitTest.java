package io.byssus.mergequeue.worker;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
final class LocalCommitTest {
  @TempDir private Path folder;

  @Test
  void onlyAFullCloneWithTheCommitHasItsHistory() throws Exception {
    SharedRepository shared = new SharedRepository(folder.resolve("shared"));
    String head = shared.commit("main", shared.commit("main", "", "One", "a=1"), "Two", "a=2");
    new Git(folder).get("clone", "--depth=1", shared.folder.toUri().toString(), "clone");
    Path clone = folder.resolve("clone");
    LocalCommit commit = LocalCommit.of(clone, head);
    assertFalse(commit.hasHistory(clone));
    assertFalse(commit.hasHistory(folder));

    new Git(clone).get("fetch", "--unshallow");
    assertTrue(commit.hasHistory(clone));
    assertFalse(
        LocalCommit.of(clone, shared.commit("main", head, "Three", "a=3")).hasHistory(clone));
  }
}
