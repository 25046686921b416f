package io.byssus.sinks.redis;

import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.GenerationState;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * What the control plane allows a generation to do with its sink's term.
 *
 * @param starts whether it may begin a term on a server that has none
 * @param displaces whether it may end the term of another generation
 * @param unwritten whether it has not acknowledged any record, so that it has nothing to rewrite
 */
record RedisRole(boolean starts, boolean displaces, boolean unwritten) {
  static final RedisRole NONE = new RedisRole(false, false, false);
  static final RedisRole SERVING = new RedisRole(true, true, false);

  /**
   * The role of a generation. One that is being built writes only if that disturbs no reader: if no
   * running generation serves, or the serving one writes elsewhere.
   *
   * @param generations all of the sink
   * @param sharesServer whether a generation stores its rows in the same server
   */
  static RedisRole of(
      int number,
      List<GenerationDescription> generations,
      Predicate<GenerationDescription> sharesServer,
      BooleanSupplier unwritten) {
    Optional<GenerationDescription> serving =
        generations.stream()
            .filter(one -> one.state() == GenerationState.SERVING && !one.frozen())
            .findFirst();
    if (serving.filter(one -> one.number() == number).isPresent()) {
      return SERVING;
    }
    GenerationDescription own =
        generations.stream()
            .filter(one -> one.number() == number)
            .findFirst()
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "the control plane does not list generation " + number + "; retrying"));
    return own.state() == GenerationState.BUILDING && serving.filter(sharesServer).isEmpty()
        ? new RedisRole(true, serving.isEmpty(), unwritten.getAsBoolean())
        : NONE;
  }
}
