package io.byssus.views.verify;

import com.google.common.collect.Lists;
import io.byssus.client.Namespace;
import io.byssus.definitions.family.OperationTask;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.keys.RowKey;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.TopicClock;
import io.byssus.tables.TopicClock.Stage;
import io.byssus.views.pipeline.DocumentBuilder;
import io.byssus.views.rows.KeyScan;
import io.byssus.views.rows.StoredRows;
import io.byssus.views.run.NotificationSender;
import io.byssus.views.run.NotificationThrottle;
import io.byssus.views.run.ViewInputs;
import io.byssus.views.spec.ViewNames;
import io.byssus.views.spec.ViewResources;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Computes documents anew, compares them with those that are served, and repairs them. */
public final class ViewVerification {
  /** The kind of operation. */
  public static final String KIND = "verify";

  private static final int ALL = 100;
  private static final int MOST_NAMED = 20;

  /** So many are judged together, which takes a wait for the pipeline. */
  private static final int MOST_SUSPECTS = 50_000;

  private static final int REPAIRED_AT_ONCE = NotificationThrottle.BATCH;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final OperationTask task;
  private final ReplayerContext context;
  private final ViewNames names;
  private final ViewInputs inputs;
  private final Topics topics;
  private final int sample;
  private final Set<RowKey> suspects = new LinkedHashSet<>();
  private final List<String> named = new ArrayList<>();
  private long compared;
  private long differing;
  private long repaired;

  private ViewVerification(
      OperationTask task, RunnableGeneration generation, ReplayerContext context, Topics topics) {
    this.task = task;
    this.context = context;

    this.inputs = ViewInputs.of(generation, context);
    this.names = inputs.names();
    this.topics = topics;
    String percent = task.arguments().getOrDefault("sample", "" + ALL);
    if (!percent.matches("[1-9][0-9]?|100")) {
      throw new IllegalArgumentException("sample: must be 1 to 100 percent");
    }
    this.sample = Integer.parseInt(percent);
  }

  /** Returns what came of it, for people. */
  public static String run(
      OperationTask task, RunnableGeneration generation, ReplayerContext context)
      throws InterruptedException {
    try (Topics topics = context.kafka().topics(context.clusterName())) {
      return new ViewVerification(task, generation, context, topics).run();
    } catch (RuntimeException e) {
      if (Thread.interrupted()) {
        // Not a failure: another replayer begins it anew.
        throw (InterruptedException) new InterruptedException().initCause(e);
      }
      throw e;
    }
  }

  private String run() {
    Namespace rows = context.client().namespace(names.rowNamespace());
    Namespace served = context.client().namespace(names.documentNamespace());
    try (StoredRows store = new StoredRows(rows, () -> true)) {
      var builder = new DocumentBuilder(inputs.plan(), store, inputs.template(context));
      var check = new DocumentCheck(builder, served, () -> await(this::arrival));
      KeyScan.documents(served, ids -> compare(check, sampled(ids)));
      // A row without a document counts only if the filter does not explain that.
      KeyScan.roots(rows, ids -> compare(check, check.suspects(check.absent(sampled(ids)))));
      judge(check);
    }
    return compared
        + " documents compared, "
        + differing
        + " differ"
        + (named.isEmpty() ? "" : ": " + String.join(", ", named))
        + (differing > named.size() ? ", …" : "")
        + (differing > 0 && repairs() ? "\n" + repaired + " repaired" : "");
  }

  private boolean repairs() {
    return task.arguments().containsKey("repair");
  }

  private List<RowKey> sampled(Set<RowKey> ids) {
    return ids.stream().filter(id -> Math.floorMod(id.hashCode(), ALL) < sample).toList();
  }

  private void compare(DocumentCheck check, Collection<RowKey> ids) {
    suspects.addAll(check.suspects(ids));
    compared += ids.size();
    report("comparing");
    if (suspects.size() >= MOST_SUSPECTS) {
      judge(check);
    }
  }

  private void judge(DocumentCheck check) {
    report("waiting for the view to process recent changes");
    List<RowKey> wrong = List.copyOf(check.wrong(suspects));
    suspects.clear();
    differing += wrong.size();
    for (RowKey id : wrong.subList(0, Math.min(wrong.size(), MOST_NAMED - named.size()))) {
      named.add(
          id.sortKey().isEmpty() ? id.partitionKey() : id.partitionKey() + "/" + id.sortKey());
    }
    if (repairs() && !wrong.isEmpty()) {
      report("repairing");
      repair(wrong);
      repaired += wrong.size() - check.wrong(wrong).size();
    }
    report("comparing");
  }

  private void repair(List<RowKey> wrong) {
    var throttle = new NotificationThrottle(topics, names, inputs.partitions());
    try (var sender = new NotificationSender(context.kafka(), names, inputs.partitions())) {
      for (List<RowKey> some : Lists.partition(wrong, REPAIRED_AT_ONCE)) {
        sender.force(some);
        await(() -> throttle.sent(REPAIRED_AT_ONCE));
      }
    }
  }

  private void arrival() throws InterruptedException {
    List<Stage> stages =
        ViewResources.stages(inputs.spec(), inputs.sources(), inputs.sources(), topics::partitions);
    var time = new TopicClock(topics, context.kafka(), Clock.systemUTC(), stages);
    Await.until(Await.FOREVER, POLL_INTERVAL, time::step);
  }

  private interface KafkaWait {
    void run() throws InterruptedException;
  }

  private static void await(KafkaWait wait) {
    try {
      wait.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the verification was interrupted", e);
    }
  }

  private void report(String step) {
    task.progress()
        .accept(
            OperationProgress.newBuilder()
                .setDone(compared)
                .setUnit("documents")
                .setStep(step)
                .setProblems(differing - repaired)
                .build());
  }
}
