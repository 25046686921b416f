package io.byssus.changes.database;

import io.byssus.keys.RowKey;

/**
 * A row as it is written to its table's topic.
 *
 * @param key the texts of the key columns
 * @param keyJson a JSON object with the key columns in key order; equal keys must have equal bytes
 * @param columns the row as a JSON object in UTF-8; null if the row was deleted
 */
@SuppressWarnings("ArrayRecordComponent")
public record Row(RowKey key, byte[] keyJson, byte[] columns) {}
