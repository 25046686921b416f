package io.byssus.changes.dynamodb;

import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import software.amazon.awssdk.core.SdkResponse;
import software.amazon.awssdk.core.exception.SdkClientException;

/** Reads the server's clock, which also stamps stream records. The replayer's clock is not used. */
final class ServerTime {
  /** Allows for the difference between the clocks of DynamoDB's servers. */
  static final long MARGIN_SECONDS = 1;

  private ServerTime() {}

  /** The time of a response in seconds since 1970 UTC, rounded down. */
  static long of(SdkResponse response) {
    String date =
        response
            .sdkHttpResponse()
            .firstMatchingHeader("Date")
            .orElseThrow(() -> SdkClientException.create("the response has no Date header"));
    return ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME).toEpochSecond();
  }
}
