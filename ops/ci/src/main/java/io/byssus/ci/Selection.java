package io.byssus.ci;

import java.time.Duration;
import java.util.Optional;

/**
 * A test that a run selected.
 *
 * @param deadline the time since the start of the run after which the test is cut, if there is one
 */
record Selection(SlowTest test, String reason, Optional<Duration> deadline) {}
