package io.byssus.systemtests.hosts;

import io.byssus.client.ByssusClientException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/** Records all calls in the order of their start, and decides what has resumed. Thread-safe. */
final class CallLog {
  private static final Duration PROMPT_PERIOD = Duration.ofSeconds(10);

  /** As many as there are registers, so that the calls reach several shards. */
  private static final int SUCCESSES_IN_A_ROW = KeyValueLoad.REGISTERS;

  private final long originNanos = System.nanoTime();
  private final long originMillis = System.currentTimeMillis();
  private final List<Call> calls = new ArrayList<>();

  /** Milliseconds since the epoch, as in the processes' logs, but monotonic. */
  long now() {
    return originMillis + (System.nanoTime() - originNanos) / 1_000_000;
  }

  /** Records the start of a call. The returned task makes the call and records its end. */
  synchronized Runnable begin(Function function, Callable<?> call) {
    int index = calls.size();
    long start = now();
    calls.add(new Call(function, start, start, Call.OPEN, ""));
    return () -> {
      String outcome = Call.OK;
      String detail;
      try {
        detail = String.valueOf(call.call());
      } catch (Exception e) {
        outcome =
            e.getClass().getSimpleName()
                + (e instanceof ByssusClientException known ? " " + known.code() : "");
        detail = String.valueOf(e.getMessage());
      }
      end(index, new Call(function, start, now(), outcome, detail.replaceAll("\\s", " ")));
    };
  }

  private synchronized void end(int index, Call ended) {
    calls.set(index, ended);
  }

  synchronized List<Call> of(Function function) {
    long now = now();
    return calls.stream()
        .filter(call -> call.function() == function)
        .map(call -> call.isOpen() ? new Call(function, call.start(), now, Call.OPEN, "") : call)
        .toList();
  }

  /** Returns the functions without a series of successful calls that began after a time. */
  List<String> notWorkingSince(long time) {
    return functionsWithout(
        own -> {
          int series = 0;
          for (Call call : own) {
            series = call.start() >= time && call.succeeded() ? series + 1 : 0;
            if (series == SUCCESSES_IN_A_ROW) {
              return true;
            }
          }
          return false;
        });
  }

  /** Returns the functions that were not prompt in the last 10 s, which must follow a time. */
  List<String> notPromptSince(long time) {
    long from = now() - PROMPT_PERIOD.toMillis();
    return functionsWithout(
        own -> {
          List<Call> recent = own.stream().filter(call -> call.end() > from).toList();
          return from >= time
              && recent.stream().anyMatch(Call::succeeded)
              && recent.stream().noneMatch(Call::lateOrFailed);
        });
  }

  /** Returns the functions that have an open call. */
  synchronized List<String> open() {
    return calls.stream()
        .filter(Call::isOpen)
        .map(call -> call.function().toString())
        .distinct()
        .toList();
  }

  private List<String> functionsWithout(Predicate<List<Call>> condition) {
    return Function.MEASURED.stream()
        .filter(function -> !condition.test(of(function)))
        .map(Function::toString)
        .toList();
  }

  /** Writes one line for each call. */
  synchronized void write(Path file) throws IOException {
    Files.write(
        file,
        calls.stream()
            .map(
                c ->
                    "%s\t%s\t%s\t%s\t%s"
                        .formatted(c.function(), c.start(), c.end(), c.outcome(), c.detail()))
            .toList());
  }
}
