package io.byssus.cli.text;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.patch.Patch;
import java.util.List;

/** How two texts differ, in the unified format of {@code diff -u}. */
public final class TextDiff {
  private static final int CONTEXT = 3;

  private TextDiff() {}

  /** The lines of the diff; none if the texts are equal. */
  public static List<String> of(String nameBefore, String before, String nameAfter, String after) {
    List<String> lines = before.lines().toList();
    Patch<String> patch = DiffUtils.diff(lines, after.lines().toList());
    return UnifiedDiffUtils.generateUnifiedDiff(nameBefore, nameAfter, lines, patch, CONTEXT)
        .stream()
        // The library starts the range of an empty text at line 1; diff and patch use 0.
        .map(line -> line.startsWith("@@") ? line.replaceAll("([-+])1,0 ", "$10,0 ") : line)
        .toList();
  }
}
