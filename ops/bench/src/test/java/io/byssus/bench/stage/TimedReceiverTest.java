package io.byssus.bench.stage;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.bench.ceilings.BarePoster;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class TimedReceiverTest {
  private static final Duration LATENCY = Duration.ofMillis(20);

  @Test
  void theRateIsAtMostConcurrencyDividedByLatencyEvenWithRepeatedRequests() throws Exception {
    var poster = new BarePoster(2);
    try (var receiver = new TimedReceiver(LATENCY, 2)) {
      for (int copies : List.of(1, 2)) {
        double rate =
            receiver.perSecond(
                6,
                (first, count) ->
                    poster.send(
                        IntStream.range(0, count * copies)
                            .mapToObj(i -> receiver.request(first + i / copies))
                            .toList()));
        assertTrue(rate > 0 && rate <= 100.0 / copies, () -> "got " + rate);
      }
    }
  }

  @Test
  void aRequestForAnEventThatWasNotWrittenFailsTheMeasurement() throws Exception {
    assertFails("matches no event", 1, receiver -> receiver.request(1));
  }

  @Test
  void aWrongSignatureFailsTheMeasurement() throws Exception {
    assertFails(
        "wrong signature",
        1,
        receiver ->
            HttpRequest.newBuilder(receiver.request(0), (name, value) -> true)
                .setHeader("webhook-id", "other")
                .build());
  }

  @Test
  void tooManyRequestsInFlightFailTheMeasurement() throws Exception {
    assertFails("more than 0 requests", 0, receiver -> receiver.request(0));
  }

  private static void assertFails(
      String expected, int concurrency, Function<TimedReceiver, HttpRequest> request)
      throws Exception {
    try (var receiver = new TimedReceiver(LATENCY, concurrency)) {
      TimedReceiver.Sender sender =
          (first, count) -> new BarePoster(1).send(List.of(request.apply(receiver)));
      var failure = assertThrows(IllegalStateException.class, () -> receiver.perSecond(1, sender));
      assertTrue(failure.getMessage().contains(expected), failure::getMessage);
    }
  }
}
