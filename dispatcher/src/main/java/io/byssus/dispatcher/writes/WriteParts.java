package io.byssus.dispatcher.writes;

import io.byssus.dispatcher.calls.DispatcherMetrics;
import io.byssus.dispatcher.calls.NamespaceResolver;
import io.byssus.dispatcher.calls.TestHooks;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.proto.log.v1.Write;
import io.byssus.runtime.quotas.QuotaGate;
import java.time.Clock;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * What the ways of all writes share, single ones and those of streams.
 *
 * @param quotas what may be done for callers
 * @param full where nothing more may be stored
 * @param clock what accept-until is counted from, which callers are told
 * @param nanoTime measures how long a write is under way
 * @param handOvers where records are handed to the log, which may block for about a second
 * @param sendings where results of streams are sent; never blocked
 */
record WriteParts(
    NamespaceResolver namespaces,
    QuotaGate quotas,
    FullNamespaces full,
    WriteRouter router,
    WriteBudget budget,
    DispatcherWriter writer,
    LogAppender appender,
    ShardTimes shardTimes,
    AppliedQuestions appliedQuestions,
    WriteAnswers answers,
    Clock clock,
    LongSupplier nanoTime,
    Executor handOvers,
    Executor sendings,
    TestHooks hooks) {

  /** That a write is one that the log's readers take, and that its namespace has room. */
  void check(Write write, boolean batch, NamespaceRules rules) {
    WriteChecks.check(write, batch, rules);
    full.check(rules, write);
  }

  /** The parts amid what surrounds them. */
  static WriteParts of(Writes.Surroundings around) {
    DispatcherMetrics metrics = around.metrics();
    Clock clock = around.clock();
    DispatcherWriter writer = new DispatcherWriter(around.writerId(), clock);
    metrics.gauge("byssus.dispatcher.writes.waiting", writer, DispatcherWriter::waiting);
    WriteBudget budget = new WriteBudget(around.budgetBytes());
    metrics.gauge("byssus.dispatcher.writes.bytes", budget, WriteBudget::inHand);
    RulesAnnouncer announcer = new RulesAnnouncer();
    return new WriteParts(
        around.namespaces(),
        around.quotas(),
        around.full(),
        new WriteRouter(around.map(), around.lagging(), announcer, metrics),
        budget,
        writer,
        new LogAppender(around.logHost(), announcer, metrics),
        new ShardTimes(around.logHost(), around.reportedAgeMillis(), around.handOvers()),
        new AppliedQuestions(around.appliedQuestion()),
        new WriteAnswers(clock),
        clock,
        around.nanoTime(),
        around.handOvers(),
        around.sendings(),
        around.hooks());
  }
}
