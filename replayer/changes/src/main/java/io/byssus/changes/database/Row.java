package io.byssus.changes.database;

import org.apache.kafka.connect.data.Struct;

/** A row and its key. */
public record Row(Struct key, Struct columns) {}
