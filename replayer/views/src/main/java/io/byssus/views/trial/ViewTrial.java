package io.byssus.views.trial;

import com.google.protobuf.ByteString;
import io.byssus.client.views.DocumentFunction;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.TrialTask;
import io.byssus.keys.RowKey;
import io.byssus.model.Limits;
import io.byssus.proto.definitions.v1.TrialResult;
import io.byssus.proto.definitions.v1.TryDefinitionResponse;
import io.byssus.tables.SourceDatabases;
import io.byssus.tables.SourceWeights;
import io.byssus.tables.plan.InputTypes;
import io.byssus.tables.trial.TrialRows;
import io.byssus.views.index.IndexPlan;
import io.byssus.views.pipeline.DocumentBuilder;
import io.byssus.views.pipeline.DocumentTemplate;
import io.byssus.views.pipeline.DocumentType;
import io.byssus.views.pipeline.RowWeigher;
import io.byssus.views.pipeline.ViewLayout;
import io.byssus.views.pipeline.ViewPlan;
import io.byssus.views.plan.ViewCatalog;
import io.byssus.views.spec.ViewSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks a view against its tables as a first build does, and builds a few of its documents. */
public final class ViewTrial {
  private static final int SAMPLES = 3;

  /** Without keys, so many root rows are read, and so many of them joined, to find documents. */
  private static final int MAX_ROOTS = 1_000;

  private static final int MAX_JOINED = 50;

  private static final int MAX_RESPONSE_BYTES = 2 << 20;
  private static final int MAX_FAILURES = 20;
  private static final int MAX_FAILURE_LENGTH = 500;

  private final ViewPlan plan;
  private final TrialMirror mirror;
  private final DocumentBuilder builder;
  private final IndexPlan indexes;
  private final Set<String> failures = new LinkedHashSet<>();
  private final TryDefinitionResponse.Builder response = TryDefinitionResponse.newBuilder();
  private long responseBytes;

  private ViewTrial(
      ViewPlan plan, TrialMirror mirror, DocumentTemplate template, IndexPlan indexes) {
    this.indexes = indexes;
    this.plan = plan;
    this.mirror = mirror;
    this.builder = new DocumentBuilder(plan, mirror.store(), template, Optional.of(mirror::load));
    template.reportTo(failures::add);
  }

  /** See {@link io.byssus.definitions.family.Family#trial}. */
  public static TryDefinitionResponse run(TrialTask task, ReplayerContext context)
      throws IOException {
    var spec = (ViewSpec) task.generation().spec();
    var inputs = new InputTypes(task.generation(), context);
    SourceDatabases databases = inputs.databases().after(task.newInputs());
    ViewCatalog catalog = ViewCatalog.read(spec, databases);
    var types = catalog.types(inputs::results);
    ViewLayout layout = catalog.layout(task.yaml(), types);
    if (task.checkOnly()) {
      return TryDefinitionResponse.getDefaultInstance();
    }
    var plan = new ViewPlan(spec, layout);
    var function =
        spec.function().map(name -> context.classes().create(DocumentFunction.class, name));
    try (var rows = new TrialRows(task.generation().inputs(), databases, context);
        var weights = new SourceWeights(databases)) {
      var mirror = new TrialMirror(catalog, plan, rows, new RowWeigher(plan, weights::of));
      var indexes = new IndexPlan(spec.indexes(), Optional.of(DocumentType.of(spec, types)));
      var trial =
          new ViewTrial(plan, mirror, new DocumentTemplate(spec, function, layout), indexes);
      if (task.keys().isEmpty()) {
        trial.sample();
      } else {
        trial.build(
            task.keys().stream()
                .map(key -> new RowKey(key.getPartitionKey(), key.getSortKey()))
                .toList());
      }
      if (!plan.problem().isEmpty()) {
        trial.response.addWarnings(plan.problem());
      }
      return trial
          .response
          .addAllWarnings(catalog.warnings(layout))
          .addAllWarnings(rows.warnings())
          .build();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private void build(List<RowKey> keys) throws IOException {
    Map<RowKey, ByteString> roots = mirror.roots(keys);
    join(roots.keySet());
    for (RowKey key : keys) {
      add(build(key, Optional.ofNullable(roots.get(key))));
    }
  }

  /** Reads the rows of several documents together, because each change of table costs queries. */
  private void join(Collection<RowKey> roots) {
    builder.build(roots, discarded -> {});
  }

  private void sample() throws IOException {
    Set<RowKey> seen = new LinkedHashSet<>();
    int joined = 0;
    for (int limit : List.of(SAMPLES, MAX_ROOTS)) {
      var roots = mirror.firstRoots(limit).entrySet().iterator();
      while (roots.hasNext() && response.getResultsCount() < SAMPLES && joined < MAX_JOINED) {
        Map<RowKey, ByteString> batch = new LinkedHashMap<>();
        while (roots.hasNext() && batch.size() < SAMPLES - response.getResultsCount()) {
          var root = roots.next();
          if (seen.add(root.getKey())) {
            batch.put(root.getKey(), root.getValue());
            joined += plan.selects(root.getValue()) ? 1 : 0;
          }
        }
        join(batch.keySet());
        for (var root : batch.entrySet()) {
          TrialResult.Builder result = build(root.getKey(), Optional.of(root.getValue()));
          if (result.getBytes() > 0 || result.getFailuresCount() > 0) {
            add(result);
          }
        }
      }
      if (response.getResultsCount() == SAMPLES || seen.size() < limit) {
        break;
      }
    }
    if (response.getResultsCount() == 0) {
      response.addWarnings(
          seen.isEmpty()
              ? "the view's table has no rows"
              : String.format(
                  Locale.ROOT,
                  "none of the first %,d rows has a document; name a key",
                  seen.size()));
    }
  }

  private TrialResult.Builder build(RowKey key, Optional<ByteString> root) {
    TrialResult.Builder result = TrialResult.newBuilder();
    result.getKeyBuilder().setPartitionKey(key.partitionKey()).setSortKey(key.sortKey());
    if (root.isEmpty()) {
      return result.setOmitted("the view's table has no row with this key");
    }
    failures.clear();
    long filterFailures = plan.filterFailures();
    Optional<byte[]> document = Optional.empty();
    boolean selected = plan.selects(root.get());
    if (selected) {
      document = builder.build(List.of(key)).get(key);
    }
    if (plan.filterFailures() > filterFailures) {
      failures.add(plan.filterProblem());
    }
    document.map(indexes::omissions).ifPresent(failures::addAll);
    failures.stream()
        .limit(MAX_FAILURES)
        .map(
            text ->
                text.length() > MAX_FAILURE_LENGTH
                    ? text.substring(0, MAX_FAILURE_LENGTH) + "…"
                    : text)
        .forEach(result::addFailures);
    return document
        .map(json -> result.setBytes(json.length).setJsonBytes(ByteString.copyFrom(json)))
        .orElseGet(
            () -> result.setOmitted((selected ? "'having'" : "'where'") + " excludes the row"));
  }

  private void add(TrialResult.Builder result) {
    if (result.getBytes() > Limits.MAX_VALUE_BYTES) {
      result
          .clearJson()
          .setOmitted("the document exceeds 1 MiB, so an error would be served instead");
    } else if (responseBytes + result.getBytes() > MAX_RESPONSE_BYTES) {
      result.clearJson().setOmitted("the response is full; try this key alone");
    } else {
      responseBytes += result.getBytes();
    }
    response.addResults(result);
  }
}
