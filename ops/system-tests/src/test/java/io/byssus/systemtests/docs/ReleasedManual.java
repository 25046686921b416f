package io.byssus.systemtests.docs;

import io.byssus.systemtests.ReleasedBuild;
import java.nio.file.Path;

/** The manual that programs may follow. What it shows changes only with a line in the changelog. */
final class ReleasedManual {
  private static final String COMMIT = "e542dc98";

  private ReleasedManual() {}

  /** Writes the pages into a new folder, at their paths in the repository, and returns it. */
  static Path extract(Path folder) throws Exception {
    ReleasedBuild.extract(COMMIT, folder, "README.md", "ops/docs");
    return folder;
  }
}
