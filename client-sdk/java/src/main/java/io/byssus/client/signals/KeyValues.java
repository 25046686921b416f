package io.byssus.client.signals;

import io.byssus.model.ErrorValue;
import java.nio.charset.StandardCharsets;

/**
 * The values of one Aggregate for one key.
 *
 * @param name the definition's name
 * @param key the user or group key
 * @param values a JSON object with every field; a key without events or rows has the count 0. A
 *     field that depends on a row which could not be evaluated is an error value
 * @param stale whether the windows end earlier than the call, which is only possible for a key with
 *     more than 10,000 stored events
 */
public record KeyValues(String name, String key, String values, boolean stale) {
  /** Whether a field is an error value, <code>{"byssus_error":{…}}</code>, instead of its type. */
  public boolean hasErrors() {
    return ErrorValue.occursIn(values.getBytes(StandardCharsets.UTF_8));
  }
}
