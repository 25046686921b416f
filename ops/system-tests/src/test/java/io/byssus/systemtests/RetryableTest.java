package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

final class RetryableTest {
  @Test
  void transientErrorsAreFoundAlsoIfWrapped() {
    assertTrue(Retryable.isTransient(error(ErrorCode.DEADLINE_PASSED)));
    assertTrue(Retryable.isTransient(new CompletionException(error(ErrorCode.NO_REPLICA))));
    assertTrue(Retryable.isTransient(new KafkaException(new TimeoutException())));
  }

  @Test
  void anAbsentResultIsAcceptedOnlyOnRequest() {
    for (Exception absent :
        List.of(error(ErrorCode.NAMESPACE_NOT_FOUND), new NoSuchElementException())) {
      assertFalse(Retryable.isTransient(absent));
      assertTrue(Retryable.isTransientOrAbsent(absent));
    }
  }

  @Test
  void faultsAreNeverIgnoredWhateverTheirCause() {
    for (Throwable fault :
        List.of(
            new ByssusException(ErrorCode.INTERNAL_FAULT, "fault", new TimeoutException()),
            error(ErrorCode.SESSION_LOST),
            new NullPointerException(),
            new AssertionError())) {
      assertFalse(Retryable.isTransientOrAbsent(fault), fault::toString);
    }
  }

  private static ByssusException error(ErrorCode code) {
    return new ByssusException(code, "planted");
  }
}
