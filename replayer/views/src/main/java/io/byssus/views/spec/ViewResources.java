package io.byssus.views.spec;

import io.byssus.engine.GenerationResources;
import io.byssus.engine.OffsetBackup;
import io.byssus.engine.feed.NamespaceTarget;
import io.byssus.engine.feed.ResultTopics;
import io.byssus.runtime.kafka.TopicSpec;
import io.byssus.tables.TopicClock.Stage;
import io.byssus.tables.cuts.Mark;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * The topics, namespaces and stages of a generation. A caller that awaits the stages then reads no
 * document older than a change.
 */
public final class ViewResources {
  private ViewResources() {}

  /**
   * What a generation owns.
   *
   * @param marks whether its plan has marks
   */
  public static GenerationResources of(ViewNames names, ViewSpec spec, boolean marks) {
    List<TopicSpec> topics = new ArrayList<>();
    if (marks) {
      topics.add(Mark.topic(names.topics()));
    }
    topics.add(OffsetBackup.topic(names.application()));
    Consumer<String> partitioned =
        topic -> topics.add(new TopicSpec(topic, spec.partitions(), ResultTopics.SETTINGS));
    if (spec.hasPages()) {
      partitioned.accept(names.topics().topic(names.pages()));
    }
    partitioned.accept(names.notifications());
    partitioned.accept(names.topics().topic(names.documents()));
    List<String> state =
        spec.indexes().isEmpty()
            ? List.of(names.rowNamespace())
            : List.of(names.rowNamespace(), names.indexNamespace());
    return new GenerationResources(
        names.application(),
        topics,
        state.stream().map(NamespaceTarget::settings).toList(),
        List.of(names.documentNamespace()));
  }

  /**
   * How often the indexers and the pagers are awaited. The search for a row's documents misses a
   * row above it that another indexer is moving, and relies on that indexer to notify them. The
   * same can happen to that indexer's search, once for each level of joins. One more pass covers a
   * newer change of the same row, which a replaced indexer can store meanwhile.
   */
  private static int passes(ViewSpec spec) {
    return 2 + depth(spec.joins());
  }

  private static int depth(List<ViewJoin> joins) {
    return joins.stream().mapToInt(join -> 1 + depth(join.joins())).max().orElse(0);
  }

  /**
   * The stages from some sources' topics until documents and index entries are readable.
   *
   * @param first the sources whose changes are awaited
   * @param all all sources of the view
   * @param find returns the partitions of a topic
   */
  public static List<Stage> stages(
      ViewSpec spec,
      List<ViewSource> first,
      List<ViewSource> all,
      Function<String, List<TopicPartition>> find) {
    return Stream.concat(
            computing(spec, first, all, find).stream(),
            readable(spec, all.get(0).view(), find).stream())
        .toList();
  }

  /** The part of {@link #stages} that ends at the topic of the documents. */
  public static List<Stage> computing(
      ViewSpec spec,
      List<ViewSource> first,
      List<ViewSource> all,
      Function<String, List<TopicPartition>> find) {
    Map<String, List<TopicPartition>> known = new HashMap<>();
    Function<String, List<TopicPartition>> cached = topic -> known.computeIfAbsent(topic, find);
    ViewNames view = all.get(0).view();
    List<Stage> stages = new ArrayList<>();
    for (int pass = 0; pass < passes(spec); pass++) {
      (pass == 0 ? first : all).forEach(source -> stages.addAll(source.indexing(cached)));
      paging(all.get(0), cached).ifPresent(stages::add);
    }
    stages.add(building(view, cached));
    return stages;
  }

  /** The stages from the topic of the documents until they and their index entries are readable. */
  public static List<Stage> readable(
      ViewSpec spec, ViewNames view, Function<String, List<TopicPartition>> find) {
    return Stream.concat(Stream.of(storing(view, find)), index(spec, view, find).stream()).toList();
  }

  /** A single pass, for measurements: the lag of one source must not count for the others. */
  public static List<Stage> singlePass(
      ViewSpec spec, ViewSource source, Function<String, List<TopicPartition>> find) {
    return Stream.concat(source.stages(find).stream(), index(spec, source.view(), find).stream())
        .toList();
  }

  /** The stage that maintains a view's indexes, if it has any. */
  private static Optional<Stage> index(
      ViewSpec spec, ViewNames view, Function<String, List<TopicPartition>> find) {
    return spec.indexes().isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Stage(view.indexGroup(), find.apply(view.topics().topic(view.documents()))));
  }

  static Optional<Stage> paging(ViewSource source, Function<String, List<TopicPartition>> find) {
    ViewNames view = source.view();
    return source.paged()
        ? Optional.of(new Stage(view.pagers(), find.apply(view.topics().topic(view.pages()))))
        : Optional.empty();
  }

  static List<Stage> serving(ViewNames view, Function<String, List<TopicPartition>> find) {
    return List.of(building(view, find), storing(view, find));
  }

  private static Stage building(ViewNames view, Function<String, List<TopicPartition>> find) {
    return new Stage(view.workers(), find.apply(view.notifications()));
  }

  private static Stage storing(ViewNames view, Function<String, List<TopicPartition>> find) {
    return new Stage(view.sink(), find.apply(view.topics().topic(view.documents())));
  }
}
