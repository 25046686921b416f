package io.byssus.views.pipeline;

import io.byssus.views.spec.ViewNames;
import io.byssus.views.spec.ViewResources;
import io.byssus.views.spec.ViewSource;
import io.byssus.views.spec.ViewSpec;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * A caller that awaits the stages of {@link ViewResources}. Afterwards, no served document may show
 * a row that had been replaced or deleted when the wait began.
 */
final class ModelWait {
  private static final ViewNames NAMES = new ViewNames("model", "view", 1);

  private final Iterator<ModelTopic<?>> stages;
  private final Set<Long> outdated;
  private ModelTopic<?> awaited;
  private int[] ends;

  /** Starts a wait. {@code outdated} has the revisions that the database no longer contains. */
  ModelWait(ViewModel model, Set<Long> outdated) {
    this.outdated = outdated;
    ViewSpec spec = model.view.spec();
    List<ViewSource> sources =
        ViewSource.of(NAMES, spec, Map.of(spec.root().input(), 1), (input, number) -> false);
    Map<String, ModelTopic<?>> topics =
        Map.of(
            sources.get(0).indexers(),
            model.changes,
            NAMES.pagers(),
            model.pages,
            NAMES.workers(),
            model.notifications,
            NAMES.sink(),
            model.results);
    Stream<ModelTopic<?>> all =
        ViewResources.stages(spec, sources, sources, topic -> List.of(new TopicPartition(topic, 0)))
            .stream()
            .map(stage -> topics.get(stage.group()));
    stages = (model.keeps(ViewRule.WAIT_EACH_LEVEL) ? all : all.distinct()).iterator();
    next();
  }

  private void next() {
    awaited = stages.next();
    ends = awaited.partitions.stream().mapToInt(List::size).toArray();
  }

  /** Passes the stages that are done, and returns whether the wait has ended. */
  boolean advance() {
    while (IntStream.range(0, ends.length).allMatch(p -> awaited.committed[p] >= ends[p])) {
      if (!stages.hasNext()) {
        return true;
      }
      next();
    }
    return false;
  }

  /** Whether a document, or a part of one, has an outdated row. */
  boolean isStale(Object json) {
    if (json instanceof Map<?, ?> row) {
      return outdated.contains((Long) row.get("revision"))
          || row.values().stream().anyMatch(this::isStale);
    }
    return json instanceof List<?> rows && rows.stream().anyMatch(this::isStale);
  }
}
