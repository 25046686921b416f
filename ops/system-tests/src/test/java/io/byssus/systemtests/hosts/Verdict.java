package io.byssus.systemtests.hosts;

import java.util.List;

/**
 * The result of a scenario. It is passed to the test's JVM as JSON.
 *
 * @param notResumed what did not work again in time
 * @param wrong what the checker found
 * @param wrongAfterPlanting what the checker found after {@link DataCheck#plant}
 * @param deletedKey the acknowledged key that was deleted as a planted difference
 */
record Verdict(
    List<String> notResumed,
    List<String> wrong,
    List<String> wrongAfterPlanting,
    String deletedKey) {}
