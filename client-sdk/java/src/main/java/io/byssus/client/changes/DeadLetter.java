package io.byssus.client.changes;

import java.time.Instant;

/**
 * An input that could not be processed.
 *
 * @param table its table, as DATABASE.TABLE, or its topic; empty if it failed in a later step, such
 *     as a join
 * @param key the row's primary key as a JSON object, or the record's key
 * @param reason what is wrong with it
 * @param found when it failed, or for an event its Kafka timestamp
 * @param partition the partition of its topic
 * @param offset the offset there
 * @param id identifies the letter among those of the serving generation
 */
public record DeadLetter(
    String table, String key, String reason, Instant found, int partition, long offset, long id) {}
