package io.byssus.signals.state;

import io.byssus.engine.streams.Keys;
import io.byssus.signals.spec.SessionSpec;
import io.byssus.signals.spec.Windows;
import io.byssus.signals.state.Section.Entry;
import java.util.ArrayList;
import java.util.List;

/** A summary for each of the {@link Windows} that has an event. */
final class WindowRules extends SummaryRules {
  private final Windows layout;

  WindowRules(SessionSpec spec) {
    super(spec, 0, spec.windows().orElseThrow().maxSize().toMillis());
    this.layout = spec.windows().orElseThrow();
  }

  @Override
  List<Summary> summariesAt(KeyState state, long timeMs, boolean create, Step step) {
    List<Summary> windows = new ArrayList<>();
    for (Windows.Window span : layout.containing(timeMs)) {
      Summary window = get(state, Keys.of(span.startMs()));
      if (window != null) {
        windows.add(window);
      } else if (create) {
        windows.add(create(state, span.startMs(), span.endMs()));
      }
    }
    return windows;
  }

  @Override
  void withdraw(KeyState state, long forgottenMs, Step step) {
    long firstMs = layout.current(forgottenMs).startMs();
    for (Entry entry : state.section(SUMMARIES).range(Keys.of(firstMs), Keys.LAST)) {
      step.delete(row(state, read(state, entry)));
    }
  }
}
