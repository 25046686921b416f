package io.byssus.systemtests.hosts;

import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Formats what the load observed since a fault began. */
final class OutageReport {
  private static final int MAX_DETAIL_LENGTH = 600;

  private OutageReport() {}

  /** Returns a line for each function, and one for each change in the findings and errors. */
  static String since(long begin, CallLog log) {
    StringBuilder text = new StringBuilder();
    for (Function function : Function.MEASURED) {
      List<Call> calls = log.of(function).stream().filter(call -> call.end() > begin).toList();
      text.append(outage(function, calls, begin));
    }
    for (Function function : List.of(Function.STATUS, Function.DESCRIBE)) {
      String previous = null;
      for (Call call : ended(log.of(function), begin)) {
        String detail = call.detail();
        if (!detail.equals(previous)) {
          text.append(
              String.format(
                  Locale.ROOT,
                  "  %s at %.0f s: %s%s%n",
                  function,
                  (call.end() - begin) / 1e3,
                  call.succeeded() ? "" : call.outcome() + ": ",
                  detail.substring(0, Math.min(detail.length(), MAX_DETAIL_LENGTH))));
        }
        previous = detail;
      }
    }
    return text.toString();
  }

  private static List<Call> ended(List<Call> calls, long begin) {
    return calls.stream()
        .filter(call -> !call.isOpen() && call.end() > begin)
        .sorted(Comparator.comparingLong(Call::end))
        .toList();
  }

  /** The outage is the time during which a call was open that failed or was late. */
  private static String outage(Function function, List<Call> calls, long begin) {
    List<Call> bad = calls.stream().filter(Call::lateOrFailed).toList();
    BitSet millis = new BitSet();
    Map<String, Integer> outcomes = new TreeMap<>();
    for (Call call : bad) {
      millis.set((int) Math.max(0, call.start() - begin), (int) (call.end() - begin));
      if (!call.succeeded()) {
        outcomes.merge(call.outcome(), 1, Integer::sum);
      }
    }
    return String.format(
        Locale.ROOT,
        "  %-12s outage %5.1f s, until %5.1f s; longest %5.1f s; %d of %d late or failed%s%n",
        function,
        millis.cardinality() / 1e3,
        millis.length() / 1e3,
        calls.stream().mapToLong(call -> call.end() - call.start()).max().orElse(0) / 1e3,
        bad.size(),
        calls.size(),
        outcomes.isEmpty() ? "" : " " + outcomes);
  }
}
