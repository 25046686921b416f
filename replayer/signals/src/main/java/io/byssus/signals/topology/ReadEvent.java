package io.byssus.signals.topology;

import java.util.Map;
import java.util.Optional;

/**
 * An event that counts.
 *
 * @param user whose it is
 * @param timeMs when it happened, milliseconds since 1970 UTC
 * @param id distinguishes it from others of the user and time
 * @param variables what expressions know of it
 * @param failure why its row cannot be evaluated; see {@link FailurePolicy}
 */
record ReadEvent(
    String user, long timeMs, String id, Map<String, Object> variables, Optional<String> failure) {
  ReadEvent failed(String why) {
    return new ReadEvent(user, timeMs, id, variables, Optional.of(why));
  }
}
