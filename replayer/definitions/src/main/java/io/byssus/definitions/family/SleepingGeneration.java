package io.byssus.definitions.family;

import io.byssus.proto.internal.v1.SleepRecord;

/**
 * A generation that sleeps on this replayer.
 *
 * @param record the offsets up to which it has done its work, and its family's state
 * @param wake starts it again, for as long as an idle generation stays awake; does not block
 */
public record SleepingGeneration(
    RunnableGeneration generation, SleepRecord record, Runnable wake) {}
