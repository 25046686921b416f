package io.byssus.systemtests.hosts;

import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Formats what the load observed since a fault began. */
final class OutageReport {
  /** Separates the findings in the result of a call. */
  static final String SEPARATOR = " | ";

  private static final int MAX_FINDING_LENGTH = 300;

  private OutageReport() {}

  /** Returns a line for each function, and one for each change in the findings and errors. */
  static String since(long begin, CallLog log) {
    StringBuilder text = new StringBuilder();
    for (Function function : Function.MEASURED) {
      List<Call> calls = log.of(function).stream().filter(call -> call.end() > begin).toList();
      text.append(outage(function, calls, begin));
    }
    return text + changes(Function.STATUS, log, begin) + changes(Function.DESCRIBE, log, begin);
  }

  /** Returns a line for each finding when it appears (+) and when it disappears (-). */
  private static String changes(Function function, CallLog log, long begin) {
    StringBuilder text = new StringBuilder();
    List<String> previous = List.of();
    for (Call call : ended(log.of(function), begin)) {
      List<String> current = findings(call);
      String prefix = "  " + function + " at " + Math.round((call.end() - begin) / 1e3) + " s: ";
      for (String finding : previous) {
        if (!current.contains(finding)) {
          text.append(prefix + "- " + finding + "\n");
        }
      }
      for (String finding : current) {
        if (!previous.contains(finding)) {
          text.append(prefix + "+ " + finding + "\n");
        }
      }
      previous = current;
    }
    return text.toString();
  }

  /** Removes timestamps, which would make every repetition of a finding a change. */
  private static List<String> findings(Call call) {
    String all = call.succeeded() ? call.detail() : call.outcome() + ": " + call.detail();
    return Stream.of(all.replaceAll("\\d{9,}", "N").split(Pattern.quote(SEPARATOR), -1))
        .filter(finding -> !finding.isEmpty())
        .map(finding -> finding.substring(0, Math.min(finding.length(), MAX_FINDING_LENGTH)))
        .toList();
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
