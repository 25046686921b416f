package io.byssus.bench.inner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.Operation;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.BenchmarkList;
import org.openjdk.jmh.runner.BenchmarkListEntry;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.format.OutputFormatFactory;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import org.openjdk.jmh.runner.options.VerboseMode;

/** Every benchmark runs once, for a moment, in this JVM. */
class InnerLoopsTest {

  @BeforeAll
  static void mayRunBesideOthers() {
    // These figures are nobody's.
    System.setProperty("jmh.ignoreLock", "true");
  }

  @Test
  @Tag("slow")
  void everyBenchmarkRunsAndHasAFigure() throws Exception {
    var once = new CommandLineOptions("-f 0 -wi 0 -i 1 -r 2ms -foe true -v SILENT".split(" "));
    Collection<RunResult> results = new Runner(once).run();
    var silent = OutputFormatFactory.createFormatInstance(System.out, VerboseMode.SILENT);
    assertEquals(
        BenchmarkList.defaultList().getAll(silent, List.of()).stream()
            .map(BenchmarkListEntry::getUsername)
            .collect(Collectors.toSet()),
        results.stream()
            .map(result -> result.getParams().getBenchmark())
            .collect(Collectors.toSet()));
    assertEquals(
        EnumSet.allOf(RecordKind.class),
        results.stream()
            .filter(result -> result.getParams().getBenchmark().endsWith("ApplyBenchmark.apply"))
            .map(result -> RecordKind.valueOf(result.getParams().getParam("kind")))
            .collect(Collectors.toSet()));
    for (RunResult result : results) {
      assertTrue(result.getPrimaryResult().getScore() > 0, result::toString);
    }
  }

  @Test
  void everyKindOfRecordAndOfActionOfTheLogIsAmongThoseApplied() throws Exception {
    // LOAD_FILES needs an object store, and the case load measures it.
    Set<LogRecord.BodyCase> bodies =
        EnumSet.of(LogRecord.BodyCase.BODY_NOT_SET, LogRecord.BodyCase.LOAD_FILES);
    Set<Operation.ActionCase> actions = EnumSet.of(Operation.ActionCase.ACTION_NOT_SET);
    ShardLog log = new ShardLog(1);
    ByteString some = ByteString.copyFromUtf8("some");
    for (RecordKind kind : RecordKind.values()) {
      LogRecord record = LogRecord.parseFrom(kind.next(log, 0, some, some).bytes());
      bodies.add(record.getBodyCase());
      for (Operation operation : record.getWrite().getOperationsList()) {
        actions.add(operation.getActionCase());
      }
    }
    assertEquals(EnumSet.allOf(LogRecord.BodyCase.class), bodies);
    assertEquals(EnumSet.allOf(Operation.ActionCase.class), actions);
  }
}
