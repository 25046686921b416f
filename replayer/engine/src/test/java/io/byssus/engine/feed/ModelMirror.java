package io.byssus.engine.feed;

import java.util.ArrayList;
import java.util.List;

/**
 * The namespace that mirrors one table: the higher version wins, of equal ones a delete. One
 * replica lags.
 */
final class ModelMirror {
  /** A row from a position of the log on. Revision 0: deleted. */
  record Cell(int position, long version, int revision) {}

  private static final Cell ABSENT = new Cell(0, 0, 0);

  private final List<List<Cell>> rows = new ArrayList<>();
  private int end;
  private int lagging;

  ModelMirror() {
    for (int key = 0; key <= ModelDatabase.KEYS; key++) {
      rows.add(new ArrayList<>(List.of(ABSENT)));
    }
  }

  /** Whether the write changed the row. */
  boolean write(int key, long version, int revision, boolean versioned, boolean remembers) {
    end++;
    Cell last = get(key);
    boolean wins =
        !versioned
            || version > last.version
            || (version == last.version && revision == 0 && last.revision != 0);
    if (wins) {
      rows.get(key).add(new Cell(end, revision == 0 && !remembers ? 0 : version, revision));
    }
    return wins && revision != last.revision;
  }

  Cell get(int key) {
    List<Cell> cells = rows.get(key);
    return cells.get(cells.size() - 1);
  }

  /** As an EVENTUAL read may see it. */
  Cell getStale(int key) {
    List<Cell> cells = rows.get(key);
    int i = cells.size() - 1;
    while (cells.get(i).position > lagging) {
      i--;
    }
    return cells.get(i);
  }

  void replicate(int by) {
    lagging = Math.min(end, lagging + by);
  }
}
