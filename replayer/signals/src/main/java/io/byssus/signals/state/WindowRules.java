package io.byssus.signals.state;

import io.byssus.signals.spec.SessionSpec;
import io.byssus.signals.state.Section.Entry;
import java.util.ArrayList;
import java.util.List;

/** Windows of a fixed size, each beginning one step after the previous one. */
final class WindowRules extends SummaryRules {
  private final long sizeMs;
  private final long stepMs;

  WindowRules(SessionSpec spec) {
    this(spec, spec.windows().orElseThrow());
  }

  private WindowRules(SessionSpec spec, SessionSpec.Windows windows) {
    super(spec, 0, windows.size().toMillis());
    this.sizeMs = windows.size().toMillis();
    this.stepMs = windows.step().toMillis();
  }

  @Override
  List<Summary> summariesAt(KeyState state, long timeMs, boolean create, Step step) {
    List<Summary> windows = new ArrayList<>();
    long lastStartMs = Math.floorDiv(timeMs, stepMs) * stepMs;
    for (long startMs = lastStartMs; startMs + sizeMs > timeMs; startMs -= stepMs) {
      Summary window = get(state, Keys.of(startMs));
      if (window != null) {
        windows.add(window);
      } else if (create) {
        windows.add(create(state, startMs, startMs + sizeMs));
      }
    }
    return windows;
  }

  @Override
  void withdraw(KeyState state, long forgottenMs, Step step) {
    for (Entry entry : state.section(SUMMARIES).range(Keys.of(forgottenMs - sizeMs), Keys.LAST)) {
      step.delete(row(state, read(state, entry)));
    }
  }
}
