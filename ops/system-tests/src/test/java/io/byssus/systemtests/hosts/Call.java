package io.byssus.systemtests.hosts;

/**
 * One call of the load. Times are those of {@link CallLog#now()}.
 *
 * @param end the current time if the call is open
 * @param outcome {@link #OK}, {@link #OPEN}, or the kind of failure
 * @param detail the result, or the failure's message
 */
record Call(Function function, long start, long end, String outcome, String detail) {
  static final String OK = "ok";
  static final String OPEN = "open";

  boolean succeeded() {
    return outcome.equals(OK);
  }

  boolean isOpen() {
    return outcome.equals(OPEN);
  }

  boolean failed() {
    return !succeeded() && !isOpen();
  }

  boolean lateOrFailed() {
    return failed() || end - start > function.limit().toMillis();
  }
}
