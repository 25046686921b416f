package io.byssus.testkit;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.opentest4j.TestAbortedException;

/**
 * Restricts Failsafe's single rerun of a failed test to failures that show no wrong result.
 *
 * <p>A failed assertion may have found lost or wrong data, and a randomised test would be rerun
 * with other input. The rerun of such a test fails at once with the first failure. Other failures,
 * such as a process that did not start in time, are rerun, and Failsafe lists the test as flaky.
 */
public final class RerunGuard
    implements BeforeAllCallback,
        BeforeEachCallback,
        InvocationInterceptor,
        AfterEachCallback,
        AfterAllCallback {
  // Static, because a rerun creates new extensions.
  private static final Map<String, Throwable> FINAL_FAILURES = new ConcurrentHashMap<>();

  private static final Namespace SEEDS = Namespace.create(RerunGuard.class);

  /** Called by the service loader. */
  public RerunGuard() {}

  @Override
  public void beforeAll(ExtensionContext context) {
    // Per class, because classes run concurrently. A nested class shares the flag.
    context.getStore(SEEDS).computeIfAbsent("drawn", key -> Seed.trackDraws());
    refuseRerun(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    refuseRerun(context);
  }

  @Override
  public void interceptDynamicTest(
      Invocation<Void> test, DynamicTestInvocationContext invocation, ExtensionContext context)
      throws Throwable {
    refuseRerun(context);
    try {
      test.proceed();
    } catch (Exception | AssertionError e) {
      record(context, e);
      throw e;
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    context.getExecutionException().ifPresent(failure -> record(context, failure));
  }

  @Override
  public void afterAll(ExtensionContext context) {
    afterEach(context);
  }

  private static void record(ExtensionContext context, Throwable failure) {
    AtomicBoolean drawn = context.getStore(SEEDS).get("drawn", AtomicBoolean.class);
    boolean randomised = drawn != null && drawn.get();
    if (!(failure instanceof TestAbortedException) && (randomised || hasAssertion(failure))) {
      FINAL_FAILURES.putIfAbsent(context.getUniqueId(), failure);
    }
  }

  private static void refuseRerun(ExtensionContext context) {
    Throwable first = FINAL_FAILURES.get(context.getUniqueId());
    if (first != null) {
      throw new AssertionError("Not rerun, because it may have found a wrong result", first);
    }
  }

  private static boolean hasAssertion(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof AssertionError) {
        return true;
      }
      for (Throwable suppressed : cause.getSuppressed()) {
        if (hasAssertion(suppressed)) {
          return true;
        }
      }
    }
    return false;
  }
}
