package io.byssus.sinks.verify;

import com.google.protobuf.ByteString;
import io.byssus.definitions.family.OperationTask;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.engine.verify.Differences;
import io.byssus.engine.verify.Mirror;
import io.byssus.engine.verify.TableComparison;
import io.byssus.engine.verify.TargetCopy;
import io.byssus.engine.verify.TargetMirror;
import io.byssus.engine.verify.TopicWindow;
import io.byssus.keys.TableName;
import io.byssus.model.Formats;
import io.byssus.model.Limits;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.runtime.kafka.Topics;
import io.byssus.sinks.SinkGeneration;
import io.byssus.sinks.SinkNames;
import io.byssus.sinks.SinkSpec;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.LargeValues;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import io.byssus.tables.TablePatterns;
import io.byssus.tables.flow.SourceRows;
import io.byssus.tables.flow.TableFlow;
import io.byssus.tables.origin.DatabaseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The operation that compares the tables of a sink with their mirrors. */
public final class Verification {
  /** The operation's kind. */
  public static final String KIND = "verify";

  /** Which tables: patterns with commas between them; by default all of the sink's. */
  static final String TABLES = "tables";

  /** Whether what differs is read anew from the database: true or false. */
  static final String REPAIR = "repair";

  private final OperationTask task;
  private final RunnableGeneration sink;
  private final ReplayerContext context;
  private final ChangeTopics topics;
  private final SinkNames places;
  private final List<String> lines = new ArrayList<>();
  private long compared;
  private long differing;
  private long left;
  private OperationProgress progress = OperationProgress.newBuilder().setUnit("rows").build();

  private Verification(OperationTask task, RunnableGeneration sink, ReplayerContext context) {
    this.task = task;
    this.sink = sink;
    this.context = context;
    this.places = SinkNames.of(sink, context);
    this.topics = ChangeTopics.of(context.clusterName(), spec().from().name(), source());
  }

  /**
   * Compares a sink's mirrors with their tables; returns what came of it, for people.
   *
   * @throws IllegalStateException where it cannot be done; names the next step
   * @throws InterruptedException where it was given up
   */
  public static String run(OperationTask task, RunnableGeneration sink, ReplayerContext context)
      throws InterruptedException {
    try {
      return new Verification(task, sink, context).run();
    } catch (RuntimeException e) {
      // Kafka's and the cluster's clients have exceptions of their own for it.
      if (Thread.interrupted()) {
        throw (InterruptedException)
            new InterruptedException("the verification was interrupted").initCause(e);
      }
      throw e;
    } catch (DatabaseException e) {
      throw new IllegalStateException(
          "failed to read from the source database: " + e.getMessage(), e);
    }
  }

  private SinkSpec spec() {
    return (SinkSpec) sink.spec();
  }

  private int source() {
    return sink.inputs().get(spec().from());
  }

  private String run() throws DatabaseException, InterruptedException {
    spec()
        .whyUnverifiable()
        .ifPresent(
            why -> {
              throw new IllegalStateException("this sink cannot be verified, because " + why);
            });
    if (spec().derived().isPresent()) {
      compareWithView();
      return result(1);
    }
    ChangeSourceSpec database =
        task.generations().stream()
            .filter(generation -> generation.number() == source())
            .map(generation -> (ChangeSourceSpec) generation.spec())
            .findFirst()
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "this replayer does not have the definition of the sink's change source"));
    List<TableName> tables = tables(database);
    try (SourceRows rows =
        TableFlow.family(spec().from())
            .tables(spec().from().name(), database, context)
            .orElseThrow()) {
      for (TableName table : tables) {
        compare(table, rows);
      }
    }
    return result(tables.size());
  }

  /** The tables that have a topic. */
  private List<TableName> tables(ChangeSourceSpec database) throws InterruptedException {
    String wanted = task.arguments().getOrDefault(TABLES, "");
    var patterns = new TablePatterns(wanted.isEmpty() ? List.of() : List.of(wanted.split(",")));
    Set<String> all;
    try (Topics kafka = context.kafka().topics(context.clusterName())) {
      all = kafka.names();
    }
    List<TableName> tables =
        all.stream()
            .flatMap(topic -> topics.table(topic).stream())
            .filter(spec()::carries)
            .filter(table -> !database.skips(table))
            .filter(patterns::match)
            .sorted(Comparator.comparing(TableName::toString))
            .toList();
    if (tables.isEmpty()) {
      throw new IllegalStateException(
          wanted.isEmpty()
              ? "the sink has no tables yet; 'byssus describe' shows its status"
              : "no table of this sink matches '" + wanted + "'; name tables as DATABASE.TABLE");
    }
    patterns
        .unmatched(tables, sink.definition().toString())
        .forEach(warning -> lines.add("warning: " + warning));
    return tables;
  }

  private void compareWithView() throws DatabaseException, InterruptedException {
    var view = TableGeneration.fetch(context.controlPlane(), spec().from(), source());
    TableName table = TableInput.derived(spec().from()).table();
    step("comparing " + spec().from());
    try (var documents = new ViewDocuments(view, places.group(), context);
        TargetCopy copy = openCopy(table, documents::keyNames)) {
      Differences found =
          new TableComparison(
                  table,
                  documents,
                  new TargetMirror(copy, UnaryOperator.identity()),
                  documents,
                  repair(table).map(any -> documents::writeAgain),
                  now -> report(now.compared(), now.left()))
              .run()
              .orElseThrow();
      compared = found.compared();
      left = found.left();
      differing = found.count();
      lines.addAll(found.lines(spec().from().toString()));
    }
  }

  private void compare(TableName table, SourceRows rows)
      throws DatabaseException, InterruptedException {
    try (TargetCopy copy = openCopy(table, rows::keyNames)) {
      compare(table, rows, new TargetMirror(copy, row -> published(row, rows)));
    }
  }

  private ByteString published(ByteString row, SourceRows rows) {
    return row.size() > Limits.MAX_VALUE_BYTES
            && context.format().getAsInt() >= Formats.LARGE_VALUES
        ? ByteString.copyFrom(
            LargeValues.fit(row.toByteArray(), Limits.MAX_VALUE_BYTES, rows.keyNames()))
        : row;
  }

  private TargetCopy openCopy(TableName table, Supplier<List<String>> keyNames) {
    return spec()
        .target()
        .copies()
        .orElseThrow()
        .open(SinkGeneration.of(sink, context), source(), table, keyNames);
  }

  private void compare(TableName table, SourceRows rows, Mirror mirror)
      throws DatabaseException, InterruptedException {
    step("comparing " + table);
    long before = compared;
    long differedBefore = left;
    try (TopicWindow window =
        new TopicWindow(
            context.kafka(),
            topics,
            table,
            places.group(),
            waits -> step("comparing " + table + ", " + waits))) {
      Optional<Differences> found =
          new TableComparison(
                  table,
                  rows,
                  mirror,
                  window,
                  repair(table),
                  now -> report(before + now.compared(), differedBefore + now.left()))
              .run();
      found.ifPresentOrElse(
          differences -> {
            compared = before + differences.compared();
            left = differedBefore + differences.left();
            differing += differences.count();
            lines.addAll(
                differences.count() > 0 && isWithheld(table)
                    ? List.of(
                        table
                            + ": it is withheld, so its keys are not listed; 'byssus describe'"
                            + " shows the change source's error")
                    : differences.lines());
          },
          () -> lines.add(table + ": skipped, because the table is no longer in the database"));
    }
  }

  /** The key of a withheld table may be a hidden column under another name. */
  private boolean isWithheld(TableName table) {
    return context
        .client()
        .definitions()
        .get(spec().from().kind(), spec().from().name())
        .generations()
        .stream()
        .filter(generation -> generation.number() == source())
        .flatMap(generation -> generation.parts().stream())
        .anyMatch(
            part ->
                part.part().equals(table.toString())
                    && part.reason().equals(Reason.TABLE_WITHHELD.name()));
  }

  private Optional<TableComparison.Repair> repair(TableName table) {
    return Boolean.parseBoolean(task.arguments().getOrDefault(REPAIR, "false"))
        ? Optional.of(TableComparison.bySnapshots(context.kafka(), topics, table))
        : Optional.empty();
  }

  private void step(String now) {
    progress = progress.toBuilder().setStep(now).build();
    task.progress().accept(progress);
  }

  private void report(long rows, long problems) {
    progress = progress.toBuilder().setDone(rows).setProblems(problems).build();
    task.progress().accept(progress);
  }

  private String result(int tables) {
    report(compared, left);
    step("");
    String all =
        Differences.number(compared) + (tables == 1 ? " rows" : " rows of " + tables + " tables");
    String first;
    if (differing == 0) {
      first = all + " are equal to their mirror";
    } else if (left == 0) {
      first = all + " compared: " + Differences.number(differing) + " differed and were repaired";
    } else {
      first = all + " compared: " + Differences.number(left) + " differ";
    }
    lines.add(0, first);
    return String.join("\n", lines);
  }
}
