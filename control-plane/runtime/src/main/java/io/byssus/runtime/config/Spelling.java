package io.byssus.runtime.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Guesses which name was meant by one that is not known. */
public final class Spelling {
  private static final int MOST_EDITS = 3;

  private Spelling() {}

  /** The known name fewest edits away; empty where none is near. */
  public static Optional<String> nearest(String word, Collection<String> known) {
    int limit = Math.min(MOST_EDITS, Math.max(1, word.length() / 3));
    return known.stream()
        // Others are not near, and long ones would take their time.
        .filter(name -> Math.abs(name.length() - word.length()) <= limit)
        .filter(name -> edits(word, name) <= limit)
        .min(Comparator.comparingInt(name -> edits(word, name)));
  }

  /** Characters that are missing, too many or wrong, and neighbours that changed places. */
  private static int edits(String a, String b) {
    int[][] edits = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        if (i == 0 || j == 0) {
          edits[i][j] = i + j;
          continue;
        }
        int wrong = a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1;
        int least = Math.min(edits[i - 1][j], edits[i][j - 1]) + 1;
        edits[i][j] = Math.min(least, edits[i - 1][j - 1] + wrong);
        if (i > 1
            && j > 1
            && a.charAt(i - 1) == b.charAt(j - 2)
            && a.charAt(i - 2) == b.charAt(j - 1)) {
          edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
        }
      }
    }
    return edits[a.length()][b.length()];
  }
}
